package io.dkron.core.job;

import io.dkron.core.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * Summary of one of a job's last groups, for the history in lists.
 *
 * @param group number of the group, in nanoseconds since 1970
 * @param at when it was recorded
 * @param status never {@link JobStatus#NONE}
 * @param took time from then to the end of the last execution; zero while running
 */
public record RecentGroup(long group, Instant at, JobStatus status, Duration took) {
    public RecentGroup {
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(took, "took");
    }

    /** Writes its fields as the API shows them. */
    public JsonOut write(JsonOut json) {
        return json.text("group", Long.toString(group))
                .time("at", at)
                .text("status", status.text())
                .number("ms", took.toMillis());
    }
}
