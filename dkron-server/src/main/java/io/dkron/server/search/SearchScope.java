package io.dkron.server.search;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The jobs of a search.
 *
 * @param backfilled the jobs that a backfill or a pipeline's task may have run; a job's own record has no trace of those runs
 */
public record SearchScope(List<Job> jobs, Set<JobName> backfilled) {
    /** @param dependents the direct followers of any job, also of one that is not searched */
    public static SearchScope of(
            List<Job> jobs, List<Backfill> backfills, Function<JobName, List<JobName>> dependents) {
        Set<JobName> backfilled = new HashSet<>();
        Deque<JobName> open = new ArrayDeque<>();
        backfills.stream().filter(each -> each.request().chain()).forEach(each -> open.add(each.job()));
        jobs.stream()
                .filter(job -> job.definition().isHead() && job.definition().takesTasks())
                .forEach(head -> open.add(head.name()));
        while (!open.isEmpty()) {
            JobName job = open.remove();
            if (backfilled.add(job)) {
                open.addAll(dependents.apply(job));
            }
        }
        backfills.forEach(each -> backfilled.add(each.job()));
        return new SearchScope(jobs, backfilled);
    }

    public boolean isBackfilled(Job job) {
        return backfilled.contains(job.name());
    }

    public SearchScope onlyBackfilled() {
        return new SearchScope(jobs.stream().filter(this::isBackfilled).toList(), backfilled);
    }
}
