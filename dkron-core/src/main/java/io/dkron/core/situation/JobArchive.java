package io.dkron.core.situation;

import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.StoreException;
import io.dkron.core.verdict.RunArchive;
import java.time.Instant;
import java.util.Optional;

/** What the store still has of the past. For one request. Methods throw {@link io.dkron.core.store.StoreException}. */
public interface JobArchive extends RunArchive {
    /** The root's chain run for its newest instant, which is never a task's; empty if none is kept. */
    Optional<ChainRunSteps> currentChainRun(Job root);

    /** The job's revision in force at that time; empty if the kept revisions begin later. */
    Optional<Revision> revision(JobName job, Instant at);

    boolean calendarChangedSince(String name, Instant at);

    /** A suspension that covered the job then. Once it is lifted, only its alert or the audit log knows it. */
    Optional<Suspension> suspension(Job job, Instant at);

    /** The first line of the stored output, which for a failure is its error. */
    String firstLine(Execution ended);

    /** What its node says about it now; none if the node does not respond. */
    RunDetails liveDetails(Execution running);

    /** See {@link ItemProgress#read}. */
    Optional<ItemProgress> items(Execution step);

    /** Hears of a failure that did not fail the request, since the answer goes on without those records. */
    void unavailable(StoreException failure);
}
