package io.dkron.core.engine.admission;

import io.dkron.core.execution.PendingRun;
import java.time.Instant;

/** Learns what became of the runs in the queue. It is called in the step that removes the run, and may write in it. */
public interface QueueListener {
    /** Why a run left the queue without starting. */
    enum Cause {
        /** A user cancelled it. */
        CANCELLED,
        /** It waited for longer than its job's {@code queue_timeout}. */
        TIMED_OUT,
        /** A newer run of its job took its place. */
        SUPERSEDED,
        JOB_DISABLED,
        JOB_DELETED,
        /** Its job was suspended. Manual runs and those of backfills stay. */
        SUSPENDED,
        /** The store went back in time, so the run may have started already (protocol P14). */
        ROLLBACK
    }

    /** The run ended without starting. */
    void dropped(PendingRun run, Cause cause, Instant now);

    /** The run is about to start: its group is recorded next, in the same step, and may end in it. */
    default void starting(PendingRun run, Instant now) {}
}
