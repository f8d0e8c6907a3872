package io.dkron.core.engine.placement;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.WaitReason;
import java.util.List;
import java.util.Optional;

/** Says whether workers can take a run. */
public interface WorkerCapacity {
    /** Why no worker has the method; empty if one has. */
    Optional<WaitReason> absence(WorkerTarget target);

    /** Whether a worker has the method, and has announced that it takes tasks. */
    boolean takesTasks(WorkerTarget target);

    /** The {@link Workspace#place places} of the volumes of the workers that have the method. */
    List<String> workspacePlaces(WorkerTarget target);

    /** See {@link WaitReason#WORKERS_BUSY}. */
    boolean isBusy(WorkerTarget target, JobEntry entry);

    /**
     * Whether a worker has a slot for a task of this method, beside those that unclaimed runs need.
     *
     * @param ahead the methods of further tasks that come first
     */
    boolean hasRoomForTask(WorkerTarget target, List<WorkerTarget> ahead);

    /** The listener is called in the middle of a step when a worker may have got a free slot. */
    void onRoom(Runnable listener);
}
