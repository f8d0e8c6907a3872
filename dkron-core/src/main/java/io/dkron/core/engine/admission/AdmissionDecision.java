package io.dkron.core.engine.admission;

import java.time.Instant;

/** What {@link RunAdmission} decides about a pending run. */
public sealed interface AdmissionDecision {
    /** The run starts now. If no node is available, it is recorded as one failed execution. */
    record Start() implements AdmissionDecision {}

    /** The run stays pending, and is judged again when the members change, or at that time. */
    record Wait(Instant until) implements AdmissionDecision {}

    /** The run enters the queue, where it waits for its job's other runs or for slots. */
    record Enqueue() implements AdmissionDecision {}

    /**
     * The run would have to wait, but its time for that is over.
     *
     * @param through the time is over too for the job's later firings up to this instant
     * @param cordoned whether it waited only for cordons to be lifted
     */
    record TimedOut(Instant through, boolean cordoned) implements AdmissionDecision {}

    /** The run does not happen. */
    enum Skip implements AdmissionDecision {
        /** An earlier run of the job has not ended, and the job allows no overlap. */
        OVERLAP,
        /** The job is disabled, or outside {@code starts_at} and {@code expires_at}. */
        INACTIVE,
        /** The job is suspended, and no client asked for the run. */
        SUSPENDED,
        /** The job is quarantined. */
        QUARANTINED,
        /** Every node that matches the job is cordoned. */
        CORDONED,
        /** The run would have to wait, but its job or the whole queue has no room for it. */
        QUEUE_FULL,
        /** No node is available, and the client who asked is told so instead. */
        NO_TARGET
    }
}
