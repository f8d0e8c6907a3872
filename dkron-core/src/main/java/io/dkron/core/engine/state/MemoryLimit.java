package io.dkron.core.engine.state;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the memory that all jobs take together ({@link Footprint}), and refuses more than the smallest server has,
 * since each must be able to take over. It never refuses what is stored already, nor a change that frees memory.
 */
public final class MemoryLimit {
    private static final int MB = 1 << 20;

    private final long own;
    private final Members members;
    private long taken;

    /** @param own bytes that this server has for jobs */
    public MemoryLimit(long own, Members members) {
        this.own = own;
        this.members = members;
    }

    /** The jobs take so many bytes more, or fewer. */
    void changed(long by) {
        taken += by;
    }

    /** Why there is not enough memory to create or replace these jobs; empty if there is. */
    Optional<Outcome> refuse(Collection<JobDefinition> jobs, Map<JobName, JobEntry> stored) {
        Map<JobName, Long> wanted = new HashMap<>(); // if a name comes twice, the last one counts
        jobs.forEach(job -> wanted.put(job.name(), Footprint.of(job)));
        long more = 0;
        for (Map.Entry<JobName, Long> job : wanted.entrySet()) {
            JobEntry before = stored.get(job.getKey());
            more += job.getValue() - (before == null ? 0 : before.footprint());
        }
        Optional<Member> smaller = members.smallestServer().filter(server -> server.jobsHeap() < own);
        long most = smaller.map(Member::jobsHeap).orElse(own);
        if (more <= 0 || taken + more <= most) {
            return Optional.empty();
        }
        return Optional.of(new Outcome.CapacityExceeded("The " + stored.size() + " stored jobs count as " + taken / MB
                + " MB of the leader's memory, and this as " + (more + MB - 1) / MB + " MB more; "
                + smaller.map(server -> "the server " + server.name()).orElse("it") + " has " + most / MB
                + " MB for jobs. Delete what is not needed, or " + Footprint.remedy(taken + more) + "."));
    }
}
