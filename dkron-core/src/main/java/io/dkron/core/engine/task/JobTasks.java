package io.dkron.core.engine.task;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.task.TaskVolume;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the leader always has in memory of one job's tasks. Only {@link TaskLedger} changes the stored parts. */
final class JobTasks {
    final TaskNames names;
    final Map<String, Task> running = new HashMap<>(); // by key
    final TaskPrefetcher.Cursor prefetch = new TaskPrefetcher.Cursor();
    /** Its runs with {@code for_each} that have not ended, by their groups. */
    final Map<Long, ItemStep> steps = new TreeMap<>();

    /** The items that wait for a retry, and of each of those runs the next one that has never started. */
    final NavigableSet<Task> waitingItems = new TreeSet<>(
            Comparator.comparing(Task::time).thenComparingLong(Task::sequence).thenComparingInt(ItemStep::indexOf));

    TaskTotals totals;

    /** Room under the limits that requests in progress count on. */
    TaskVolume reserved = TaskVolume.NONE;

    /** When the job's rate lets a worker claim the next attempt. */
    Instant nextClaim = Instant.EPOCH;

    /** Whether the last look at the job found a task that lacked only slots. */
    boolean awaitsSlots;

    JobTasks(TaskTotals totals) {
        this.totals = totals;
        names = TaskNames.of(totals.jobUid());
    }

    WorkOwner owner() {
        return WorkOwner.of(totals.job());
    }
}
