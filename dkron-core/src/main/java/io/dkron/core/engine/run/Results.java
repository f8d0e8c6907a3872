package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.notice.NotificationPolicy;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.run.RunOutcome.LastAttempt;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.OnLost;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/** Records how executions ended, with all that follows: the job's counters, a retry, the end of the group. */
public final class Results implements ExecutionFinisher {
    private final Jobs jobs;
    private final Writes writes;
    private final Delivery delivery;
    private final RetryHandler retries;
    private final WaveScheduler waves;
    private final Retention retention;
    private final NotificationPolicy notifications;
    private final RunLifecycle lifecycle;
    private final Bookkeeping books;
    private final OnLostRule onLost;
    private final SupersededRunTracker superseded;

    /**
     * What follows the end of an attempt.
     *
     * @param mayRetry a failure may use the job's retries
     * @param repeat it runs again without using a retry
     * @param stop its process may still run, and is stopped if it turns up
     */
    private record Sequel(boolean mayRetry, boolean repeat, boolean stop) {}

    Results(
            Jobs jobs,
            Writes writes,
            Delivery delivery,
            RetryHandler retries,
            WaveScheduler waves,
            Retention retention,
            NotificationPolicy notifications,
            RunLifecycle lifecycle,
            OnLostRule onLost,
            SupersededRunTracker superseded) {
        this.onLost = onLost;
        this.superseded = superseded;
        this.jobs = jobs;
        this.writes = writes;
        this.delivery = delivery;
        this.retries = retries;
        this.waves = waves;
        this.retention = retention;
        this.notifications = notifications;
        this.lifecycle = lifecycle;
        books = new Bookkeeping(jobs, new RunWatch(jobs, writes));
    }

    RunLifecycle lifecycle() {
        return lifecycle;
    }

    Bookkeeping books() {
        return books;
    }

    @Override
    public void end(
            Execution execution, ExecutionState end, Reason reason, String message, boolean mayRetry, Instant now) {
        if (end == ExecutionState.CANCELLED && ChainTimeoutEnforcer.hasStopped(execution)) {
            Execution unstarted = execution
                    .with()
                    .details(execution.details().with(RunDetails.BEGUN, "false"))
                    .build();
            end(
                    unstarted,
                    ExecutionState.FAILED,
                    Reason.TIMEOUT,
                    "not started: its chain_timeout has passed",
                    false,
                    now);
            return;
        }
        jobs.quarantine().guard(execution.job(), () -> {
            Instant start = execution.startedAt().isAfter(now) ? now : execution.startedAt();
            jobs.find(execution.job()).ifPresent(entry -> {
                boolean givenUp = end == ExecutionState.FAILED
                        && reason == Reason.OUTCOME_UNKNOWN
                        && onLost.applies(entry, execution);
                String limit = givenUp && execution.repeats() >= OnLost.MAX_REPEATS
                        ? "; on_lost has run it again " + execution.repeats() + " times already"
                        : "";
                Execution ended = execution
                        .ended(end, start, now, Outputs.reason(message + limit))
                        .because(reason);
                record(entry, ended, new Sequel(mayRetry, onLost.repeats(entry, ended, mayRetry), givenUp), now);
            });
        });
    }

    /**
     * Records the end of an execution.
     *
     * @param mayRetry whether a failure may be repeated
     */
    public void finish(JobEntry entry, Execution ended, boolean mayRetry, Instant now) {
        jobs.quarantine()
                .guard(
                        entry.name(),
                        () -> record(
                                entry,
                                ended,
                                new Sequel(mayRetry, onLost.repeats(entry, ended, mayRetry), false),
                                now));
    }

    /** Records the end of a lost execution that a caller has given up. Only the caller decides whether it runs again. */
    void finishOnRequest(JobEntry entry, Execution ended, boolean repeat, Instant now) {
        jobs.quarantine().guard(entry.name(), () -> record(entry, ended, new Sequel(false, repeat, repeat), now));
    }

    void reviewAlerts(JobEntry entry) {
        jobs.lookAgain(entry);
    }

    /** Whether the store can take a new attempt in place of this one. */
    public boolean hasRoomToRepeat(JobEntry entry, Execution lost) {
        return lost.runClass().retriesAsNewRun() || retries.hasRoom(entry, lost);
    }

    /** Its node or worker still runs the execution. If it was lost, it no longer counts as failed (protocol P12). */
    public void found(Execution execution, Instant now) {
        if (execution.state() != ExecutionState.LOST) {
            return;
        }
        JobEntry entry = jobs.find(execution.job()).orElseThrow();
        RunGroup group = entry.groups().get(execution.group());
        Execution running = execution.found();
        group.put(running);
        writes.put(running);
        writes.info("execution found again job=" + entry.name() + " execution=" + running.id());
        if (entry.countsInTotals(group)) {
            count(entry, true, running, entry.affectsHealth(group));
        }
        settle(entry, group, now);
    }

    private void record(JobEntry entry, Execution ended, Sequel sequel, Instant now) {
        RunGroup group = entry.groups().get(ended.group());
        Optional<ExecutionState> before = group.find(ended.id()).map(Execution::state);
        boolean wasLost = before.equals(Optional.of(ExecutionState.LOST));
        boolean neverStarted = before.equals(Optional.of(ExecutionState.WAITING));
        group.put(ended);
        if (ended.state().settled()) { // a lost one is asked for when its node is back
            delivery.forget(ended);
        }
        writes.put(ended);
        if (sequel.stop()) {
            superseded.add(ended);
        }
        boolean isChainRunDue = HeadStatusRecorder.awaitsChainRun(entry, group);
        if (entry.countsInTotals(group) && !isChainRunDue) {
            count(entry, wasLost, ended, entry.affectsHealth(group));
        }
        LastAttempt last = LastAttempt.withoutSequel(ended);
        boolean inTime = !ended.input().context().hasExpired(now);
        if (ended.runClass().retriesAsNewRun()) {
            last = new LastAttempt(
                    ended,
                    sequel.mayRetry() ? retries.taskPause(entry, ended, now) : Optional.empty(),
                    sequel.repeat());
        } else if (inTime && sequel.repeat() && retries.hasRoom(entry, ended)) {
            retries.repeat(entry, ended, now);
        } else if (inTime && sequel.mayRetry() && retries.wanted(entry, ended)) {
            retries.retry(entry, ended, now);
            jobs.lookNow(entry); // it may wait for a missing node
        } else if (!isChainRunDue && (!neverStarted || !ended.isLeftOut() || group.ended())) {
            // not one message for each node left out
            notifications.ended(entry, group, ended, wasLost, now);
        }
        waves.review(entry, ended);
        settle(entry, group, last, now);
    }

    /** Counts each execution once. A lost one was counted as failed; that is taken back if it turns out otherwise. */
    private static void count(JobEntry entry, boolean wasLost, Execution ended, boolean current) {
        JobState state = entry.state();
        boolean failed = ended.state() == ExecutionState.FAILED || ended.state() == ExecutionState.LOST;
        if (failed && !wasLost && ended.replacement().isEmpty()) {
            entry.set(state.with()
                    .errorCount(state.errorCount() + 1)
                    .lastError(current ? ended.finishedAt() : state.lastError()));
            return;
        }
        JobState.Builder counted = state.with();
        if (wasLost && !failed) {
            counted.errorCount(Math.max(0, state.errorCount() - 1)); // 0 if the counters were reset since
        }
        if (ended.state() == ExecutionState.SUCCESS) {
            counted.successCount(state.successCount() + 1)
                    .lastSuccess(current ? ended.finishedAt() : state.lastSuccess());
        }
        entry.set(counted);
    }

    /**
     * Brings the job's state in line with this group, and ends the group if nothing of it runs or waits. The group stays in
     * memory while something of it is lost.
     */
    public void settle(JobEntry entry, RunGroup group, Instant now) {
        Execution newest = Collections.max(group.executions(), Comparator.comparing(Execution::id));
        settle(entry, group, LastAttempt.withoutSequel(newest), now);
    }

    private void settle(JobEntry entry, RunGroup group, LastAttempt last, Instant now) {
        JobStatus status = HeadStatusRecorder.statusOf(entry, group);
        boolean ended = group.ended();
        if (group.settled()) {
            entry.close(group.number());
        }
        jobs.lookAgain(entry);
        JobState state = entry.state();

        entry.set(state.with()
                .status(entry.isNewestRecent(group) ? status : state.status())
                .live(entry.live())
                .lastNodes(Placement.nodesToRemember(entry, group))
                .changeRecent(group.number(), status, group.took()));
        retention.review(entry);
        writes.put(entry.job());
        if (ended) {
            lifecycle.ended(RunOutcome.of(entry, group, last), now);
        }
    }
}
