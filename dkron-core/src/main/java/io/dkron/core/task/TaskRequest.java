package io.dkron.core.task;

import java.util.List;

/** What a client wants done with the tasks of a job. */
public sealed interface TaskRequest {
    int MAX_TASKS = 1_000;

    /** @param replace a known key takes the new time and payload */
    record Add(List<TaskSpec> tasks, boolean replace) implements TaskRequest {
        public Add {
            tasks = List.copyOf(tasks);
        }
    }

    record Cancel(String key) implements TaskRequest {}

    /** Schedules a failed task again, or releases a held one. */
    record Retry(String key) implements TaskRequest {}

    record Bulk(BulkChange change) implements TaskRequest {}
}
