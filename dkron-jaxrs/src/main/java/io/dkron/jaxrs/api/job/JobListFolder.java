package io.dkron.jaxrs.api.job;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Groups and filters the list of jobs by pipeline, as the caller sees them. For one request. */
final class JobListFolder {
    private final JobService jobs;
    private final JobVisibility sight;
    private final PipelineFinder finder;

    JobListFolder(JobService jobs, JobVisibility sight) {
        this.jobs = jobs;
        this.sight = sight;
        this.finder = new PipelineFinder(jobs, sight);
    }

    /** Narrows the query to this job's pipeline. A hidden job has none, like a missing one. */
    JobQuery within(JobQuery query, JobName member) {
        Set<JobName> names = jobs.find(member).map(CatalogJob::job).filter(sight::has).stream()
                .flatMap(job -> finder.of(job).stream())
                .map(Job::name)
                .collect(Collectors.toSet());
        return query.visible(query.visible().orElse(job -> true).and(job -> names.contains(job.name())));
    }

    /** The rows of all pages. A pipeline takes the place of the first of its jobs in the query's order. */
    List<FoldedRow> fold(JobQuery query) {
        Map<JobName, CatalogJob> unplaced = new HashMap<>();
        List<CatalogJob> matches = jobs.list(query.rows(0, Integer.MAX_VALUE)).jobs();
        matches.forEach(match -> unplaced.put(match.job().name(), match));
        List<FoldedRow> rows = new ArrayList<>();
        for (CatalogJob match : matches) {
            if (unplaced.containsKey(match.job().name())) {
                List<CatalogJob> members = finder.of(match.job()).stream()
                        .map(Job::name)
                        .filter(unplaced::containsKey)
                        .map(unplaced::get)
                        .toList();
                members.forEach(member -> unplaced.remove(member.job().name()));
                if (!members.isEmpty()) { // else it was deleted meanwhile
                    rows.add(new FoldedRow(members));
                }
            }
        }
        return rows;
    }
}
