package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.run.ChainTimeoutEnforcer;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.queue.DropReason;

/** What the outcome of a run means for its step. Pure. */
final class GroupEnds {
    private GroupEnds() {}

    static ParentEnd of(RunOutcome.Started outcome) {
        RunGroup group = outcome.group();
        if (outcome.isCancelled()) {
            ParentEnd end = ParentEnd.of(StepState.CANCELLED, group.executions());
            return end.items().isPresent() ? end : ParentEnd.of(StepState.CANCELLED);
        }
        StepState state = outcome instanceof RunOutcome.Succeeded ? StepState.SUCCESS : StepState.FAILED;
        ParentEnd end = ParentEnd.of(state, group.lastAttempts());
        return outcome.isTolerated() ? end.asExcused() : end;
    }

    static StepReason reason(RunOutcome.Started outcome) {
        boolean lost =
                outcome.group().lastAttempts().stream().anyMatch(execution -> execution.state() == ExecutionState.LOST);
        boolean expired = outcome.group().lastAttempts().stream()
                .anyMatch(run -> ChainTimeoutEnforcer.hasStopped(run)
                        && run.termination().isAnyOf(Termination.Reason.TIMEOUT));
        if (!outcome.isCancelled() && outcome.last().execution().details().isWorkspaceGone()) {
            return StepReason.of(StepReason.WORKSPACE_GONE);
        }
        if (outcome.isCancelled() || !(lost || expired)) {
            return StepReason.NONE;
        }
        return StepReason.of(lost ? StepReason.LOST : StepReason.CHAIN_TIMEOUT);
    }

    /** The step whose run ended without starting. */
    static ChainStep notStarted(ChainStep step, DropReason reason) {
        return switch (reason) {
            case CANCELLED -> step.become(StepState.CANCELLED, StepReason.NONE);
            case TAKEN_OVER -> step.become(StepState.CANCELLED, StepReason.of(StepReason.TAKEN_OVER));
            case JOB_DELETED -> step.become(StepState.CANCELLED, StepReason.of(StepReason.DELETED));
            case JOB_DISABLED, INACTIVE -> step.become(StepState.SKIPPED, StepReason.of(StepReason.INACTIVE));
            case RESULTS_TOO_LARGE, RESULTS_DIFFER, MISSING_KEY, CHAIN_TIMEOUT ->
                step.become(StepState.FAILED, StepReason.of(reason.text()));
            case ROLLBACK -> step.become(StepState.UNKNOWN, StepReason.of(reason.text()));
            case OVERLAP, SUSPENDED, QUARANTINED, CORDONED, QUEUE_FULL, NO_TARGET, TIMED_OUT, SUPERSEDED ->
                step.become(StepState.SKIPPED, StepReason.of(reason.text()));
        };
    }
}
