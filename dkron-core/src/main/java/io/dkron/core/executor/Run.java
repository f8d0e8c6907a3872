package io.dkron.core.executor;

import java.util.concurrent.CompletionStage;

/** A run in progress. Safe for use by many threads. */
public interface Run {
    /** Completes with the result, never exceptionally. */
    CompletionStage<RunResult> result();

    /**
     * Asks the run to end, and returns immediately. A process and its descendants get SIGTERM, and SIGKILL after
     * {@link RunContext#killGrace()}.
     */
    void stop(StopReason reason);

    /** The result is in the node's journal, so the run will never be adopted again. Must not block. */
    default void recorded() {}

    /** Why a run has to end; determines its result. */
    enum StopReason {
        /** A person or the leader cancelled it. */
        CANCEL,
        /** It exceeded its timeout. */
        TIMEOUT,
        /** The node stops, and the run cannot or must not continue without it. */
        NODE_STOP
    }
}
