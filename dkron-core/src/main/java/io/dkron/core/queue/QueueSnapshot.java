package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The queue and the slots in use, as a server's copy of the store shows them. What a run waits for is derived from that, so
 * reading it costs the leader nothing. Pure.
 *
 * @param runs in no order
 * @param unsettled the executions that run, wait or are lost
 */
public record QueueSnapshot(
        Collection<QueuedRun> runs,
        Collection<Execution> unsettled,
        Collection<OrphanedRun> orphans,
        Map<String, Pool> pools,
        Function<JobName, Optional<Job>> jobs) {
    /**
     * A run in its place.
     *
     * @param position from 1
     * @param waitsFor {@code quarantine}, or the texts of {@link WaitReason}s; a pool's as {@code pool:NAME}
     */
    public record Item(int position, QueuedRun run, Job job, List<String> waitsFor) {}

    /**
     * A run group that holds slots of a pool.
     *
     * @param deleted what is left of its job, if that was deleted
     */
    public record Holder(JobName job, long group, int slots, Optional<JobDefinition> deleted) {}

    private record Ranked(QueuedRun.Rank rank, QueuedRun run, Job job) {}

    /** By pool, oldest first. */
    public Map<String, List<Holder>> holders() {
        Map<String, Set<Holder>> byPool = new HashMap<>();
        for (Execution each : unsettled) {
            each.input()
                    .ticket()
                    .pools()
                    .forEach((pool, slots) -> byPool.computeIfAbsent(pool, any -> new HashSet<>())
                            .add(new Holder(each.job(), each.group(), slots, Optional.empty())));
        }
        Set<List<Object>> groups = new HashSet<>();
        for (OrphanedRun run : orphans) {
            Execution each = run.execution();
            if (groups.add(List.of(each.job(), each.group()))) {
                run.pools()
                        .forEach((pool, slots) -> byPool.computeIfAbsent(pool, any -> new HashSet<>())
                                .add(new Holder(each.job(), each.group(), slots, Optional.of(run.job()))));
            }
        }
        Map<String, List<Holder>> sorted = new HashMap<>();
        byPool.forEach((pool, all) -> sorted.put(
                pool,
                all.stream().sorted(Comparator.comparingLong(Holder::group)).toList()));
        return sorted;
    }

    /** The slots in use, by pool. */
    public Map<String, Long> used() {
        Map<String, Long> used = new HashMap<>();
        holders()
                .forEach((pool, all) ->
                        used.put(pool, all.stream().mapToLong(Holder::slots).sum()));
        return used;
    }

    /** How many queued runs need slots of a pool, by pool. */
    public Map<String, Long> waiting() {
        return runs.stream()
                .flatMap(run -> jobOf(run).stream())
                .flatMap(job -> job.definition().get(JobFields.POOLS).keySet().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    /**
     * The runs in the order in which they get slots.
     *
     * @param chainLocked whether another chain run holds the run's root, by {@code overlap_scope}
     */
    public List<Item> items(
            Predicate<Job> suspended, Predicate<Job> quarantined, BiPredicate<PendingRun, Job> chainLocked) {
        List<Ranked> ranked = runs.stream()
                .flatMap(run -> jobOf(run).map(job -> new Ranked(run.rank(job.definition()), run, job)).stream())
                .sorted(Comparator.comparing(Ranked::rank))
                .toList();
        Explainer explainer = new Explainer(pools, used(), chainLocked);
        orphans.forEach(run -> explainer.inTurn.add(run.job().name()));
        List<Item> items = new ArrayList<>(ranked.size());
        for (Ranked each : ranked) {
            boolean paused = each.run().isHeldBy(WaitReason.SUSPENSION) && suspended.test(each.job());
            List<String> waitsFor = quarantined.test(each.job())
                    ? List.of("quarantine")
                    : paused ? List.of(WaitReason.SUSPENSION.text()) : explainer.next(each.run(), each.job());
            items.add(new Item(items.size() + 1, each.run(), each.job(), waitsFor));
        }
        return items;
    }

    /** Empty if the job was deleted, and the record is about to follow. */
    public Optional<Job> jobOf(QueuedRun run) {
        return jobs.apply(run.run().job())
                .filter(job -> job.state().uid().equals(run.run().jobUid()));
    }

    /** Says what each run lacks, given the runs before it. */
    private static final class Explainer {
        private final Map<String, Pool> pools;
        private final Map<String, Long> used;
        private final BiPredicate<PendingRun, Job> chainLocked;
        private final Set<JobName> inTurn = new HashSet<>();
        private final Set<String> closed = new HashSet<>(); // an earlier run waits at these pools
        private final Set<String> wanted = new HashSet<>(); // an earlier run may have reserved slots in these

        Explainer(Map<String, Pool> pools, Map<String, Long> used, BiPredicate<PendingRun, Job> chainLocked) {
            this.pools = pools;
            this.used = used;
            this.chainLocked = chainLocked;
        }

        List<String> next(QueuedRun run, Job job) {
            SortedMap<String, Integer> needs = job.definition().get(JobFields.POOLS);
            List<String> lacking = needs.keySet().stream()
                    .filter(pool ->
                            closed.contains(pool) || slots(pool) - used.getOrDefault(pool, 0L) < needs.get(pool))
                    .toList();
            if (run.isHeldBy(WaitReason.OVERLAP)
                    && (chainLocked.test(run.run(), job) || (job.definition().isExclusive() && !isFirst(job)))) {
                return Stream.concat(Stream.of(WaitReason.OVERLAP.text()), named(lacking).stream())
                        .toList();
            }
            if (lacking.isEmpty()) {
                List<String> reserved =
                        needs.keySet().stream().filter(wanted::contains).toList();
                WaitReason other =
                        WorkerTarget.of(job.definition()).isPresent() ? WaitReason.NO_WORKER : WaitReason.NODE_FULL;
                return reserved.isEmpty() ? List.of(other.text()) : named(reserved);
            }
            if (needs.keySet().stream().allMatch(pool -> needs.get(pool) <= slots(pool))) {
                closed.addAll(lacking);
                wanted.addAll(needs.keySet());
            }
            return named(lacking);
        }

        private boolean isFirst(Job job) {
            return inTurn.add(job.name()) && job.state().live().isEmpty();
        }

        private int slots(String pool) {
            return pools.containsKey(pool) ? pools.get(pool).slots() : 0;
        }

        private static List<String> named(List<String> pools) {
            return pools.stream()
                    .map(pool -> WaitReason.POOL.text() + ":" + pool)
                    .toList();
        }
    }
}
