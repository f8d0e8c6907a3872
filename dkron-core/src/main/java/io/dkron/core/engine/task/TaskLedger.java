package io.dkron.core.engine.task;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import io.dkron.core.task.PartitionTurn;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskNames;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.core.task.TaskVolume;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Writes each change of a task together with its index entry, its payload and its job's totals (protocol P41). */
final class TaskLedger {
    /** A larger payload would cost more in each write of its task than a record of its own does. */
    private static final int MAX_INLINE_PAYLOAD = 256;

    private final Jobs jobs;
    private final Writes writes;
    private final RecordWindow window;
    private final Optional<Instant> restored;
    private final Map<String, JobTasks> byUid = new LinkedHashMap<>();
    private Listener onChange = (tasks, task, created) -> {};
    private BiConsumer<JobTasks, Task> onItemChange = (tasks, item) -> {};
    private TaskVolume used = TaskVolume.NONE;

    TaskLedger(Takeover takeover, Jobs jobs, Writes writes, RecordWindow window) {
        this.jobs = jobs;
        this.writes = writes;
        this.window = window;
        restored = takeover.single(StoredKinds.RESTORED);
        for (TaskTotals totals : takeover.records(StoredKinds.TASK_TOTALS).values()) {
            JobTasks tasks = new JobTasks(totals);
            byUid.put(totals.jobUid(), tasks);
            used = used.plus(totals.volume());
            takeover.runningTasks()
                    .getOrDefault(totals.jobUid(), List.of())
                    .forEach(task -> tasks.running.put(task.key(), task));
        }
    }

    /** Gets each task as it is written, in the middle of a step. */
    interface Listener {
        void changed(JobTasks tasks, Task task, boolean created);
    }

    void onChange(Listener listener) {
        onChange = listener;
    }

    /** The listener stores the items, which count in no totals. */
    void onItemChange(BiConsumer<JobTasks, Task> listener) {
        onItemChange = listener;
    }

    Collection<JobTasks> all() {
        return byUid.values();
    }

    /** What all jobs have stored or reserved. */
    TaskVolume used() {
        return used;
    }

    /** @param change of the room that requests in progress count on; negative to give it back */
    void reserve(JobTasks tasks, TaskVolume change) {
        tasks.reserved = tasks.reserved.plus(change);
        used = used.plus(change);
    }

    Optional<Instant> restored() {
        return restored;
    }

    /** Whether the tasks come from a backup and have not been held yet. */
    boolean isNewlyRestored(JobTasks tasks) {
        return !tasks.totals.restored().equals(restored);
    }

    Optional<JobTasks> find(JobEntry entry) {
        return Optional.ofNullable(byUid.get(entry.state().uid()));
    }

    Optional<JobTasks> find(JobName job) {
        return jobs.find(job).flatMap(this::find);
    }

    /** Nothing is stored before the first change. */
    JobTasks of(JobEntry entry) {
        return byUid.computeIfAbsent(entry.state().uid(), uid -> new JobTasks(TaskTotals.of(entry.job(), restored)));
    }

    /** Empty if it was deleted. */
    Optional<JobEntry> jobOf(JobTasks tasks) {
        return jobs.find(tasks.totals.job()).filter(entry -> entry.state().uid().equals(tasks.totals.jobUid()));
    }

    void put(JobTasks tasks, TaskTotals totals) {
        used = used.plus(totals.volume()).minus(tasks.totals.volume());
        tasks.totals = totals;
        writes.putLazily(StoredKinds.TASK_TOTALS, tasks.names.totals(), totals);
    }

    /** Call it once all other records of a deleted job are gone. */
    void remove(JobTasks tasks) {
        if (byUid.remove(tasks.totals.jobUid(), tasks)) {
            used = used.minus(tasks.totals.volume());
            writes.delete(StoredKinds.TASK_TOTALS, tasks.names.totals());
        }
    }

    /** Stores the payload of new work. A {@link #change} in the same step must use it. */
    Task.Work newWork(JobTasks tasks, TaskSpec spec, Instant arrival) {
        int bytes = spec.payload().bytes();
        boolean inline = bytes > 0 && bytes <= MAX_INLINE_PAYLOAD;
        Task.Work work = new Task.Work(
                tasks.totals.nextSequence(),
                spec.dueAt(arrival),
                spec.orderedAt(arrival),
                spec.partition(),
                bytes,
                inline ? Optional.of(spec.payload()) : Optional.empty());
        tasks.totals = tasks.totals.withSequenceUsed();
        if (work.hasPayloadRecord()) {
            window.put(StoredKinds.TASK_PAYLOADS, tasks.names.payload(work.sequence()), spec.payload());
        }
        return work;
    }

    /** Orders a failure after all that a client may have been shown. A {@link #change} in the same step must follow. */
    Task asNewestFailure(JobTasks tasks, Task failed) {
        Instant at = tasks.totals.nextFailureAt(failed.time());
        tasks.totals = tasks.totals.withFailedBefore(at.plusNanos(1));
        return at.equals(failed.time()) ? failed : failed.become(TaskState.FAILED, at, failed.attempts());
    }

    /** @param before empty if the key is new */
    void change(JobTasks tasks, Optional<Task> before, Task after) {
        if (after.isItem()) {
            onItemChange.accept(tasks, after);
            return;
        }
        before.ifPresent(old -> leave(tasks, old, after));
        window.put(StoredKinds.TASKS, tasks.names.task(after.key()), after);
        if (after.state() == TaskState.RUNNING) {
            tasks.running.put(after.key(), after);
        } else {
            window.put(StoredKinds.TASK_INDEX, indexName(tasks, after), TaskIndexEntry.of(after));
        }
        put(
                tasks,
                before.map(old -> tasks.totals.counting(old, -1))
                        .orElse(tasks.totals)
                        .counting(after, 1));
        onChange.changed(tasks, after, before.isEmpty());
    }

    private void leave(JobTasks tasks, Task old, Task after) {
        TaskIndexEntry entry = TaskIndexEntry.of(old);
        boolean partitioned = !old.state().ended() && !entry.partition().isEmpty();
        if (old.state() == TaskState.RUNNING) {
            tasks.running.remove(old.key());
        } else {
            window.delete(StoredKinds.TASK_INDEX, indexName(tasks, old));
        }
        // Its record does not say whether it is parked, so that parking need not rewrite it. One that starts is not.
        if (partitioned && old.state() == TaskState.SCHEDULED && after.state() != TaskState.RUNNING) {
            unpark(tasks, entry);
        }
        boolean withdrawn =
                old.state() == TaskState.RUNNING && !after.attempts().hasBegun();
        if (partitioned
                && (withdrawn
                        || after.state().ended()
                        || after.sequence() != old.sequence()
                        || after.epoch() != old.epoch())) {
            leavePartition(tasks, entry);
        }
        // A successor may have got the turn of another partition than its predecessor's.
        old.successor()
                .filter(next -> !next.partition().equals(entry.partition()))
                .filter(next -> !next.equals(after.work()) && !after.successor().equals(old.successor()))
                .ifPresent(dropped -> leavePartition(tasks, TaskIndexEntry.of(old.asSuccessor())));
        if (partitioned
                && old.state() == TaskState.RUNNING
                && after.state() != TaskState.RUNNING
                && old.epoch() < tasks.totals.epoch()) {
            leavePartition(tasks, TaskIndexEntry.of(old.inEpoch(tasks.totals.epoch()))); // see keepTurn
        }
        for (long sequence : old.payloads()) {
            if (!after.payloads().contains(sequence)) {
                window.delete(StoredKinds.TASK_PAYLOADS, tasks.names.payload(sequence));
            }
        }
    }

    /** Sets a due task aside until it is its turn. The caller removes its entry by due time. */
    void park(JobTasks tasks, TaskIndexEntry entry) {
        window.put(StoredKinds.TASK_INDEX, tasks.names.parked(entry) + TaskNames.position(entry), entry);
        window.put(StoredKinds.TASK_INDEX, tasks.names.blocked(entry.epoch()) + TaskNames.position(entry), entry);
    }

    void unpark(JobTasks tasks, TaskIndexEntry entry) {
        window.delete(StoredKinds.TASK_INDEX, tasks.names.parked(entry) + TaskNames.position(entry));
        window.delete(StoredKinds.TASK_INDEX, tasks.names.blocked(entry.epoch()) + TaskNames.position(entry));
    }

    /** A task that still runs from an earlier epoch blocks its partition in the present one, until its attempt ends. */
    void keepTurn(JobTasks tasks, Task running) {
        TaskIndexEntry entry = TaskIndexEntry.of(running.inEpoch(tasks.totals.epoch()));
        if (!entry.partition().isEmpty()) {
            giveTurn(tasks, entry, true);
            writes.endStep();
        }
    }

    /** @param begun see {@link PartitionTurn#begun} */
    void giveTurn(JobTasks tasks, TaskIndexEntry entry, boolean begun) {
        window.put(
                StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry), new PartitionTurn(entry.sequence(), begun));
    }

    /** Finding the next task takes a read, so this only notes that it may be due (protocol P42). Held tasks take no turns. */
    void leavePartition(JobTasks tasks, TaskIndexEntry old) {
        if (old.partition().isEmpty()) {
            return;
        }
        TaskIndexEntry release = old.release();
        if (old.epoch() == tasks.totals.epoch()) {
            window.put(StoredKinds.TASK_INDEX, tasks.names.due(old.epoch()) + TaskNames.position(release), release);
        } else {
            window.delete(StoredKinds.TASK_PARTITIONS, tasks.names.partition(release));
        }
    }

    private static String indexName(JobTasks tasks, Task task) {
        return (task.state() == TaskState.SCHEDULED ? tasks.names.due(task.epoch()) : tasks.names.index(task.state()))
                + TaskNames.position(TaskIndexEntry.of(task));
    }

    /** The loaded task of an index entry; empty if a damaged record has left the entry behind. */
    Optional<Task> taskOf(JobTasks tasks, TaskIndexEntry entry, TaskState state) {
        return window.get(StoredKinds.TASKS, tasks.names.task(entry.key()))
                .filter(task -> task.state() == state && entry.isOf(task));
    }

    /** For a task that does not run. */
    static Task cancelled(Task task, Instant now) {
        return task.become(TaskState.CANCELLED, now, task.attempts().withRunCancelled(false));
    }

    /** An ended task starts over. A held one keeps its attempts and its place, which is the first if it had its partition's turn. */
    static Task retried(Task task, TaskTotals totals, Instant now) {
        Task.Attempts made = task.attempts();
        if (!totals.holds(task)) {
            return task.become(TaskState.SCHEDULED, now, Task.Attempts.NONE.ended(made.last()))
                    .inEpoch(totals.epoch());
        }
        boolean hadTurn = made.hasBegun() && !task.work().partition().isEmpty();
        return task.become(TaskState.SCHEDULED, hadTurn ? Task.EARLIEST : task.time(), made)
                .inEpoch(totals.epoch());
    }
}
