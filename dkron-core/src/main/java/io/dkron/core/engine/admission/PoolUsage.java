package io.dkron.core.engine.admission;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.Pool;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * How many slots of each pool are in use. Nothing is taken or given back: the slots of a job are counted anew from the
 * tickets of its unsettled groups, so the count can neither leak nor fall below zero.
 */
final class PoolUsage {
    private final Map<String, Pool> pools;
    private final Map<JobName, Map<String, Long>> byJob = new HashMap<>();
    private final Map<String, Long> used = new HashMap<>();

    /** @param pools a view of all pools */
    PoolUsage(Map<String, Pool> pools) {
        this.pools = pools;
    }

    /** A pool whose record is damaged has no slots. */
    int slots(String pool) {
        Pool found = pools.get(pool);
        return found == null ? 0 : found.slots();
    }

    /** Below zero after the pool shrank, or after a forced start. */
    long free(String pool) {
        return slots(pool) - used.getOrDefault(pool, 0L);
    }

    boolean holdsAny(JobName job) {
        return byJob.containsKey(job);
    }

    /** Counts the slots of these executions' groups in place of those that the job had, and returns the pools that it had. */
    Set<String> recount(JobName job, Collection<Execution> holding) {
        Map<String, Long> now = new HashMap<>();
        Set<Long> groups = new HashSet<>();
        for (Execution each : holding) {
            if (groups.add(each.group())) {
                each.input().ticket().pools().forEach((pool, slots) -> now.merge(pool, (long) slots, Long::sum));
            }
        }
        Map<String, Long> before =
                Objects.requireNonNullElse(now.isEmpty() ? byJob.remove(job) : byJob.put(job, now), Map.of());
        before.forEach((pool, slots) -> add(pool, -slots));
        now.forEach(this::add);
        return before.keySet();
    }

    private void add(String pool, long slots) {
        used.merge(pool, slots, (a, b) -> a + b == 0 ? null : a + b);
    }
}
