package io.dkron.core.executor;

import io.dkron.core.execution.RunOrder;
import java.util.List;
import java.util.Optional;

/**
 * Runs jobs in a certain way ({@code shell}, {@code http}, …). Each node creates one instance, by the public
 * constructor without arguments, and uses it from many threads.
 */
public interface Executor {
    /** The name in the {@code executor} of a job. */
    String name();

    /** The keys of {@code executor_config}, in the order in which to display them. */
    List<ConfigKey> keys();

    /**
     * Starts a run and returns immediately; blocking work belongs to {@link RunContext#workers()}. If the configuration
     * is invalid, the run fails with the reason in its result; this method does not throw.
     */
    Run start(RunContext context);

    /**
     * Whether it passes on the payload of this task, from {@code order.variables()}. If not, a task that has one fails without
     * being started.
     */
    default boolean takesPayload(RunOrder order) {
        return false;
    }

    /** Whether runs continue while the node is down, so that {@link #adopt} can find them. */
    default boolean outlivesNode() {
        return false;
    }

    /**
     * Finds a run that this node started before it was restarted.
     *
     * @return empty if runs of this executor end with the node; the run is then recorded as failed, with this reason
     */
    default Optional<Run> adopt(RunContext context) {
        return Optional.empty();
    }

    /** All runs from before this start of the node were offered to {@link #adopt}. Called once; must not block. */
    default void recovered() {}
}
