package io.dkron.core.access;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.WorkerTarget;
import java.util.List;
import java.util.Objects;

/**
 * Who asks.
 *
 * @param name of the account; empty where access is not controlled
 */
public record Caller(String name, List<Grant> grants) {
    /** The node itself, with all rights. Code that uses it on behalf of a client must check that client first. */
    public static final Caller SYSTEM = new Caller("", List.of(new Grant(Role.ADMIN, "")));

    /** Every client while access control is off, with all rights. */
    public static final Caller ANONYMOUS = new Caller("", List.of(new Grant(Role.ADMIN, "")));

    /** Somebody who may do nothing. */
    public static final Caller NOBODY = new Caller("", List.of());

    public Caller {
        Objects.requireNonNull(name, "name");
        grants = List.copyOf(grants);
    }

    /** Whether some jobs, or what concerns no job, allow what needs this role. */
    public boolean may(Role needed) {
        return grants.stream().anyMatch(grant -> grant.role().covers(needed));
    }

    /** Whether this caller may do that with every job. */
    public boolean mayAlways(Role needed) {
        return grants.stream()
                .anyMatch(grant -> grant.unlimited() && grant.role().covers(needed));
    }

    /** Whether this caller may do that with this job. */
    public boolean may(Role needed, JobDefinition job) {
        return grants.stream().anyMatch(grant -> grant.allows(needed, job));
    }

    /** Whether this caller may act as a worker of the application. */
    public boolean mayWork(String app) {
        return grants.stream()
                .anyMatch(grant ->
                        grant.role().covers(Role.WORK) && (grant.unlimited() || Glob.matches(grant.scope(), app)));
    }

    /** An application may schedule, read and cancel the tasks of its own methods. */
    public boolean worksOn(JobDefinition job) {
        return WorkerTarget.declaring(job)
                .filter(target -> mayWork(target.app()))
                .isPresent();
    }

    /** The grants with which this caller may save the job: they cover it, and it has the tags that they require. */
    public List<Grant> grantsToSave(JobDefinition job) {
        return grants.stream()
                .filter(grant -> grant.allows(Role.EDIT, job)
                        && (job.isHead() || grant.nodes().allows(job)))
                .toList();
    }

    /** Whether one of the grants is limited to nodes. */
    public boolean hasNodeLimit() {
        return grants.stream().anyMatch(grant -> !grant.nodes().isNone());
    }
}
