package io.dkron.core.task;

import io.dkron.core.job.ParameterValues;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One task as a client asks for it.
 *
 * @param key empty if the leader is to choose one
 * @param at empty if it is due after the delay
 * @param partition empty for none
 */
public record TaskSpec(String key, Optional<Instant> at, Duration delay, String partition, TaskPayload payload) {
    public static final int MAX_PAYLOAD = 64 << 10;
    public static final Duration MAX_DELAY = Duration.ofDays(3_650);

    private static final Pattern KEY = Pattern.compile("(?!\\.+$)[\\w.:@=+~-]{1,200}");
    private static final int MAX_PARTITION = 200;
    private static final List<String> FIELDS = List.of("key", "at", "in", "params", "payload", "partition");

    /**
     * Adds what is wrong to the problems.
     *
     * @param prefix of the fields' names in problems
     */
    public static TaskSpec parse(Map<String, Object> object, String prefix, Problems problems) {
        JsonFields in = new JsonFields(object, FIELDS, prefix, problems);
        in.unknown().forEach(field -> problems.add(field, "is unknown; a task has " + String.join(", ", FIELDS)));
        String key = in.text("key", "");
        if (in.raw("key").isPresent()) {
            checkKey(prefix + "key", key, problems);
        }
        Optional<Instant> at = in.time("at");
        String delay = in.text("in", "");
        Optional<Duration> parsed = delay.isEmpty() ? Optional.of(Duration.ZERO) : GoDuration.parseOrDays(delay);
        String partition = in.text("partition", "");
        SortedMap<String, String> params = new TreeMap<>();
        in.object("params").orElse(Map.of()).forEach((name, value) -> {
            if (value != Json.NULL) {
                ParameterValues.text(value, why -> problems.add(prefix + "params." + name, why))
                        .ifPresent(text -> params.put(name, text));
            }
        });
        byte[] payload = in.raw("payload").map(Json::write).orElse(new byte[0]);
        problems.unless(parsed.isPresent(), prefix + "in", "must be a duration such as 90s, 72h or 3d")
                .unless(at.isEmpty() || delay.isEmpty(), prefix + "in", "cannot be combined with at")
                .unless(
                        partition.length() <= MAX_PARTITION,
                        prefix + "partition",
                        "must have at most " + MAX_PARTITION + " characters")
                .unless(payload.length <= MAX_PAYLOAD, prefix + "payload", tooLarge(payload.length, MAX_PAYLOAD));
        return new TaskSpec(
                key,
                at,
                parsed.orElse(Duration.ZERO),
                partition,
                new TaskPayload(params, new String(payload, StandardCharsets.UTF_8)));
    }

    /** A key is a part of addresses, a variable and a header. */
    public static void checkKey(String field, String key, Problems problems) {
        problems.unless(
                KEY.matcher(key).matches(),
                field,
                "must be 1 to 200 letters, digits or characters of ._:@=+~- and not only dots");
    }

    public static String tooLarge(int bytes, int limit) {
        return "takes " + bytes + " bytes as JSON; the limit is " + limit;
    }

    /** A past time is now. */
    public Instant dueAt(Instant now) {
        Instant wanted = at.orElseGet(() -> now.plus(delay));
        return wanted.isBefore(now) ? now : wanted;
    }

    /** The time by which it is ordered. In a partition, that may be a past one. */
    public Instant orderedAt(Instant now) {
        return partition.isEmpty()
                ? dueAt(now)
                : Collections.max(List.of(at.orElseGet(() -> dueAt(now)), Task.EARLIEST));
    }

    public TaskSpec withKey(String other) {
        return new TaskSpec(other, at, delay, partition, payload);
    }

    public TaskSpec withParams(SortedMap<String, String> params) {
        return new TaskSpec(key, at, delay, partition, new TaskPayload(params, payload.json()));
    }

    @Override
    public String toString() {
        return "TaskSpec";
    }
}
