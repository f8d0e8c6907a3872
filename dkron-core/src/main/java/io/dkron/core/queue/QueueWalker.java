package io.dkron.core.queue;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.QueueSnapshot.Obstacle;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Works out the {@link WaitRule.Turn} of each queued run from the runs before it, and asks the rule about it. The leader's
 * reservations are not stored, so a run for which the rule finds nothing waits for one of those, or for a full node.
 */
final class QueueWalker {
    private final WaitView view;
    private final Map<String, Pool> pools;
    private final Map<String, Long> used;
    private final Set<JobName> inTurn = new HashSet<>(); // an earlier run of these jobs is the next one
    private final Set<String> closed = new HashSet<>(); // an earlier run waits at these pools
    private final Set<String> wanted = new HashSet<>(); // an earlier run may have reserved slots in these

    QueueWalker(WaitView view, Map<String, Pool> pools, Map<String, Long> used) {
        this.view = view;
        this.pools = pools;
        this.used = used;
    }

    /** Call it for the runs in their order. */
    List<Obstacle> next(QueuedRun run, Job job) {
        SortedMap<String, Integer> needs = job.definition().get(JobFields.POOLS);
        List<String> lacking = needs.keySet().stream()
                .filter(pool -> closed.contains(pool) || slots(pool) - used.getOrDefault(pool, 0L) < needs.get(pool))
                .toList();
        Set<WaitReason> reasons = WaitRule.ofQueued(
                view,
                job,
                run,
                new WaitRule.Turn(
                        inTurn.contains(job.name()), lacking.stream().findAny().map(any -> WaitReason.POOL)));
        if (reasons.stream().anyMatch(WaitReason::stopsJob)) {
            return List.of(new Obstacle(Collections.min(reasons), ""));
        }
        if (run.isHeldBy(WaitReason.OVERLAP) && !reasons.contains(WaitReason.OVERLAP)) {
            inTurn.add(job.name());
        }
        if (reasons.isEmpty()) {
            return guess(job);
        }
        if (reasons.equals(Set.of(WaitReason.POOL))
                && needs.keySet().stream().allMatch(pool -> needs.get(pool) <= slots(pool))) {
            closed.addAll(lacking);
            wanted.addAll(needs.keySet());
        }
        return reasons.stream()
                .flatMap(reason -> reason == WaitReason.POOL ? atPools(lacking) : Stream.of(new Obstacle(reason, "")))
                .toList();
    }

    private List<Obstacle> guess(Job job) {
        List<String> reserved = job.definition().get(JobFields.POOLS).keySet().stream()
                .filter(wanted::contains)
                .toList();
        WaitReason other = WorkerTarget.of(job.definition()).isPresent() ? WaitReason.NO_WORKER : WaitReason.NODE_FULL;
        return reserved.isEmpty()
                ? List.of(new Obstacle(other, ""))
                : atPools(reserved).toList();
    }

    private int slots(String pool) {
        return pools.containsKey(pool) ? pools.get(pool).slots() : 0;
    }

    private static Stream<Obstacle> atPools(List<String> pools) {
        return pools.stream().map(pool -> new Obstacle(WaitReason.POOL, pool));
    }
}
