package io.dkron.core.engine.task;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.task.RecordWindow.Listed;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Does what concerns many tasks, one in each step: bulk changes, expiry, the limit on failed tasks, and the removal of a deleted job's tasks. It goes on
 * only once its last page is stored, so fresh runs never wait behind more than that.
 */
final class TaskSweeper {
    private static final int PAGE = 64;
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
    private static final List<StoredKind<?>> KINDS =
            List.of(StoredKinds.TASK_INDEX, StoredKinds.TASKS, StoredKinds.TASK_PAYLOADS, StoredKinds.TASK_PARTITIONS);

    private final Jobs jobs;
    private final TaskLedger ledger;
    private final RecordWindow window;
    private final TaskAgenda dispatcher;
    private final long maxFailed;
    private final Map<String, UndoneWorkDismissal> dismissals;
    final TaskAgenda agenda;

    /** @param dismissals a view of all, by job */
    TaskSweeper(
            Jobs jobs,
            TaskLedger ledger,
            RecordWindow window,
            TaskAgenda dispatcher,
            long maxFailed,
            Map<String, UndoneWorkDismissal> dismissals) {
        this.maxFailed = maxFailed;
        this.dismissals = dismissals;
        this.jobs = jobs;
        this.ledger = ledger;
        this.window = window;
        this.dispatcher = dispatcher;
        agenda = new TaskAgenda(window, this::look);
    }

    /** Plans the deletion of a task that has just ended, or of the oldest failed one in its place. */
    void ended(JobTasks tasks, Task task) {
        if (task.state() != TaskState.FAILED) {
            agenda.by(tasks, task.time().plus(TaskPolicy.MIN_RETENTION));
        }
        if (hasTooManyFailed(tasks)) {
            agenda.by(tasks, task.time());
        }
    }

    private boolean hasTooManyFailed(JobTasks tasks) {
        return tasks.totals.count(TaskState.FAILED) > maxFailed;
    }

    private void look(JobTasks tasks, Instant now) {
        // A job whose record is damaged is missing too, and keeps its tasks until somebody repairs it.
        if (jobs.quarantine().contains(tasks.totals.job())
                || (ledger.jobOf(tasks).isEmpty() && tasks.totals.open() > 0)) {
            agenda.afterJobChange(tasks);
        } else if (ledger.jobOf(tasks).isEmpty()) {
            purge(tasks, now);
        } else if (tasks.totals.bulk().isPresent() && !tasks.totals.isUnderWay(BulkChange.DELETE_ENDED)) {
            sweep(tasks, tasks.totals.bulk().get(), now);
        } else {
            expire(tasks, now);
        }
    }

    private void purge(JobTasks tasks, Instant now) {
        String folder = tasks.names.folder();
        RecordWindow.Query query = window.query();
        KINDS.forEach(kind -> query.first(kind, folder, PAGE));
        if (!agenda.has(tasks, query)) {
            return;
        }
        for (StoredKind<?> kind : KINDS) {
            Optional<String> first = window.first(kind, folder).findFirst().map(Listed::name);
            if (first.isPresent()) {
                window.delete(kind, first.get());
                agenda.by(tasks, now);
                return;
            }
        }
        KINDS.forEach(kind -> window.forget(kind, folder));
        window.forget(StoredKinds.TASK_INDEX, tasks.names.due(tasks.totals.epoch()));
        ledger.remove(tasks);
    }

    private void expire(JobTasks tasks, Instant now) {
        List<TaskState> kept = Stream.of(TaskState.values())
                .filter(state -> state.ended() && tasks.totals.count(state) > 0)
                .filter(state -> state != TaskState.FAILED || hasTooManyFailed(tasks))
                .toList();
        RecordWindow.Query query = window.query();
        kept.forEach(state -> query.first(StoredKinds.TASK_INDEX, tasks.names.index(state), PAGE));
        if (!agenda.has(tasks, query)) {
            return;
        }
        for (TaskState state : kept) {
            Optional<Listed<TaskIndexEntry>> first = window.first(StoredKinds.TASK_INDEX, tasks.names.index(state))
                    .findFirst();
            Optional<Instant> expiry = first.flatMap(Listed::value).map(entry -> expiry(tasks, state, entry));
            if (expiry.filter(now::isBefore).isPresent()) {
                agenda.by(tasks, now.plus(TaskPolicy.MIN_RETENTION)); // the job may remember its keys for less by then
                agenda.by(tasks, Collections.max(List.of(expiry.get(), now.plus(EXPIRY_INTERVAL)))); // many in one go
            } else if (first.isPresent()) {
                delete(tasks, state, first.get(), now);
                agenda.by(tasks, now);
                return;
            }
        }
        Stream.of(TaskState.values()).forEach(state -> window.forget(StoredKinds.TASK_INDEX, tasks.names.index(state)));
        if (tasks.totals.bulk().isPresent()) {
            ledger.put(tasks, tasks.totals.withBulk(Optional.empty()));
        }
    }

    private Instant expiry(JobTasks tasks, TaskState state, TaskIndexEntry entry) {
        return tasks.totals
                .bulk()
                .filter(deletion -> deletion.change().states().contains(state)
                        && !entry.time().isAfter(deletion.at()))
                .map(any -> Instant.EPOCH)
                .orElseGet(() -> state == TaskState.FAILED
                        ? Instant.EPOCH
                        : entry.time().plus(retention(tasks))); // a failed one is beyond the limit
    }

    private Duration retention(JobTasks tasks) {
        return ledger.jobOf(tasks)
                .flatMap(entry -> entry.definition().taskPolicy())
                .orElse(TaskPolicy.DEFAULT)
                .retention();
    }

    /** Its entry is deleted with any change of a task, so the record need not be read. */
    private void delete(JobTasks tasks, TaskState state, Listed<TaskIndexEntry> expired, Instant now) {
        window.delete(StoredKinds.TASK_INDEX, expired.name());
        expired.value().ifPresent(entry -> {
            window.delete(StoredKinds.TASKS, tasks.names.task(entry.key()));
            if (entry.hasPayloadRecord()) {
                window.delete(StoredKinds.TASK_PAYLOADS, tasks.names.payload(entry.sequence()));
            }
            TaskTotals left = tasks.totals.withoutExpired(state, entry);
            ledger.put(tasks, state == TaskState.FAILED ? countingDrop(left, now) : left);
        });
    }

    private TaskTotals countingDrop(TaskTotals totals, Instant now) {
        Optional<Instant> dismissed =
                Optional.ofNullable(dismissals.get(totals.job().value())).flatMap(UndoneWorkDismissal::tasksUntil);
        // The dismissal has the time of another server, whose clock may be ahead.
        Instant at = dismissed
                .filter(time -> !time.isBefore(now))
                .map(time -> time.plusNanos(1))
                .orElse(now);
        return totals.withDropped(new TaskTotals.Dropped(totals.dropped().countAfter(dismissed) + 1, at));
    }

    private void sweep(JobTasks tasks, TaskTotals.Bulk bulk, Instant now) {
        BulkChange change = bulk.change();
        String prefix = tasks.names.index(change.states().get(0));
        if (!agenda.has(tasks, window.query().first(StoredKinds.TASK_INDEX, prefix, PAGE))) {
            return;
        }
        Optional<Listed<TaskIndexEntry>> first = window.first(StoredKinds.TASK_INDEX, prefix)
                .findFirst()
                .filter(listed ->
                        listed.value().map(entry -> isMeant(tasks, bulk, entry)).orElse(true));
        if (first.isEmpty()) {
            window.forget(StoredKinds.TASK_INDEX, prefix);
            ledger.put(tasks, tasks.totals.withBulk(Optional.empty()));
            dispatcher.by(tasks, now);
        } else if (first.get().value().isEmpty()) {
            window.delete(StoredKinds.TASK_INDEX, first.get().name());
        } else if (agenda.has(
                tasks, withRecord(window.query(), tasks, first.get().value().get()), () -> ahead(tasks, prefix))) {
            apply(tasks, change, first.get().name(), first.get().value().get(), now);
        }
        agenda.by(tasks, now);
    }

    private static boolean isMeant(JobTasks tasks, TaskTotals.Bulk bulk, TaskIndexEntry entry) {
        return bulk.change().states().contains(TaskState.FAILED)
                ? entry.time().isBefore(bulk.at()) // or one that fails again at once would be retried for ever
                : !bulk.change().onlyHeld() || entry.epoch() < tasks.totals.epoch();
    }

    private RecordWindow.Query ahead(JobTasks tasks, String prefix) {
        RecordWindow.Query query = window.query();
        window.first(StoredKinds.TASK_INDEX, prefix)
                .flatMap(listed -> listed.value().stream())
                .forEach(entry -> withRecord(query, tasks, entry));
        return query;
    }

    private static RecordWindow.Query withRecord(RecordWindow.Query query, JobTasks tasks, TaskIndexEntry entry) {
        return entry.isRelease()
                ? query.record(StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry))
                : query.record(StoredKinds.TASKS, tasks.names.task(entry.key()));
    }

    private void apply(JobTasks tasks, BulkChange change, String name, TaskIndexEntry entry, Instant now) {
        window.delete(StoredKinds.TASK_INDEX, name);
        if (!entry.isRelease()) {
            ledger.taskOf(tasks, entry, change.states().get(0))
                    .ifPresent(task -> ledger.change(
                            tasks,
                            Optional.of(task),
                            change.retries()
                                    ? TaskLedger.retried(task, tasks.totals, now)
                                    : TaskLedger.cancelled(task, now)));
        } else if (window.get(StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry))
                .filter(turn -> turn.sequence() == entry.sequence())
                .isPresent()) {
            window.delete(StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry)); // its parked tasks are swept too
        }
    }
}
