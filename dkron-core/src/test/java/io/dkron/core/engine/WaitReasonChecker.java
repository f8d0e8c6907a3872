package io.dkron.core.engine;

import io.dkron.core.access.Caller;
import io.dkron.core.cluster.Member;
import io.dkron.core.engine.leader.LeaderEngine;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.situation.JobFacts;
import io.dkron.core.situation.StoredWaitView;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds what readers derive from the store against what the leader has in memory (protocol P38). */
record WaitReasonChecker(SimulatedCluster cluster) {
    private static final Set<WaitReason> SLOTS = Set.of(WaitReason.POOL, WaitReason.NODE_FULL);

    /**
     * Call it when the store holds all that the engine has decided. A reader without the store only guesses whether a chain
     * run holds its root, so an outage is lifted for the comparison.
     */
    void check(LeaderEngine engine, List<Member> members, Instant now) {
        boolean wasUp = cluster.store.health().up();
        cluster.store.up(true);
        try {
            compare(engine, members, now);
        } finally {
            cluster.store.up(wasUp);
        }
    }

    private void compare(LeaderEngine engine, List<Member> members, Instant now) {
        HistoryChecker history = cluster.history;
        if (history.queue.waiting().isEmpty()) {
            return;
        }
        QueueSnapshot queue = history.queue.snapshot(this::find);
        ChainRunRepository chains = new ChainRunRepository(cluster.store, cluster.layout.keys());
        Map<String, Set<WaitReason>> byEngine = engine.waitReasons();
        for (QueueSnapshot.Item item : queue.items(new StoredWaitView(facts(members, now), queue, chains))) {
            Set<WaitReason> own = byEngine.getOrDefault(item.run().id(), Set.of());
            // Without a reason, it starts in the next batch.
            if (own.isEmpty()
                    || WorkerTarget.of(item.job().definition()).isPresent()
                    || history.isUnread(item.job().name())) {
                continue;
            }
            Set<WaitReason> ignored = poolsHaveRoom(queue, item.job()) ? SLOTS : Set.of();
            Set<WaitReason> read = without(ignored, item.obstacles().stream().map(QueueSnapshot.Obstacle::reason));
            Set<WaitReason> decided = without(ignored, own.stream());
            history.saw(Situation.WAIT_REASON_COMPARED);
            // Readers may stop at the first reason.
            if (!decided.containsAll(read) || !(decided.isEmpty() || read.contains(Collections.min(decided)))) {
                history.violation("P38 readers say " + item.waitsFor() + ", but the engine " + own + ": " + item.run());
            }
        }
    }

    private static Set<WaitReason> without(Set<WaitReason> ignored, Stream<WaitReason> reasons) {
        return reasons.filter(reason -> !ignored.contains(reason)).collect(Collectors.toSet());
    }

    /** Only the leader knows whether it keeps these free slots for an earlier run. */
    private static boolean poolsHaveRoom(QueueSnapshot queue, Job job) {
        Map<String, Integer> needs = job.definition().get(JobFields.POOLS);
        if (needs.isEmpty()) {
            return false;
        }
        Map<String, Long> used = queue.used();
        return needs.keySet().stream()
                .allMatch(pool -> queue.pools().containsKey(pool)
                        && used.getOrDefault(pool, 0L) + needs.get(pool)
                                <= queue.pools().get(pool).slots());
    }

    private Optional<Job> find(JobName name) {
        return Optional.ofNullable(cluster.history.jobs().get(name.value()));
    }

    private JobFacts facts(List<Member> members, Instant now) {
        RecordSet maintenance = cluster.history.maintenance();
        NodeFilter filter = new NodeFilter("", maintenance.of(StoredKinds.CORDONS));
        return new JobFacts(
                now,
                Caller.SYSTEM,
                this::find,
                name -> List.of(),
                maintenance.of(StoredKinds.SUSPENSIONS).values(),
                Map.of(),
                Map.of(),
                job -> members.stream().collect(Collectors.toMap(Member::name, filter.among(members, job))),
                Set.of(),
                uid -> {
                    throw new AssertionError("no wait depends on backfills");
                },
                () -> true);
    }
}
