package io.dkron.jaxrs.api.job;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds pipelines: the sets of jobs that are connected as parents and dependents. A hidden job connects nothing. */
public record PipelineFinder(JobService jobs, JobVisibility sight) {
    /** Ordered by their first jobs. */
    public List<List<Job>> all() {
        Set<JobName> seen = new HashSet<>();
        List<List<Job>> all = new ArrayList<>();
        for (CatalogJob each : jobs.list(sight.within(JobQuery.ALL)).jobs()) {
            if (!each.job().definition().parents().isEmpty()
                    && !seen.contains(each.job().name())) {
                List<Job> pipeline = of(each.job());
                seen.addAll(names(pipeline));
                all.add(pipeline);
            }
        }
        all.removeIf(List::isEmpty); // deleted meanwhile
        all.sort(Comparator.comparing(pipeline -> pipeline.get(0).name()));
        return all;
    }

    /** The jobs of this job's pipeline, each after its parents. The order is the same for each of them. */
    public List<Job> of(Job job) {
        if (parents(job.name()).isEmpty() && dependents(job.name()).isEmpty()) {
            return existing(List.of(job.name())); // most jobs, and a folded list asks about each
        }
        Set<JobName> members = new TreeSet<>(Lineage.reachable(
                List.of(job.name()),
                name -> Stream.concat(parents(name).stream(), dependents(name).stream())
                        .filter(sight::has)
                        .toList()));
        return existing(Lineage.reachable(
                members,
                name -> parents(name).stream().filter(members::contains).toList()));
    }

    /** Answers 404 for a hidden job, as for a missing one. */
    public Job visible(String name) {
        return jobs.find(new JobName(name))
                .map(CatalogJob::job)
                .filter(sight::has)
                .orElseThrow(() -> ApiProblem.jobNotFound(name));
    }

    /** Includes hidden jobs. The topmost come first. */
    public List<Job> withAncestors(List<Job> lowest) {
        return existing(Lineage.reachable(names(lowest), this::parents));
    }

    /** The jobs beside and below these that lead to a join, hidden ones too. A resume of their chain runs can go back to a common root. */
    public List<Job> otherBranches(List<Job> ancestors) {
        Set<JobName> own = Set.copyOf(names(ancestors));
        Set<JobName> related = Lineage.reachable(names(ancestors), this::dependents);
        List<JobName> joined = related.stream()
                .map(this::parents)
                .filter(parents -> parents.size() > 1)
                .flatMap(List::stream)
                .toList();
        return existing(Lineage.reachable(joined, this::parents).stream()
                .filter(name -> related.contains(name) && !own.contains(name))
                .toList());
    }

    private List<JobName> parents(JobName name) {
        return jobs.find(name).map(found -> found.job().definition().parents()).orElse(List.of());
    }

    private List<JobName> dependents(JobName name) {
        return jobs.find(name).map(CatalogJob::dependents).orElse(List.of());
    }

    private List<Job> existing(Collection<JobName> names) {
        return names.stream()
                .flatMap(name -> jobs.find(name).stream())
                .map(CatalogJob::job)
                .toList();
    }

    private static List<JobName> names(List<Job> jobs) {
        return jobs.stream().map(Job::name).toList();
    }
}
