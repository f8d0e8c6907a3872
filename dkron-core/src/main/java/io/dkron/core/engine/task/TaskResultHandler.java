package io.dkron.core.engine.task;

import io.dkron.core.engine.run.RetryPause;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskResult;
import io.dkron.core.task.TaskState;
import java.time.Duration;
import java.time.Instant;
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

    TaskResultHandler(TaskLedger ledger, TaskDispatcher dispatcher, TaskSweeper sweeper, TaskReporter reporter) {
        this.ledger = ledger;
        this.dispatcher = dispatcher;
        this.sweeper = sweeper;
        this.reporter = reporter;
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (!(outcome instanceof RunOutcome.Started run) || !run.isFinal()) {
            return;
        }

        run.group()
                .input()
                .task()
                .ifPresent(input -> ledger.find(run.entry()).ifPresent(tasks -> {
                    Task task = tasks.running.get(input.key());
                    // Recovery closes the runs that a restore ended. Their tasks are held afterwards (protocol P43).
                    if (task != null && task.sequence() == input.sequence() && !ledger.isNewlyRestored(tasks)) {
                        attemptEnded(tasks, task, run, now);
                    }
                }));
    }

    private void attemptEnded(JobTasks tasks, Task task, RunOutcome.Started run, Instant now) {
        Task next = after(task, run, now);
        if (run.last().repeat()
                && !run.last().execution().details().hasNotBegun()
                && !next.state().ended()
                && dispatcher.restart(
                        tasks,
                        run.entry(),
                        task,
                        next.attempts(),
                        run.last().execution().input(),
                        now)) {
            return;
        }
        settle(tasks, task, next);
        if (next.state().ended() && !task.isItem()) {
            reporter.ended(run.entry(), run.group(), now);
        }
    }

    private Task after(Task task, RunOutcome.Started run, Instant now) {
        RunOutcome.LastAttempt ended = run.last();
        Task.Attempts made = task.attempts();
        Task.Attempts counted = made.ended(Optional.of(TaskResult.of(ended.execution())));
        boolean unstarted =
                ended.execution().termination().isAnyOf(Termination.Reason.NOT_STARTED, Termination.Reason.NO_TARGET)
                        && !ended.execution().details().isWorkspaceGone();
        if (run instanceof RunOutcome.Succeeded) {
            return task.become(TaskState.SUCCESS, now, counted);
        } else if (ended.execution().details().hasNotBegun()
                && !ended.execution().cancelAsked()) {
            return notBegun(task, ended.execution(), now);
        } else if (run instanceof RunOutcome.Cancelled || made.cancelRequested()) {
            boolean keepsPayload = !made.cancelRequested() && task.successor().isEmpty();
            return task.become(TaskState.CANCELLED, now, counted.withRunCancelled(keepsPayload));
        } else if (ended.repeat()) {
            return task.become(TaskState.SCHEDULED, task.time(), counted.repeated());
        } else if (unstarted && made.unstarted() < MAX_UNSTARTED) {
            return task.become(TaskState.SCHEDULED, now.plus(UNSTARTED_PAUSE), counted.notStarted());
        }
        return ended.retry()
                .map(pause -> task.become(TaskState.SCHEDULED, now.plus(pause), counted))
                .orElseGet(() -> task.become(TaskState.FAILED, now, counted));
    }

    /** The leader has withdrawn the attempt, or its worker has given it back. Neither uses anything up. */
    private static Task notBegun(Task task, Execution attempt, Instant now) {
        if (attempt.state() == ExecutionState.CANCELLED) {
            return task.become(TaskState.SCHEDULED, task.time(), task.attempts().withdrawn());
        }
        Duration pause =
                attempt.details().retryAt().map(at -> RetryPause.until(at, now)).orElse(UNSTARTED_PAUSE);
        Task.Attempts made = task.attempts().ended(Optional.of(TaskResult.of(attempt)));
        return task.become(TaskState.SCHEDULED, now.plus(pause), made.notStarted());
    }

    /** A successor replaces the task whatever its outcome, so that no retry runs with the older payload. */
    void settle(JobTasks tasks, Task running, Task ended) {
        if (running.isItem()) { // the run of its step reports the failures
            ledger.change(tasks, Optional.of(running), ended);
            return;
        }
        Task outcome = ended.state() == TaskState.FAILED ? ledger.asNewestFailure(tasks, ended) : ended;
        ledger.change(tasks, Optional.of(running), running.successor().isPresent() ? running.asSuccessor() : outcome);
        if (outcome.state() == TaskState.FAILED) {
            reporter.failed(tasks, running.key(), outcome.time());
        }
    }

    @Override
    public void jobDeleted(JobEntry entry) {
        dispatcher.withDueTasks.remove(entry.name());
        ledger.find(entry).ifPresent(tasks -> sweeper.agenda.by(tasks, Instant.EPOCH));
    }
}
