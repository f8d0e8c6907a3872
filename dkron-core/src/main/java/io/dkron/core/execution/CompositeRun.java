package io.dkron.core.execution;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import java.util.Optional;

/**
 * An execution that has no process, and that the leader ends once its parts have ended (protocol P56). It stands for the items of a step
 * with {@code for_each}, or for the steps of a pipeline's task. So cancelling, deadlines, outcomes and retention treat both as any run.
 */
public enum CompositeRun {
    ITEMS("dkron:items"),
    STEPS("dkron:steps");

    /** Ids of real journals have no colon. */
    public static final String JOURNAL = "composite:";

    private final String node;

    CompositeRun(String node) {
        this.node = node;
    }

    /** The node that such executions show. */
    public String node() {
        return node;
    }

    /** The kind of this job's run with that input; empty if it is an ordinary one. */
    public static Optional<CompositeRun> of(JobDefinition job, RunInput input) {
        if (input.runClass().retriesAsNewRun()) {
            return job.isHead() ? Optional.of(STEPS) : Optional.empty();
        }
        return job.isSet(JobFields.FOR_EACH) ? Optional.of(ITEMS) : Optional.empty();
    }

    public static boolean is(Execution execution) {
        return execution.journal().equals(JOURNAL);
    }

    public boolean matches(Execution execution) {
        return is(execution) && execution.node().equals(node);
    }
}
