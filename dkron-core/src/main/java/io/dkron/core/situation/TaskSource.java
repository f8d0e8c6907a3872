package io.dkron.core.situation;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import java.util.Optional;

/** What a server knows about tasks, for one request. */
public interface TaskSource {
    /** Whether a node could start a task of a job now. */
    enum Nodes {
        READY,
        FULL,
        NONE
    }

    /** Empty for a job that neither takes tasks nor has any. Does not throw if the store is unavailable. */
    Optional<TaskBacklog> backlog(Job job);

    Nodes nodes(JobDefinition job);
}
