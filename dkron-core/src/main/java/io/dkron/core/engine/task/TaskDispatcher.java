package io.dkron.core.engine.task;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.TaskAdmission;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.task.RecordWindow.Listed;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunTicket;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskPayload;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Starts the due tasks of each job in their order, within its limits and one at a time in each partition (protocol P42). */
final class TaskDispatcher {
    /** The engine wakes a little late, and without this much catching up a high rate could not be reached. */
    private static final Duration RATE_TOLERANCE = Duration.ofMillis(20);

    /** A page of the index stays in memory if it is needed within this time. */
    private static final Duration SOON = Duration.ofSeconds(10);

    private final Jobs jobs;
    private final TaskLedger ledger;
    private final RecordWindow window;
    private final TaskPrefetcher prefetcher;
    private final TaskAdmission admission;
    private final TaskReporter reporter;
    private final Supplier<String> uids;
    private final PartitionScheduler partitions;
    private final PipelineTaskRunner pipelines;
    private final Set<JobTasks> withoutNodes = new LinkedHashSet<>();
    final TaskAgenda agenda;

    /** The jobs whose first task was due at the last look. */
    final Set<JobName> withDueTasks = new HashSet<>();

    TaskDispatcher(
            Jobs jobs,
            TaskLedger ledger,
            RecordWindow window,
            TaskAdmission admission,
            TaskReporter reporter,
            PipelineTaskRunner pipelines,
            Supplier<String> uids) {
        this.pipelines = pipelines;
        this.jobs = jobs;
        this.ledger = ledger;
        this.window = window;
        this.admission = admission;
        this.reporter = reporter;
        this.uids = uids;
        prefetcher = new TaskPrefetcher(window);
        partitions = new PartitionScheduler(ledger, window);
        agenda = new TaskAgenda(window, this::look);
    }

    /** Nodes or workers may have come. */
    void nodesChanged() {
        withoutNodes.forEach(tasks -> agenda.by(tasks, Instant.EPOCH));
        withoutNodes.clear();
    }

    /** A job keeps its place among those that wait for slots only while it waits for them, or is about to ask again. */
    private void look(JobTasks tasks, Instant now) {
        tasks.awaitsSlots = false;
        ledger.jobOf(tasks).ifPresent(entry -> look(tasks, entry, now));
        if (!tasks.awaitsSlots && !agenda.isImminent(tasks, now)) {
            admission.leave(tasks.totals.jobUid());
        }
    }

    private void look(JobTasks tasks, JobEntry entry, Instant now) {
        if (jobs.quarantine().contains(entry.name())) {
            agenda.afterJobChange(tasks);
            return;
        }
        reporter.report(tasks, entry, now).ifPresent(next -> agenda.by(tasks, next));
        if (entry.definition().isSet(JobFields.FOR_EACH)) {
            lookAtItems(tasks, entry, now);
            return;
        }
        String due = tasks.names.due(tasks.totals.epoch());
        if (!agenda.has(tasks, prefetcher.index(tasks, entry))) {
            return;
        }
        prefetcher.readAhead(tasks, entry, now, later -> agenda.by(tasks, later));
        Optional<Listed<TaskIndexEntry>> first =
                window.first(StoredKinds.TASK_INDEX, due).findFirst();
        if (first.isEmpty()) {
            withDueTasks.remove(entry.name());
            watchAge(tasks, entry, Optional.empty(), now);
        } else if (first.get().value().isEmpty()) {
            discard(tasks, first.get().name(), now);
        } else if (first.get().value().get().isRelease()) {
            handOn(tasks, entry, first.get().name(), first.get().value().get(), now);
        } else {
            dispatch(tasks, entry, first.get().name(), first.get().value().get(), now);
        }
    }

    private void lookAtItems(JobTasks tasks, JobEntry entry, Instant now) {
        withDueTasks.remove(entry.name());
        if (tasks.totals.open() > 0) {
            agenda.afterJobChange(tasks); // its own tasks wait until it no longer has for_each
        }
        if (tasks.waitingItems.isEmpty()) {
            return;
        }
        Task first = tasks.waitingItems.first();
        if (first.time().isAfter(now)) {
            agenda.by(tasks, first.time());
        } else if (mayStart(tasks, entry, now)) {
            startAtRate(tasks, entry, first, now);
        }
    }

    private void watchAge(JobTasks tasks, JobEntry entry, Optional<Instant> firstDue, Instant now) {
        Optional<Instant> oldest = prefetcher
                .oldestBlocked(tasks, entry)
                .filter(blocked -> blocked.isBefore(firstDue.orElse(Instant.MAX)))
                .or(() -> firstDue);
        reporter.oldestDue(entry, oldest, now).ifPresent(next -> agenda.by(tasks, next));
    }

    private void discard(JobTasks tasks, String name, Instant now) {
        window.delete(StoredKinds.TASK_INDEX, name);
        prefetcher.taken(tasks);
        agenda.by(tasks, now);
    }

    /** If not, they are read with the records of the next entries, so that the next look lacks nothing. */
    private boolean has(JobTasks tasks, JobEntry entry, RecordWindow.Query needed, Instant now) {
        return agenda.has(tasks, needed, () -> prefetcher.afterMiss(tasks, entry, now));
    }

    private void handOn(JobTasks tasks, JobEntry entry, String name, TaskIndexEntry release, Instant now) {
        if (has(tasks, entry, TaskPrefetcher.withRecords(window.query(), tasks, release), now)) {
            discard(tasks, partitions.handOn(tasks, name, release), now);
        }
    }

    private void dispatch(JobTasks tasks, JobEntry entry, String name, TaskIndexEntry first, Instant now) {
        watchAge(tasks, entry, Optional.of(first.dueAt()), now);
        if (first.time().isAfter(now)) {
            withDueTasks.remove(entry.name());
            agenda.by(tasks, first.time());
            // The end of a running task may hand on its partition, which needs the index again.
            if (first.time().isAfter(now.plus(SOON)) && tasks.totals.count(TaskState.RUNNING) == 0) {
                window.forget(StoredKinds.TASK_INDEX, tasks.names.due(first.epoch()));
            }
            return;
        }
        if (mayStart(tasks, entry, now)
                && has(tasks, entry, TaskPrefetcher.withTurn(window.query(), tasks, first), now)) {
            parkOrStart(tasks, entry, name, first, now);
        }
    }

    /** For a job whose first task is due. If not, the job is looked at again once that may have changed. */
    private boolean mayStart(JobTasks tasks, JobEntry entry, Instant now) {
        withDueTasks.add(entry.name());
        Set<WaitReason> reasons = admission.reasons(entry, now);
        if (isStopped(tasks, reasons) || tasks.running.size() >= policy(entry).parallel()) {
            // The end of a task or of a bulk change brings it back too.
            agenda.afterJobChange(tasks);
            entry.definition().startsAt().filter(now::isBefore).ifPresent(start -> agenda.by(tasks, start));
        } else if (!reasons.isEmpty()) {
            withoutNodes.add(tasks);
            agenda.afterJobChange(tasks);
        } else {
            return true;
        }
        return false;
    }

    /** Whether no task of the job may start now, whatever slots there are. */
    boolean isStopped(JobTasks tasks, JobEntry entry, Instant now) {
        return isStopped(tasks, admission.reasons(entry, now));
    }

    private static boolean isStopped(JobTasks tasks, Set<WaitReason> reasons) {
        return reasons.stream().anyMatch(WaitReason::stopsJob)
                || tasks.totals
                        .bulk()
                        .filter(bulk -> bulk.change().pausesStarts())
                        .isPresent();
    }

    private static TaskPolicy policy(JobEntry entry) {
        return entry.definition().taskPolicy().orElseThrow();
    }

    private void parkOrStart(JobTasks tasks, JobEntry entry, String name, TaskIndexEntry first, Instant now) {
        if (partitions.parkIfBlocked(tasks, first)) {
            discard(tasks, name, now);
        } else if (has(tasks, entry, TaskPrefetcher.withRecords(window.query(), tasks, first), now)) {
            ledger.taskOf(tasks, first, TaskState.SCHEDULED)
                    .ifPresentOrElse(task -> startAtRate(tasks, entry, task, now), () -> {
                        ledger.leavePartition(tasks, first); // it may have had the turn
                        discard(tasks, name, now);
                    });
        }
    }

    private void startAtRate(JobTasks tasks, JobEntry entry, Task task, Instant now) {
        Optional<Duration> interval = policy(entry).interval();
        // Further ahead than one interval, it is from a lower rate, or from before the clock was set back.
        Instant allowed = Collections.min(List.of(tasks.totals.nextStart(), now.plus(interval.orElse(Duration.ZERO))));
        if (allowed.isAfter(now)) {
            if (allowed.isBefore(tasks.totals.nextStart())) {
                ledger.put(tasks, tasks.totals.withNextStart(allowed));
            }
            agenda.by(tasks, allowed);
            agenda.afterJobChange(tasks); // for a higher rate
        } else {
            Instant from = allowed.isBefore(now.minus(RATE_TOLERANCE)) ? now : allowed;
            start(tasks, entry, task, interval.map(from::plus).orElse(Instant.EPOCH), now);
        }
    }

    private void start(JobTasks tasks, JobEntry entry, Task task, Instant nextStart, Instant now) {
        Optional<TaskPayload> payload = task.work().hasPayloadRecord()
                ? window.get(StoredKinds.TASK_PAYLOADS, tasks.names.payload(task.sequence()))
                : Optional.of(task.work().inlinePayload().orElse(TaskPayload.NONE));
        Task.Attempts made = task.attempts();
        Optional<String> chain = PipelineTaskRunner.chainRunOf(entry, task);
        if (chain.isPresent() && !agenda.has(tasks, pipelines.withRecords(window.query(), chain.get()))) {
            return;
        }
        Optional<String> fault = payload.isEmpty()
                ? Optional.of("its stored payload is missing or damaged")
                : chain.flatMap(pipelines::whyNotResumable);
        if (fault.isPresent()) {
            TaskResult result = TaskResult.failure(Termination.Reason.NOT_STARTED, fault.get());
            ledger.change(
                    tasks,
                    Optional.of(task),
                    ledger.asNewestFailure(tasks, task.become(TaskState.FAILED, now, made.ended(Optional.of(result)))));
            reporter.failed(tasks, task.key(), now);
            return;
        }
        Optional<Member> node = admission.request(entry, task.dueAt(), () -> agenda.by(tasks, Instant.EPOCH), now);
        if (node.isEmpty()) {
            tasks.awaitsSlots = true;
            agenda.afterJobChange(tasks);
            return;
        }
        chain.ifPresent(pipelines::reset);
        if (!task.work().partition().isEmpty()) {
            ledger.giveTurn(tasks, TaskIndexEntry.of(task), true);
        }
        if (!nextStart.equals(tasks.totals.nextStart())) {
            ledger.put(tasks, tasks.totals.withNextStart(nextStart));
        }
        Task running = task.become(TaskState.RUNNING, task.time(), made.started());
        ledger.change(tasks, Optional.of(task), running);
        RunInput input;
        if (task.isItem()) {
            input = tasks.steps.get(task.sequence()).inputOf(running);
        } else {
            prefetcher.started(tasks, TaskIndexEntry.of(task));
            input = inputOf(entry, running, payload.get()).withChain(chain.orElse(""));
        }
        admission.start(entry, run(entry, running, input, RunTicket.NONE, now), node.get(), now);
        agenda.by(tasks, now);
    }

    /**
     * Starts the next attempt in the step that ends a lost one, so that no other run takes its slots in the pools.
     *
     * @return false if the task has to wait in the index; nothing is changed then
     */
    boolean restart(JobTasks tasks, JobEntry entry, Task task, Task.Attempts made, RunInput lost, Instant now) {
        if (lost.ticket().pools().isEmpty()
                || task.successor().isPresent()
                || task.epoch() < tasks.totals.epoch()
                || isStopped(tasks, entry, now)
                || (task.isItem() && tasks.steps.get(task.sequence()).isStopped)) {
            return false;
        }
        Task running = task.become(TaskState.RUNNING, task.time(), made.started());
        TaskPayload payload =
                new TaskPayload(lost.params(), lost.task().orElseThrow().payload());
        return admission.restart(
                entry,
                run(
                        entry,
                        running,
                        task.isItem()
                                ? tasks.steps.get(task.sequence()).inputOf(running)
                                : inputOf(entry, running, payload),
                        lost.ticket(),
                        now),
                () -> ledger.change(tasks, Optional.of(task), running),
                now);
    }

    /** The cause is random, since a restore takes sequences and attempts back, and agents refuse a run key that they know. */
    private PendingRun run(JobEntry entry, Task task, RunInput work, RunTicket slots, Instant now) {
        RunInput input = work.withTicket(slots.withRepeats(task.attempts().repeats()));
        return new PendingRun(entry.name(), entry.state().uid(), Trigger.TASK, "task:" + uids.get(), now, "", input);
    }

    /** Only the task of a pipeline starts other jobs: its steps. */
    private static RunInput inputOf(JobEntry entry, Task task, TaskPayload payload) {
        return RunInput.NONE
                .withAt(task.work().at())
                .withParams(payload.params())
                .withAlone(!entry.definition().isHead())
                .withTask(new TaskInput(
                        task.key(), task.sequence(), task.attempts().count(), payload.json()));
    }
}
