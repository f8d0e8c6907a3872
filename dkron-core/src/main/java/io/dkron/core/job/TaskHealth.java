package io.dkron.core.job;

import java.time.Instant;
import java.util.Optional;

/**
 * What a job's tasks mean for its {@link JobHealth}. It is part of the job's record, so that lists, filters and events need no
 * second one.
 *
 * @param failedSince since when the job has had failed tasks; empty if it has none
 * @param lastAttempt the newest of the job's recent groups that is an attempt of a task; 0 for none
 */
public record TaskHealth(Optional<Instant> failedSince, long lastAttempt) {
    public static final TaskHealth NONE = new TaskHealth(Optional.empty(), 0);
}
