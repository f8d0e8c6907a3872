package io.dkron.core.engine.task;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.admission.TaskAdmission;
import io.dkron.core.engine.chain.StepCanceller;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Connects the parts that handle tasks, and is their only face to the rest of the engine. One for each leadership. */
public final class TaskCoordinator implements LeaderTask {
    private static final int WINDOW_SHARE = 8; // of the memory for jobs

    private final Jobs jobs;
    private final Writes writes;
    private final RecordWindow window;
    private final TaskLedger ledger;
    private final TaskDispatcher dispatcher;
    private final TaskSweeper sweeper;
    private final TaskResultHandler results;
    private final TaskRequestHandler requests;
    private final TaskAdmission admission;
    private final TaskGate gate;
    private final ItemRunner items;
    private final PipelineTaskRunner pipelines;

    public TaskCoordinator(
            LeaderContext context,
            Takeover takeover,
            Jobs jobs,
            Writes writes,
            SizeLimits sizes,
            Runs runs,
            TaskAdmission admission,
            StepCanceller steps,
            NotificationPolicy notifications,
            Map<String, UndoneWorkDismissal> dismissals,
            LongSupplier tickets,
            Supplier<String> uids) {
        this.jobs = jobs;
        this.writes = writes;
        window = new RecordWindow(
                context.layout().keys(),
                writes,
                tickets,
                Math.min(context.settings().jobsHeap() / WINDOW_SHARE, 32 << 20));
        ledger = new TaskLedger(takeover, jobs, writes, window);
        TaskReporter reporter = new TaskReporter(jobs, writes, ledger, notifications);
        pipelines = new PipelineTaskRunner(jobs, writes, window, runs, steps);
        dispatcher = new TaskDispatcher(jobs, ledger, window, admission, reporter, pipelines, uids);
        items = new ItemRunner(jobs, writes, sizes, ledger, runs, dispatcher.agenda);
        this.admission = admission;
        ExecutionCanceller canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
        gate = new TaskClaimHandler(ledger, dispatcher, canceller);
        sweeper = new TaskSweeper(
                jobs,
                ledger,
                window,
                dispatcher.agenda,
                context.settings().taskLimit().maxFailedPerJob(),
                dismissals);
        results = new TaskResultHandler(ledger, dispatcher, sweeper, reporter);
        requests = new TaskRequestHandler(
                ledger,
                window,
                writes,
                canceller,
                sweeper.agenda,
                sizes.taskPayload(),
                context.settings().taskLimit());
        ledger.onChange(this::changed);
        ledger.onItemChange(items::change);
        runs.cancellations().onComposite(items::cancelled);
        runs.cancellations().onComposite(pipelines::review);
        admission.onJobChange(items::jobChanged);
        admission.onJobChange(dispatcher.agenda::jobChanged);
        admission.onJobChange(sweeper.agenda::jobChanged);
        admission.onRoom(dispatcher::nodesChanged);
    }

    /** A change of a known task may have freed its partition, or may close an alert. */
    private void changed(JobTasks tasks, Task task, boolean created) {
        dispatcher.agenda.by(tasks, created ? task.time() : Instant.EPOCH);
        if (task.state().ended()) {
            sweeper.ended(tasks, task);
        }
    }

    public RunListener listener() {
        return results;
    }

    public RunListener itemListener() {
        return items;
    }

    public RunListener pipelineListener() {
        return pipelines;
    }

    /** Call it once jobs and executions are in memory, before any decision. */
    public void load(Takeover takeover) {
        items.load(takeover);
        takeover.executions().forEach(pipelines::review);
    }

    public Set<JobName> jobsWithDueTasks() {
        return Collections.unmodifiableSet(dispatcher.withDueTasks);
    }

    /** Whether a task of the job is due, and the job lets its tasks start. */
    public boolean hasStartableTask(JobEntry entry, Instant now) {
        return hasDueTask(entry) && !dispatcher.isStopped(ledger.find(entry).orElseThrow(), entry, now);
    }

    public boolean hasDueTask(JobEntry entry) {
        return dispatcher.withDueTasks.contains(entry.name())
                && ledger.find(entry)
                        .filter(tasks -> tasks.totals.count(TaskState.SCHEDULED) > 0 || !tasks.waitingItems.isEmpty())
                        .isPresent();
    }

    public TaskGate gate() {
        return gate;
    }

    /** Holds the tasks that may have run although the store does not say so (protocol P43). Call it after the runs are recovered. */
    public void recover(boolean afterRollback, Instant now) {
        if (afterRollback) {
            items.cancelAll(now);
        }
        for (JobTasks tasks : List.copyOf(ledger.all())) {
            if (afterRollback || ledger.isNewlyRestored(tasks)) {
                ledger.put(tasks, tasks.totals.inNextEpoch(ledger.restored()));
                writes.endStep();
            }
            tasks.running.values().stream()
                    .filter(task -> task.epoch() < tasks.totals.epoch())
                    .forEach(task -> ledger.keepTurn(tasks, task));
            ledger.jobOf(tasks)
                    .ifPresent(entry -> jobs.quarantine().guard(entry.name(), () -> settleOrphans(tasks, entry, now)));
            dispatcher.agenda.by(tasks, now);
            sweeper.agenda.by(tasks, now);
        }
    }

    /** A restore ends the executions that were unfinished, without their tasks. */
    private void settleOrphans(JobTasks tasks, JobEntry entry, Instant now) {
        List<Task> orphans = tasks.running.values().stream()
                .filter(task -> entry.groups().values().stream()
                        .noneMatch(group -> TaskRequestHandler.isAttemptOf(group.input(), task)))
                .sorted(Comparator.comparingLong(Task::sequence))
                .toList();
        for (Task task : orphans) {
            TaskResult unknown = TaskResult.failure(
                    Termination.Reason.OUTCOME_UNKNOWN, "outcome unknown: it was running when the stored data ended");
            Task.Attempts made = task.attempts().ended(Optional.of(unknown));
            Task outcome = task.epoch() < tasks.totals.epoch()
                    ? task.become(TaskState.SCHEDULED, task.time(), made)
                    : task.become(TaskState.FAILED, now, made);
            results.settle(
                    tasks,
                    task,
                    task.attempts().cancelRequested() ? task.become(TaskState.CANCELLED, now, made) : outcome);
            writes.endStep();
        }
    }

    /** @param answer is called once, perhaps in a later step */
    public void handle(Event.ChangeTasks event, Consumer<Outcome> answer, Instant now) {
        jobs.find(event.job())
                .ifPresentOrElse(
                        entry -> requests.handle(event, entry, answer, now),
                        () -> answer.accept(new Outcome.JobNotFound(event.job())));
    }

    public Outcome handle(Event.ChangeFailedTasks event, Instant now) {
        return jobs.find(event.job())
                .map(entry -> requests.handle(event, entry, now))
                .orElseGet(() -> new Outcome.JobNotFound(event.job()));
    }

    public void recordsRead(Event.RecordsRead read) {
        window.loaded(read);
    }

    /** An older client saves a job without the fields that it does not know. */
    public Optional<Outcome> refuseSave(JobDefinition wanted) {
        return jobs.find(wanted.name())
                .filter(stored -> stored.definition().takesTasks() && !wanted.takesTasks())
                .flatMap(entry -> refuse(
                        entry,
                        wanted.isSet(JobFields.FOR_EACH)
                                ? "Cancel them before you give it for_each."
                                : "Keep its field tasks, or cancel them first."));
    }

    public Optional<Outcome> refuseDeletion(List<JobEntry> deleted) {
        return deleted.stream()
                .flatMap(entry -> refuse(entry, "Cancel them first.").stream())
                .findFirst();
    }

    private Optional<Outcome> refuse(JobEntry entry, String advice) {
        return ledger.find(entry)
                .map(tasks -> tasks.totals.open())
                .filter(open -> open > 0)
                .map(open -> new Outcome.TasksRefused(
                        Outcome.TasksRefused.Why.CONFLICT,
                        "Job " + entry.name() + " has " + open + " scheduled, running or failed "
                                + (open == 1 ? "task. " : "tasks. ") + advice));
    }

    @Override
    public boolean advance(Instant now) {
        admission.wakeReady(now);
        if (items.advance(now)
                || pipelines.advance(now)
                || (!writes.busy()
                        && (dispatcher.agenda.advance(now) || items.sweep() || sweeper.agenda.advance(now)))) {
            return true;
        }
        window.evict();
        return false;
    }

    /** While the store is busy, its answer wakes the engine. */
    @Override
    public Optional<Instant> nextDue() {
        return Stream.concat(dispatcher.agenda.nextDue().stream(), sweeper.agenda.nextDue().stream())
                .filter(any -> !writes.busy())
                .min(Instant::compareTo);
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }
}
