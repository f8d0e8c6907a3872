package io.dkron.core.execution;

import io.dkron.core.job.JobName;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import java.util.List;
import java.util.Locale;

/**
 * What a run had of one parent when it started. A later run of that parent for the same work makes it stale.
 *
 * @param group the parent's run that it followed; otherwise as {@code through}
 * @param through the parent's runs up to this number had ended. It covers the earlier instants of a period
 */
public record UsedRun(JobName parent, Kind kind, long group, long through) {
    /** The names are stored. */
    public enum Kind {
        /** It got the parent's result, if there was one. */
        RESULT,
        /** It joined a run with other parameters than the defaults. */
        VARIANT,
        /** It was started by itself, and got no result. */
        NOTHING
    }

    /** Writes the field {@code used} into an open object, unless the list is empty. */
    public static void write(JsonOut json, List<UsedRun> all) {
        if (all.isEmpty()) {
            return;
        }
        json.name("used").startArray();
        for (UsedRun used : all) {
            json.startArray().text(used.parent.value()).text(used.kind.name().toLowerCase(Locale.ROOT));
            json.number(used.group).number(used.through).endArray();
        }
        json.endArray();
    }

    public static List<UsedRun> read(JsonFields record) {
        return record.list("used").stream()
                .map(each -> ((List<?>) each).stream().map(Object::toString).toList())
                .map(fields -> new UsedRun(
                        new JobName(fields.get(0)),
                        Kind.valueOf(fields.get(1).toUpperCase(Locale.ROOT)),
                        Long.parseLong(fields.get(2)),
                        Long.parseLong(fields.get(3))))
                .toList();
    }
}
