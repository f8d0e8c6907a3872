package io.dkron.worker.internal;

import io.dkron.client.TaskRequest;
import io.dkron.worker.JobDeclaration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import java.util.Optional;

/**
 * What all attempts of a run share.
 *
 * @param job its full name
 * @param parentResults by the parents' declared names
 * @param root the first run of the pipeline, unless it is this one
 * @param task present if it is the run of a task
 */
public record PlannedRun(
        JobDeclaration declaration,
        String job,
        String id,
        Instant scheduledAt,
        LocalDate scheduledDate,
        Map<String, String> params,
        Map<String, Map<String, String>> parentResults,
        Optional<PlannedRun> root,
        Optional<TaskRequest> task) {
    /** Whether the failure of this attempt is followed by another. */
    public boolean retriesAfter(int attempt) {
        return attempt <= declaration.fields().integer("retries").orElse(0);
    }

    @Override
    public String toString() {
        return "PlannedRun[" + id + " of " + job + "]";
    }
}
