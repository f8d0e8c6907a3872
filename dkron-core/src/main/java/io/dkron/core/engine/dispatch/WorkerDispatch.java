package io.dkron.core.engine.dispatch;

import io.dkron.core.engine.placement.WorkerCapacity;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import java.time.Instant;

/** Takes the executions that are for workers, which get no orders (protocol P34). No method ends an execution at once. */
public interface WorkerDispatch extends WorkerCapacity {

    /** Has a recorded execution offered to workers. */
    void offer(JobEntry entry, Execution execution, Instant now);

    /** A cancellation was recorded in the execution. */
    void cancel(Execution execution);

    /** The execution has ended, or its job is gone. */
    void forget(Execution execution);

    /** A claimed execution of a deleted job takes a slot of its worker. */
    void addOrphan(Execution execution);

    void removeOrphan(Execution execution);

    /** Asks a worker with the volume of this place to delete a workspace, if there is one. */
    void deleteWorkspace(String id, String place);
}
