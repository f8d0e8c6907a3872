package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import java.time.Instant;

/** Cancels the runs of a chain run's steps. The jobs below them are then not reached. */
public record StepCanceller(Writes writes, Runs runs, RunAdmission admission, ChainRunner chains) {
    /** Whether a cancellation of its chain run concerns it. */
    public static boolean isOpen(ChainStep step) {
        return step.state().isActive() || step.state() == StepState.READY || step.isHeld();
    }

    /**
     * Cancels an open step, or the lost run of one that has ended. Each execution has a step of the engine.
     *
     * @param caller shown as who cancelled it
     */
    public void cancel(String id, JobEntry entry, ChainStep step, String caller, Instant now) {
        if (!step.state().isActive() && isOpen(step)) {
            chains.cancelStep(id, step);
            return;
        }
        for (PendingRun queued : admission.queued(entry.name())) {
            if (queued.input().chain().equals(id)) {
                admission.cancel(queued.id(), now);
            }
        }
        ExecutionCanceller canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
        for (Execution execution : entry.unsettled()) {
            if (step.run().filter(run -> run.group() == execution.group()).isPresent()) {
                canceller.cancel(entry, execution, caller, now);
                writes.endStep();
            }
        }
    }
}
