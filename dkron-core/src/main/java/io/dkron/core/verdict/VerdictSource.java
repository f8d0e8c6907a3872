package io.dkron.core.verdict;

import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The records that verdicts are read from, for one request.
 *
 * @param queued the runs in the queue
 */
public record VerdictSource(
        Instant now,
        PipelineGraph graph,
        Function<JobName, List<JobName>> dependents,
        RunArchive archive,
        Function<Job, BackfillHistory> backfills,
        List<PendingRun> queued) {

    boolean isInPipeline(Job job) {
        return job.definition().hasParents() || !dependents.apply(job.name()).isEmpty();
    }

    List<Job> parentsOf(Job job) {
        return job.definition().parents().stream()
                .flatMap(name -> graph.jobs().apply(name).stream())
                .toList();
    }

    /** These jobs and all above them, each after its parents. */
    List<Job> withAncestors(Collection<JobName> jobs) {
        return existing(Lineage.reachable(
                jobs,
                name -> graph.jobs()
                        .apply(name)
                        .map(job -> job.definition().parents())
                        .orElse(List.of())));
    }

    /** The job and all below it. */
    List<Job> withDescendants(JobName job) {
        return existing(Lineage.reachable(List.of(job), dependents));
    }

    private List<Job> existing(Collection<JobName> names) {
        return names.stream().flatMap(name -> graph.jobs().apply(name).stream()).toList();
    }
}
