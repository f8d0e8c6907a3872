package io.dkron.core.engine.run;

import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.OnLost;

/** Says what {@code on_lost: retry} means for an attempt (protocol P45). Pure. */
public record OnLostRule(LeaderContext context) {
    /** Whether the job gives this attempt up once it is lost. Not one that may have ended in what the store has lost (protocol P14). */
    public boolean applies(JobEntry entry, Execution attempt) {
        return entry.definition().get(JobFields.ON_LOST) == OnLost.RETRY
                && !Unreadable.is(attempt.key())
                && !(context.mayHaveLost(attempt.startedAt()) && context.beforeElection(attempt.startedAt()));
    }

    /** As {@link #applies}, without waiting for a {@code lost_after}. */
    public boolean appliesAtOnce(JobEntry entry, Execution attempt) {
        return applies(entry, attempt) && entry.definition().lostAfter().isEmpty();
    }

    /** Whether the job wants this attempt to run again if it is lost. Disabling a job only delays its tasks and deliveries. */
    public static boolean hasRepeatLeft(JobEntry entry, Execution attempt) {
        return !CompositeRun.is(attempt)
                && entry.definition().get(JobFields.ON_LOST) == OnLost.RETRY
                && attempt.repeats() < OnLost.MAX_REPEATS
                && !attempt.cancelAsked()
                && (attempt.runClass().retriesAsNewRun()
                        || attempt.key().isDelivery()
                        || !entry.definition().disabledOrRetired());
    }

    /**
     * Whether the attempt runs again after this end, which is not recorded yet.
     *
     * @param mayRetry false if it did not start for a reason that another attempt would meet too
     */
    boolean repeats(JobEntry entry, Execution ended, boolean mayRetry) {
        if (ended.state() != ExecutionState.FAILED || !hasRepeatLeft(entry, ended)) {
            return false;
        }
        Execution before = entry.find(ended.id()).orElseThrow();
        boolean mayStartElsewhere = before.state() == ExecutionState.RUNNING
                || TargetSelector.counted(entry.definition().tags());
        boolean undelivered = mayRetry
                && ended.termination().isAnyOf(Reason.NOT_STARTED)
                && (before.state() == ExecutionState.LOST || (before.repeats() > 0 && mayStartElsewhere));
        return applies(entry, before)
                && (undelivered || ended.termination().isAnyOf(Reason.OUTCOME_UNKNOWN, Reason.NODE_STOPPED));
    }
}
