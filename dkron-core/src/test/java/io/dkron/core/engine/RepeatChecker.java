package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.OnLost;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.task.TaskNames;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Checks that a lost attempt runs again if and only if its job or an operator asks for that (protocol P45). */
final class RepeatChecker implements Checker {
    static final int MAX_REPEATS = 5;

    private final HistoryChecker history;
    private final UnaryOperator<JobDefinition> intended;
    private final Map<RunKey, Execution> lastOpen = new HashMap<>();
    private final Set<RunKey> rolledBack = new HashSet<>();
    private final Set<RunKey> retryAsked = new HashSet<>();
    private final Set<RunKey> settleAsked = new HashSet<>();
    private Instant rollback = Instant.MIN;
    private Instant time = Instant.MIN;
    private Instant ambiguousUntil = Instant.MIN; // the clock was set back from there

    /** @param intended gives a stored job as its user meant it */
    RepeatChecker(HistoryChecker history, UnaryOperator<JobDefinition> intended) {
        this.history = history;
        this.intended = intended;
    }

    /**
     * Whether the job wants this attempt to run again once it is lost. What the takeover after a rollback starts was overdue, so
     * it may have run in the part of the history that the store has lost.
     */
    boolean isOwed(Execution attempt, JobDefinition job) {
        return ObservedCommit.hasRepeatLeft(attempt, intended.apply(job))
                && !rolledBack.contains(attempt.key())
                && lastOpen.getOrDefault(attempt.key(), attempt).startedAt().isAfter(rollback)
                && !wasMovedBeforeRollback(attempt);
    }

    /** A takeover can move an attempt to a clock that was set back, and end it in the same batch. */
    private boolean wasMovedBeforeRollback(Execution attempt) {
        return !rollback.isAfter(ambiguousUntil) && attempt.startedAt().isBefore(rollback);
    }

    /** The store has only the time of a rollback, so a clock that was set back hides which runs came before it. */
    private boolean isAllowed(Execution attempt, JobDefinition job) {
        return ObservedCommit.hasRepeatLeft(attempt, intended.apply(job))
                && (!rolledBack.contains(attempt.key()) || !rollback.isAfter(ambiguousUntil));
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.SettleRuns settle) {
            note(settle.retry() ? retryAsked : settleAsked, settle.job(), settle.id());
        } else if (event instanceof Event.CancelExecutions cancel && cancel.settle()) {
            note(settleAsked, cancel.job(), cancel.id());
        }
    }

    private void note(Set<RunKey> asked, JobName job, Optional<ExecutionId> id) {
        history.open()
                .filter(run -> run.job().equals(job) && id.map(run.id()::equals).orElse(true))
                .forEach(run -> asked.add(run.key()));
    }

    @Override
    public void answered(Answer answer) {
        if (answer.command() instanceof Event.SettleRuns && answer.outcome() instanceof Outcome.Cancelling done) {
            done.executions().stream()
                    .filter(run -> history.hasJobOf(run) && !history.group(run).wasLost(run))
                    .forEach(run -> history.violation("P45 settled though it was not lost: " + run));
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        noteRollback(commit);
        for (Execution ended : commit.put()) {
            if (ended.state().settled() && ended.replacement().isEmpty() && !history.isUnread(ended.job())) {
                commit.steady(ended.job(), ended.key().jobUid()).ifPresent(job -> {
                    repeatsAfter(ended, commit).ifPresent(repeats -> checkEnd(ended, repeats > ended.repeats(), job));
                    next(ended).ifPresent(next -> checkNext(ended, next, job));
                    if (isUnknown(ended)) {
                        checkSuperseded(ended, job, commit);
                    }
                });
            }
        }
    }

    private void noteRollback(ObservedCommit commit) {
        if (commit.time().isBefore(time) && time.isAfter(ambiguousUntil)) {
            ambiguousUntil = time;
        }
        time = commit.time();
        for (Instant at : commit.written(StoredKinds.RESTORED).values()) {
            rollback = at;
            history.open()
                    .filter(run -> run.state() != ExecutionState.WAITING)
                    .forEach(run -> rolledBack.add(run.key()));
        }
        commit.put().stream().filter(run -> !run.state().settled()).forEach(run -> lastOpen.put(run.key(), run));
    }

    private Optional<Execution> next(Execution ended) {
        return history.group(ended)
                .executions()
                .filter(each -> each.origin().equals(ended.origin()) && each.attempt() == ended.attempt() + 1)
                .findFirst();
    }

    /** Empty for a task that was replaced. */
    private Optional<Integer> repeatsAfter(Execution ended, ObservedCommit commit) {
        if (ended.input().task().isEmpty()) {
            return Optional.of(next(ended).orElse(ended).repeats());
        }
        TaskInput input = ended.input().task().get();
        return Optional.ofNullable(commit.written(StoredKinds.TASKS)
                        .get(TaskNames.of(ended.key().jobUid()).task(input.key())))
                .filter(task -> task.sequence() == input.sequence())
                .map(task -> task.attempts().repeats());
    }

    private static boolean isUnknown(Execution ended) {
        return ObservedCommit.endedFor(ended, Termination.Reason.OUTCOME_UNKNOWN);
    }

    private static boolean isSettledOnRequest(Execution ended) {
        return new String(ended.output().bytes(), StandardCharsets.UTF_8).contains("settled on request");
    }

    private void checkEnd(Execution ended, boolean repeated, JobDefinition job) {
        boolean allowed;
        boolean required;
        if (isSettledOnRequest(ended)) {
            allowed = retryAsked.contains(ended.key()) && !ended.cancelAsked();
            required = allowed && !settleAsked.contains(ended.key());
            history.saw(Situation.REPEAT_ON_REQUEST, repeated);
        } else {
            boolean lost = isUnknown(ended) || ObservedCommit.endedFor(ended, Termination.Reason.NODE_STOPPED);
            boolean undelivered = ObservedCommit.endedFor(ended, Termination.Reason.NOT_STARTED)
                    && (ended.repeats() > 0 || history.group(ended).wasLost(ended));
            allowed = isAllowed(ended, job) && (lost || undelivered);
            required = isOwed(ended, job) && lost;
            history.saw(Situation.REPEATS_USED_UP, lost && ended.repeats() == MAX_REPEATS);
        }
        if (repeated ? !allowed : required) {
            history.violation("P45 " + (repeated ? "repeated without consent: " : "not repeated: ") + ended + " after "
                    + ended.repeats() + " repeats" + (rolledBack.contains(ended.key()) ? " and a rollback" : ""));
        }
        if (repeated) {
            history.saw(WorkerClaim.isForWorker(ended) ? Situation.REPEAT_ON_WORKER : Situation.REPEAT_ON_AGENT);
            history.saw(Situation.REPEAT_OF_TASK, ended.input().task().isPresent());
            history.saw(
                    Situation.REPEAT_IN_POOL, !ended.input().ticket().pools().isEmpty());
            history.saw(Situation.REPEAT_IN_WAVE, ended.wave() > 0);
        }
    }

    /** It is in the same group and batch, so the run keeps its turn. {@link TaskChecker} judges the turns of tasks. */
    private void checkNext(Execution ended, Execution next, JobDefinition job) {
        if (!next.input().ticket().pools().equals(ended.input().ticket().pools()) || next.wave() != ended.wave()) {
            history.violation("P45 an attempt lost its slots or its wave: " + next);
        }
        if (!next.node().equals(ended.node()) && !JobGenerator.hasCount(job)) {
            history.violation("P45 moved without a count: " + next);
        }
        boolean mayRetry = ended.attempt() - ended.repeats() <= job.retry().retries()
                && !isSettledOnRequest(ended)
                && (!isUnknown(ended) || WorkerClaim.isForWorker(ended));
        if (next.repeats() != ended.repeats() + 1 && !(next.repeats() == ended.repeats() && mayRetry)) {
            history.violation("P45 neither a repeat nor a retry: " + next);
        }
    }

    /** Other checkers let the process of a superseded attempt overlap later ones. */
    private void checkSuperseded(Execution ended, JobDefinition job, ObservedCommit commit) {
        String name = OrphanedRun.name(ended.job(), ended.id());
        boolean superseded = commit.written(StoredKinds.SUPERSEDED_RUNS).containsKey(name)
                || commit.deleted(StoredKinds.SUPERSEDED_RUNS).contains(name);
        if (superseded && job.get(JobFields.ON_LOST) != OnLost.RETRY && !retryAsked.contains(ended.key())) {
            history.violation("P45 superseded without consent: " + ended);
        } else if (!superseded && repeatsAfter(ended, commit).orElse(0) > ended.repeats()) {
            history.violation("P45 would not be stopped if it turned up: " + ended);
        }
    }
}
