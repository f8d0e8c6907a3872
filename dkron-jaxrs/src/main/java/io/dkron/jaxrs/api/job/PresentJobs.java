package io.dkron.jaxrs.api.job;

import io.dkron.core.job.JobName;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.route.Consistency;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the current version of a job, for changes that depend on it. This server's copy may be outdated, so a job that
 * is missing there may still exist.
 */
@ApplicationScoped
public class PresentJobs {
    @Inject
    private JobService jobs;

    @Inject
    private ClusterService cluster;

    @Inject
    private Consistency consistency;

    /**
     * Finds the job. If the leader does not answer, this server's copy is good enough: the change contains the revision
     * that it is based on, and fails if there is a newer one.
     *
     * @return fails with {@code no-leader} if the job is missing in a copy that may be outdated
     */
    CompletionStage<Optional<CatalogJob>> find(JobName name) {
        if (cluster.leads()) {
            return CompletableFuture.completedStage(jobs.find(name));
        }
        return consistency.barrier().thenApply(stale -> {
            Optional<CatalogJob> found = jobs.find(name);
            if (found.isEmpty() && stale.isPresent()) {
                throw ApiProblem.of(ProblemType.NO_LEADER, stale.get());
            }
            return found;
        });
    }
}
