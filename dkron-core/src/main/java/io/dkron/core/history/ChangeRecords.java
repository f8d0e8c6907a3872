package io.dkron.core.history;

import io.dkron.core.access.Origin;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Json;
import io.dkron.core.store.Entry;
import io.dkron.core.store.KeyNumbers;
import io.dkron.core.store.Keys;
import io.dkron.core.store.UnreadableException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The stored form of changes. Subject and id are in the key. Unknown fields are ignored, so later versions can add some. Pure.
 */
public final class ChangeRecords {
    private static final int DIGITS = 20;
    private static final Pattern ID = Pattern.compile("0\\d{" + (DIGITS - 1) + "}");

    private ChangeRecords() {}

    /**
     * The record of a change.
     *
     * @param before the job's stored form; empty where the change has none, or where it is too large to keep
     */
    public static byte[] write(Change change, Optional<byte[]> before) {
        return Json.render(json -> {
            json.startObject()
                    .text("at", change.at().toString())
                    .text("caller", change.origin().caller())
                    .text("login", change.origin().login())
                    .text("address", change.origin().address())
                    .text("client", change.origin().client())
                    .text("action", change.action())
                    .text("detail", change.detail())
                    .number("revision", change.revision());
            before.ifPresent(job -> json.name("before").raw(new String(job, StandardCharsets.UTF_8)));
            json.endObject();
        });
    }

    /** The prefix of all changes of this subject; those of others may follow, if their names begin with it and a slash. */
    public static String prefix(Keys keys, Subject subject) {
        return keys.history() + subject.kind() + "/" + subject.name() + "/";
    }

    public static String key(Keys keys, Subject subject, long id) {
        return prefix(keys, subject) + KeyNumbers.padded(id, DIGITS);
    }

    /** What a key says. */
    public record Place(Subject subject, long id) {}

    /** The place that the key names; empty if it is not that of a change. */
    public static Optional<Place> place(Keys keys, String key) {
        return key.startsWith(keys.history())
                ? place(key.substring(keys.history().length()))
                : Optional.empty();
    }

    /** The same for the part of a key after the prefix of all changes. */
    public static Optional<Place> place(String path) {
        int kind = path.indexOf('/');
        int name = path.lastIndexOf('/');
        if (kind < 0 || name <= kind || !ID.matcher(path.substring(name + 1)).matches()) {
            return Optional.empty();
        }
        return Optional.of(new Place(
                new Subject(path.substring(0, kind), path.substring(kind + 1, name)),
                Long.parseLong(path.substring(name + 1))));
    }

    /** @throws UnreadableException if the entry is not the record of a change */
    public static Change read(Place place, Entry entry) {
        try {
            return read(place, entry.value());
        } catch (RuntimeException e) { // a codec may fail in any way on damaged data
            throw new UnreadableException(entry.key() + ": " + e.getMessage(), e);
        }
    }

    /** Throws any {@link RuntimeException} if the value is not the record of a change. */
    public static Change read(Place place, byte[] value) {
        Map<String, Object> fields = Json.readObject(value);
        Optional<Job> before = Optional.ofNullable(fields.get("before")).map(job -> JobJson.read(Json.write(job)));
        return new Change(
                place.id(),
                Instant.parse(text(fields, "at")),
                new Origin(
                        text(fields, "caller"), text(fields, "login"), text(fields, "address"), text(fields, "client")),
                place.subject(),
                text(fields, "action"),
                text(fields, "detail"),
                Long.parseLong(text(fields, "revision")),
                before);
    }

    private static String text(Map<String, Object> fields, String name) {
        return String.valueOf(fields.getOrDefault(name, ""));
    }
}
