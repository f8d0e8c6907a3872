package io.dkron.jaxrs.live;

import io.dkron.core.job.JobName;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.server.live.LiveEvent;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.JobQuery;
import java.util.HashSet;
import java.util.Set;

/**
 * Which events one watcher may see. Whether somebody might see a job that is gone nobody can say any more, so the names of
 * those that were seen are kept; for callers who see all there is nothing to keep. For one thread at a time.
 */
final class SeenJobs {
    private final JobVisibility sight;
    private final JobService jobs;
    private final Set<JobName> seen = new HashSet<>();

    SeenJobs(JobVisibility sight, JobService jobs) {
        this.sight = sight;
        this.jobs = jobs;
        if (!sight.all()) {
            jobs.list(sight.within(JobQuery.ALL))
                    .jobs()
                    .forEach(each -> seen.add(each.job().name()));
        }
    }

    /** Whether to send the event. */
    boolean shows(LiveEvent event) {
        if (sight.all() || event.job().isEmpty()) {
            return true;
        }
        JobName job = event.job().get();
        if (event.type() == LiveEvent.Type.JOB_DELETED) {
            return seen.remove(job);
        }
        if (sight.has(job)) {
            seen.add(job);
            return true;
        }
        if (jobs.find(job).isPresent()) {
            seen.remove(job); // it is hidden now, and so is its later deletion
        }
        return false;
    }
}
