package io.dkron.core.engine.admission;

import io.dkron.core.queue.DropReason;
import java.time.Instant;

/** What {@link RunAdmission} decides about a pending run. */
public sealed interface AdmissionDecision {
    /** The run starts now. If no node is available, it is recorded as one failed execution. */
    record Start() implements AdmissionDecision {}

    /** The run stays pending, and is judged again when the members change, or at that time. */
    record Wait(Instant until) implements AdmissionDecision {}

    /**
     * The run enters the queue.
     *
     * @param awaitsNode see {@link io.dkron.core.queue.QueuedRun#awaitsNode}
     */
    record Enqueue(boolean awaitsNode) implements AdmissionDecision {}

    /**
     * The run would have to wait, but its time for that is over.
     *
     * @param through the time is over too for the job's later firings up to this instant
     * @param cordoned whether it waited only for cordons to be lifted
     */
    record TimedOut(Instant through, boolean cordoned) implements AdmissionDecision {}

    /** The run does not happen. */
    record Drop(DropReason reason) implements AdmissionDecision {}
}
