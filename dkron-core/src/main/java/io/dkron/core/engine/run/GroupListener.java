package io.dkron.core.engine.run;

import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.RunInput;
import java.time.Instant;

/** Does what follows from the start and the end of a run group, in the step that records them. */
public interface GroupListener {
    /**
     * Called before any of the group's executions is written.
     *
     * @return the input for its executions
     */
    RunInput starting(JobEntry entry, RemainingWork.Start group);

    /** Every execution has a result. Called again if a lost one gets another. */
    void ended(JobEntry entry, RunGroup group, Instant now);
}
