package io.dkron.core.queue;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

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
     * @param obstacles never empty
     */
    public record Item(int position, QueuedRun run, Job job, List<Obstacle> obstacles) {
        /** Its form in the API. */
        public List<String> waitsFor() {
            return obstacles.stream().map(Obstacle::text).toList();
        }
    }

    /** @param pool empty for all reasons but {@link WaitReason#POOL} */
    public record Obstacle(WaitReason reason, String pool) {
        String text() {
            return pool.isEmpty() ? reason.text() : reason.text() + ":" + pool;
        }
    }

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

    /** The runs in the order in which they get slots. */
    public List<Item> items(WaitView view) {
        List<Ranked> ranked = runs.stream()
                .flatMap(run -> jobOf(run).map(job -> new Ranked(run.rank(job.definition()), run, job)).stream())
                .sorted(Comparator.comparing(Ranked::rank))
                .toList();
        QueueWalker walker = new QueueWalker(view, pools, used());
        List<Item> items = new ArrayList<>(ranked.size());
        for (Ranked each : ranked) {
            items.add(new Item(items.size() + 1, each.run(), each.job(), walker.next(each.run(), each.job())));
        }
        return items;
    }

    /** Empty if the job was deleted, and the record is about to follow. */
    public Optional<Job> jobOf(QueuedRun run) {
        return jobs.apply(run.run().job())
                .filter(job -> job.state().uid().equals(run.run().jobUid()));
    }
}
