package io.dkron.core.queue;

import io.dkron.core.job.Job;
import java.util.Optional;

/** What {@link WaitRule} needs to know of a job as a whole. The leader answers from memory, a reader from its copy of the store. */
public interface JobView {
    boolean isQuarantined(Job job);

    boolean isSuspended(Job job);

    /** Why the job has no node or worker for now. Empty if it has one, and if none is expected. Only the leader knows workers. */
    Optional<WaitReason> absence(Job job);

    /** Whether the job has no node, and none is expected back. */
    boolean expectsNoNode(Job job);

    /** See {@link WaitReason#WORKERS_BUSY}. Only the leader knows. */
    boolean workersAreBusy(Job job);
}
