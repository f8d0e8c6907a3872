package io.dkron.core.engine.run;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.ToleranceRule;
import io.dkron.core.job.JobStatus;
import io.dkron.core.queue.DropReason;
import java.time.Duration;
import java.util.Optional;

/** How a run ended, whatever started it. Each accepted run gets exactly one that is not {@link Lost} (protocol P38). */
public sealed interface RunOutcome {
    /** The outcome of a run that has a group. */
    sealed interface Started extends RunOutcome {
        JobEntry entry();

        RunGroup group();

        LastAttempt last();

        default boolean isFinal() {
            return !(this instanceof Lost);
        }

        /** For a chain run. A user's cancellation holds, even if the process ended in another way before it arrived. */
        default boolean isCancelled() {
            return group().cancelled()
                    || group().executions().stream()
                            .anyMatch(each -> each.cancelAsked()
                                    && !each.cancelledBy().equals(ExecutionCanceller.REPLACER)
                                    && !ChainTimeoutEnforcer.hasStopped(each));
        }

        /** Whether it failed, and the job's {@code allow_failure} covers that. */
        default boolean isTolerated() {
            return this instanceof Failed
                    && !isCancelled()
                    && ToleranceRule.tolerates(entry().definition(), group().executions());
        }
    }

    /**
     * The attempt whose end has ended the group. A run that {@linkplain RunClass#retriesAsNewRun retries as a new run} leaves
     * its next attempt to a listener.
     *
     * @param execution with the output that the group no longer has
     * @param retry how long to wait before the next attempt; empty if there is none
     * @param repeat it was lost, and runs again at once without using a retry
     */
    record LastAttempt(Execution execution, Optional<Duration> retry, boolean repeat) {
        static LastAttempt withoutSequel(Execution execution) {
            return new LastAttempt(execution, Optional.empty(), false);
        }
    }

    record Succeeded(JobEntry entry, RunGroup group, LastAttempt last) implements Started {}

    record Failed(JobEntry entry, RunGroup group, LastAttempt last) implements Started {}

    /** One of its executions was cancelled, whatever the others did. */
    record Cancelled(JobEntry entry, RunGroup group, LastAttempt last) implements Started {}

    /** All executions have a result, but one of them may still run. Another outcome follows. */
    record Lost(JobEntry entry, RunGroup group, LastAttempt last) implements Started {
        /** Conditions count after the retries, and the handlers of a timeout only after the process has ended. */
        public boolean holdsFollowers() {
            return !group.cancelled()
                    && group.executions().stream()
                            .anyMatch(each -> RetryHandler.awaitsRetry(entry, each)
                                    || (each.state() == ExecutionState.LOST && ChainTimeoutEnforcer.hasStopped(each)));
        }
    }

    /** @param queued whether it had waited in the queue */
    record NotStarted(PendingRun run, DropReason reason, boolean queued) implements RunOutcome {}

    /** The outcome of a group that has {@linkplain RunGroup#ended ended}. */
    static Started of(JobEntry entry, RunGroup group, LastAttempt last) {
        if (!group.settled()) {
            return new Lost(entry, group, last);
        }
        if (group.cancelled()) {
            return new Cancelled(entry, group, last);
        }
        return group.status() == JobStatus.SUCCESS ? new Succeeded(entry, group, last) : new Failed(entry, group, last);
    }
}
