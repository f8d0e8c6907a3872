package io.dkron.core.engine.state;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Shows the chain runs in memory to the parts that are constructed before them. */
public interface OpenChainLookup {
    Optional<ChainRun> findOpen(String id);

    /** The steps of a chain run that has not ended; empty for any other. */
    List<ChainStep> openSteps(String id);

    /** The root with which 1.0.0 has begun the job's rounds. */
    Optional<JobName> observedOpener(Job join);

    /** The work of a run that is no task's, also if an older leader has started it. */
    WorkUnit unitOf(JobEntry entry, RunGroup group);

    /** Whether the job's period or round that began at this time is the one of this unit, also after an edit of the zone. */
    boolean isPeriodOf(JobEntry join, Instant from, WorkUnit unit);

    /** Whether this run of the job is a step of a chain run that has not ended. */
    boolean isInOpenChainRun(JobName job, long group);
}
