package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import java.time.Instant;
import java.util.Collection;

/**
 * Follows runs from their start to their outcome. Each method is called in the step that stores the change, and may write a
 * few records in it (protocol P24). Larger consequences belong in a {@link io.dkron.core.engine.state.LeaderTask}.
 */
public interface RunListener {
    /**
     * Called before any of the group's executions is written.
     *
     * @return the input for its executions
     */
    default RunInput starting(JobEntry entry, RemainingWork.Start group) {
        return group.input();
    }

    /** The run waits in the queue from now on. */
    default void queued(PendingRun run) {}

    void ended(RunOutcome outcome, Instant now);

    /** Called before the end is stored, so a listener may end steps. After a crash in between, the next leader calls it again. */
    default void chainEnding(ChainRun chain, Collection<ChainStep> steps, Instant now) {}

    /** Called again after a resume, and when a lost run of it gets its result. */
    default void chainEnded(ChainRun chain, Collection<ChainStep> steps) {}

    /** Called after {@link #chainEnded}, once no lost run can continue the chain run. */
    default void chainClosed(ChainRun chain, Collection<ChainStep> steps, Instant now) {}

    /** The job's open groups end with it. Its queued runs get their outcomes in later steps. */
    default void jobDeleted(JobEntry entry) {}
}
