package io.dkron.core.queue;

import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@link WaitRule} needs to know of the other runs that a run may have to wait for. */
public interface WaitView {
    JobView jobs();

    /** The instant of each of the job's runs that runs, waits for a retry, or is lost. */
    Stream<Instant> openRuns(JobName job);

    /** Whether a run of a deleted job of this name may still be running (protocol P44). */
    boolean hasOrphans(JobName job);

    /** The root of the chain run that this run would begin or resume; empty if its chain run is under way already. */
    Optional<Job> awaitedRoot(PendingRun run);

    /** Whether a chain run of this root is under way. It is only asked of a root with {@code overlap_scope}. */
    boolean hasChainRun(Job root);

    /** Whether a repair does the days of this root one at a time, and one of its reruns is under way. */
    boolean isTurnTaken(Job root);

    /** The period of this instant, for a job with {@code join_period}. */
    Optional<JoinPeriod.Range> period(Job job, Instant at);
}
