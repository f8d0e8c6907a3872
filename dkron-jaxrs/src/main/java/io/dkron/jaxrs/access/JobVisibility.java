package io.dkron.jaxrs.access;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Profile;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.jaxrs.message.Call;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** Which jobs a caller may see. Immutable, for many threads. */
public final class JobVisibility {
    private final Caller caller;
    private final JobService jobs;
    private final boolean all;

    private JobVisibility(Caller caller, JobService jobs) {
        this.caller = caller;
        this.jobs = Objects.requireNonNull(jobs, "jobs");
        this.all = caller.mayAlways(Role.READ);
    }

    public static JobVisibility of(Call call, JobService jobs) {
        return new JobVisibility(call.caller(), jobs);
    }

    /** Whether there is nothing that the caller may not see. */
    public boolean all() {
        return all;
    }

    public boolean has(Job job) {
        return allows(job.definition());
    }

    /** Also for a job that was deleted. */
    public boolean allows(JobDefinition job) {
        return all || caller.may(Role.READ, job);
    }

    /** Whether the job exists, and may be seen. */
    public boolean has(JobName job) {
        return all || jobs.find(job).map(CatalogJob::job).filter(this::has).isPresent();
    }

    /** The job as JSON, with those of its dependents that may be seen. The caller must not change the array. */
    public byte[] json(CatalogJob job, Profile profile) {
        return all ? job.json(profile) : job.json(profile, this::has);
    }

    /** The same query, for what may be seen. */
    public JobQuery within(JobQuery query) {
        return all ? query : query.visible(this::has);
    }

    /** Stand-ins for the visible deleted jobs that have an open alert. */
    public List<Job> alertedAmong(Collection<OrphanedRun> orphans) {
        return OrphanedRun.alerted(
                orphans.stream().filter(run -> allows(run.job())).toList());
    }
}
