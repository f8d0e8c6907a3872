package io.dkron.core.engine.task;

import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Termination;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/** Gives a task the outcome of its attempt, in the step that stores that outcome (protocol P24). */
final class TaskResultHandler implements RunListener {
    /** A job that can never start, such as one with a missing secret, must not be tried for ever. */
    private static final int MAX_UNSTARTED = 5;

    private static final Duration UNSTARTED_PAUSE = Duration.ofSeconds(1);

    private final TaskLedger ledger;
    private final TaskDispatcher dispatcher;
    private final TaskSweeper sweeper;
    private final TaskReporter reporter;
    private Optional<Ended> last = Optional.empty();

    private record Ended(Execution execution, Optional<Duration> retry) {}

    TaskResultHandler(TaskLedger ledger, TaskDispatcher dispatcher, TaskSweeper sweeper, TaskReporter reporter) {
        this.ledger = ledger;
        this.dispatcher = dispatcher;
        this.sweeper = sweeper;
        this.reporter = reporter;
    }

    @Override
    public void taskAttemptEnded(JobEntry entry, Execution ended, Optional<Duration> retry) {
        last = Optional.of(new Ended(ended, retry));
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        Optional<Ended> reported = last;
        last = Optional.empty();
        if (!(outcome instanceof RunOutcome.Started run) || !run.isFinal()) {
            return;
        }
        dispatcher.slotsFreed(now);
        run.group()
                .input()
                .task()
                .ifPresent(input -> ledger.find(run.entry()).ifPresent(tasks -> {
                    Task task = tasks.running.get(input.key());
                    // Recovery closes the runs that a restore ended. Their tasks are held afterwards (protocol P43).
                    if (task != null && task.sequence() == input.sequence() && !ledger.isNewlyRestored(tasks)) {
                        Ended ended = reported.filter(its ->
                                        run.group().find(its.execution().id()).isPresent())
                                .orElseGet(() -> new Ended(
                                        Collections.max(run.group().executions(), Comparator.comparing(Execution::id)),
                                        Optional.empty()));
                        Task next = after(task, run, ended, now);
                        settle(tasks, task, next);
                        if (next.state().ended()) {
                            reporter.ended(run.entry(), run.group(), now);
                        }
                    }
                }));
    }

    private static Task after(Task task, RunOutcome.Started run, Ended ended, Instant now) {
        Task.Attempts made = task.attempts();
        Optional<TaskResult> result = Optional.of(TaskResult.of(ended.execution()));
        Task.Attempts counted = new Task.Attempts(made.count(), made.unstarted(), false, result);
        boolean unstarted = ended.execution()
                .termination()
                .reason()
                .filter(why -> why == Termination.Reason.NOT_STARTED || why == Termination.Reason.NO_TARGET)
                .isPresent();
        if (run instanceof RunOutcome.Succeeded) {
            return task.become(TaskState.SUCCESS, now, counted);
        } else if (run instanceof RunOutcome.Cancelled || made.cancelRequested()) {
            return task.become(TaskState.CANCELLED, now, counted);
        } else if (unstarted && made.unstarted() < MAX_UNSTARTED) {
            return task.become(
                    TaskState.SCHEDULED,
                    now.plus(UNSTARTED_PAUSE),
                    new Task.Attempts(made.count() - 1, made.unstarted() + 1, false, result));
        }
        return ended.retry()
                .map(pause -> task.become(TaskState.SCHEDULED, now.plus(pause), counted))
                .orElseGet(() -> task.become(TaskState.FAILED, now, counted));
    }

    /** A successor replaces the task whatever its outcome, so that no retry runs with the older payload. */
    void settle(JobTasks tasks, Task running, Task outcome) {
        ledger.change(
                tasks,
                Optional.of(running),
                running.successor()
                        .map(next -> running.replacedBy(next, running.epoch()))
                        .orElse(outcome));
        if (outcome.state() == TaskState.FAILED) {
            reporter.failed(tasks, running.key(), outcome.time());
        }
    }

    @Override
    public void jobDeleted(JobEntry entry) {
        ledger.find(entry).ifPresent(tasks -> sweeper.agenda.by(tasks, Instant.EPOCH));
    }
}
