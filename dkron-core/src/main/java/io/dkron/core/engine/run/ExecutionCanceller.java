package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Cancellations;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination;
import io.dkron.core.queue.LostRunText;
import java.time.Instant;

/** Cancels executions: one that waits ends at once, and the node of any other one is asked to end it. */
public record ExecutionCanceller(Writes writes, Results results, Cancellations cancellations) {
    /** Shown as who cancelled an execution, if {@code overlap: replace} did. */
    public static final String REPLACER = "a newer run";

    /**
     * Records the cancellation in the present step.
     *
     * @param caller shown as who cancelled it
     * @return the execution as it is afterwards
     */
    public Execution cancel(JobEntry entry, Execution execution, String caller, Instant now) {
        if (execution.state() == ExecutionState.WAITING) {
            Execution ended = execution
                    .ended(ExecutionState.CANCELLED, now, now, Outputs.reason("cancelled"))
                    .with()
                    .cancelledBy(caller)
                    .build();
            results.finish(entry, ended, false, now);
            return ended;
        }
        Execution asked = asCancelled(execution, caller);
        entry.update(asked);
        writes.put(asked);
        writes.put(entry.job()); // so the commit fails if somebody else changed the job
        cancellations.cancel(asked);
        if (asked.state() == ExecutionState.LOST) {
            results.reviewAlerts(entry); // its alert must no longer offer a retry
        }
        return asked;
    }

    /** Ends the attempt of a task that no worker has claimed, without cancelling the task. */
    public void withdraw(JobEntry entry, Execution unclaimed, String reason, Instant now) {
        Execution ended = unclaimed
                .ended(
                        ExecutionState.CANCELLED,
                        now,
                        now,
                        Outputs.reason("withdrawn before a worker began it: " + reason))
                .with()
                .details(unclaimed.details().with(RunDetails.BEGUN, "false"))
                .build();
        results.finish(entry, ended, false, now);
    }

    static Execution asCancelled(Execution execution, String caller) {
        return execution
                .with()
                .cancelAsked(true)
                .cancelledBy(
                        execution.cancelAsked() && !ChainTimeoutEnforcer.hasStopped(execution)
                                ? execution.cancelledBy()
                                : caller)
                .build();
    }

    /** Ends a lost execution whose process the caller knows to be dead, or an overdue one. No later result counts. */
    public Execution settle(JobEntry entry, Execution lost, String caller, boolean repeat, Instant now) {
        Execution ended = asSettled(lost, caller, now);
        results.finishOnRequest(entry, ended, repeat, now);
        return ended;
    }

    public static Execution asSettled(Execution lost, String caller, Instant now) {
        Instant start = lost.startedAt().isAfter(now) ? now : lost.startedAt();
        String how = lost.isOverdue()
                ? "it was settled on request, and still runs on " + LostRunText.machineOf(lost)
                : "it was lost, and was settled on request";
        return lost.ended(ExecutionState.FAILED, start, now, Outputs.reason("outcome unknown: " + how))
                .because(Termination.Reason.OUTCOME_UNKNOWN)
                .with()
                .details(lost.isOverdue() ? lost.details() : lost.details().with(RunDetails.OVERDUE, ""))
                .cancelledBy(lost.cancelAsked() ? lost.cancelledBy() : caller)
                .build();
    }
}
