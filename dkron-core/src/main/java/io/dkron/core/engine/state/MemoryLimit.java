package io.dkron.core.engine.state;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.Footprint;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.limit.SharedLimit;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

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

    /**
     * Why there is not enough memory to create or replace these jobs; empty if there is.
     *
     * @param held which stored jobs count as the caller's
     */
    Optional<Outcome> refuse(
            Collection<JobDefinition> jobs, Map<JobName, JobEntry> stored, Predicate<JobDefinition> held) {
        Map<JobName, Long> wanted = new HashMap<>(); // if a name comes twice, the last one counts
        jobs.forEach(job -> wanted.put(job.name(), Footprint.of(job)));
        long more = 0;
        for (Map.Entry<JobName, Long> job : wanted.entrySet()) {
            JobEntry before = stored.get(job.getKey());
            more += job.getValue() - (before == null ? 0 : before.footprint());
        }
        Optional<Member> smaller = members.smallestServer().filter(server -> server.jobsHeap() < own);
        long most = smaller.map(Member::jobsHeap).orElse(own);
        LongSupplier share = () -> stored.values().stream()
                .filter(entry -> held.test(entry.definition()))
                .mapToLong(JobEntry::footprint)
                .sum();
        // Only half of the reserve: a server does not load jobs that exceed the limit by more than a quarter.
        boolean loadable = taken + more - most <= most / 8;
        if (more <= 0
                || (loadable && new SharedLimit("jobs", most, SharedLimit.Unit.BYTES).admits(taken, share, more))) {
            return Optional.empty();
        }
        return Optional.of(new Outcome.CapacityExceeded("The " + stored.size() + " stored jobs count as " + taken / MB
                + " MB of the leader's memory, and this as " + (more + MB - 1) / MB + " MB more; "
                + smaller.map(server -> "the server " + server.name()).orElse("it") + " has " + most / MB
                + " MB for jobs. Yours count as " + share.getAsLong() / MB + " MB. Delete what is not needed, or "
                + Footprint.remedy(taken + more) + "."));
    }
}
