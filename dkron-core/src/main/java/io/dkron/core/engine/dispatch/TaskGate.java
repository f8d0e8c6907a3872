package io.dkron.core.engine.dispatch;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import java.time.Instant;

/** Withdraws the attempts of tasks that no worker has claimed, once they may not begin. Their tasks are scheduled again. */
public interface TaskGate {
    /** A worker claims the attempt. Returns false if it was withdrawn instead. */
    boolean admit(JobEntry entry, Execution unclaimed, Instant now);

    /**
     * The attempt is still unclaimed. Returns false if it was withdrawn.
     *
     * @param hasWorker whether it is on offer, or a worker has a slot for it
     */
    boolean review(JobEntry entry, Execution unclaimed, boolean hasWorker, Instant now);

    /** Whether more tasks of the job may start as soon as the store has finished a commit or a read. */
    boolean waitsForStore(JobName job, Instant now);
}
