package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.Execution;
import io.dkron.core.history.Change;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the store still has of past runs. For one request. Methods throw {@link io.dkron.core.store.StoreException}. */
public interface RunArchive {
    List<OutcomeEntry> outcomes(Job job);

    OutcomeMarker marker(Instant now);

    List<Execution> executions(JobName job);

    /** The chain runs whose ids have this {@link ChainRunIds#prefixOf prefix}. */
    Stream<ChainRun> chainRuns(String prefix);

    /** The chain runs that began with this job. */
    default Stream<ChainRun> chainRuns(Job root) {
        return chainRuns(ChainRunIds.prefixOf(root.state().uid()));
    }

    /** The steps may lack their results. */
    ChainRunSteps withSteps(ChainRun run);

    /** One step with its result. */
    Optional<ChainStep> step(ChainRun run, JobName job);

    /** The root with which 1.0.0 has begun the job's rounds. */
    Optional<JobName> observedOpener(Job join);

    /** The recorded changes of the job, oldest first. */
    List<Change> changes(JobName job);

    /** When a backup was last restored, or a rollback accepted. */
    Optional<Instant> restoredAt();

    /** How many executions of each class a job keeps that has no limit of its own. */
    int executionsKept();
}
