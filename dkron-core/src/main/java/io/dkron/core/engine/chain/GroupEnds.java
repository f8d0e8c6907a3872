package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.queue.DropReason;

/** What the outcome of a run means for its step. Pure. */
final class GroupEnds {
    private GroupEnds() {}

    static ParentEnd of(RunOutcome.Started outcome) {
        RunGroup group = outcome.group();
        if (outcome.isCancelled()) {
            return ParentEnd.of(StepState.CANCELLED);
        }
        StepState state = outcome instanceof RunOutcome.Succeeded ? StepState.SUCCESS : StepState.FAILED;
        return ParentEnd.of(state, group.lastAttempts());
    }

    static StepReason reason(RunOutcome.Started outcome) {
        boolean lost =
                outcome.group().lastAttempts().stream().anyMatch(execution -> execution.state() == ExecutionState.LOST);
        return lost && !outcome.isCancelled() ? StepReason.of(StepReason.LOST) : StepReason.NONE;
    }

    /** The step whose run ended without starting. */
    static ChainStep notStarted(ChainStep step, DropReason reason) {
        return switch (reason) {
            case CANCELLED -> step.become(StepState.CANCELLED, StepReason.NONE);
            case TAKEN_OVER -> step.become(StepState.CANCELLED, StepReason.of(StepReason.TAKEN_OVER));
            case JOB_DELETED -> step.become(StepState.CANCELLED, StepReason.of(StepReason.DELETED));
            case JOB_DISABLED, INACTIVE -> step.become(StepState.SKIPPED, StepReason.of(StepReason.INACTIVE));
            case RESULTS_TOO_LARGE -> step.become(StepState.FAILED, StepReason.of(StepReason.RESULTS_TOO_LARGE));
            case ROLLBACK -> step.become(StepState.UNKNOWN, StepReason.of(reason.text()));
            case OVERLAP, SUSPENDED, QUARANTINED, CORDONED, QUEUE_FULL, NO_TARGET, TIMED_OUT, SUPERSEDED ->
                step.become(StepState.SKIPPED, StepReason.of(reason.text()));
        };
    }
}
