package io.dkron.core.engine.task;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskTotals;
import java.util.HashMap;
import java.util.Map;

/** What the leader always has in memory of one job's tasks. Only {@link TaskLedger} changes the stored parts. */
final class JobTasks {
    final TaskNames names;
    final Map<String, Task> running = new HashMap<>(); // by key
    final TaskPrefetcher.Cursor prefetch = new TaskPrefetcher.Cursor();
    TaskTotals totals;

    /** Room under the limits that requests in progress count on. */
    long reserved;

    JobTasks(TaskTotals totals) {
        this.totals = totals;
        names = TaskNames.of(totals.jobUid());
    }

    WorkOwner owner() {
        return WorkOwner.of(totals.job());
    }
}
