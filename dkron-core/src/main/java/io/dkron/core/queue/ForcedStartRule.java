package io.dkron.core.queue;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Grant;
import io.dkron.core.access.Role;
import io.dkron.core.job.JobDefinition;
import java.util.Collection;
import java.util.List;

/** Who may start a queued run beyond the limits that it waits for: other teams' jobs rely on those too. */
public final class ForcedStartRule {
    private ForcedStartRule() {}

    /**
     * A pool may be exceeded by who may edit all jobs that can use it, and the slots of nodes also by an editor who was
     * given those nodes.
     */
    public static boolean allows(Caller caller, JobDefinition job, Collection<Pool> fullPools, boolean nodesFull) {
        boolean ownNodes = caller.grantsToSave(job).stream()
                .anyMatch(grant -> !grant.nodes().required().isNone());
        return caller.mayAlways(Role.EDIT)
                || (caller.may(Role.EDIT, job)
                        && (!nodesFull || ownNodes)
                        && fullPools.stream().allMatch(pool -> editsAllJobsOf(pool, caller)));
    }

    private static boolean editsAllJobsOf(Pool pool, Caller caller) {
        List<String> scopes = pool.jobs().isEmpty() ? List.of("*") : pool.jobs();
        return scopes.stream()
                .map(scope -> new Grant(Role.EDIT, scope))
                .allMatch(needed -> caller.grants().stream()
                        .anyMatch(grant -> grant.role().covers(Role.EDIT) && needed.liesWithin(grant.scope())));
    }
}
