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

/** Holds what readers derive from the store against what the leader has in memory (protocol P38). */
record WaitReasonChecker(SimulatedCluster cluster) {
    private static final Set<WaitReason> SLOTS = Set.of(WaitReason.POOL, WaitReason.NODE_FULL);

    /** Call it when the store holds all that the engine has decided. */
    void check(LeaderEngine engine, List<Member> members, Instant now) {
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
            Set<WaitReason> read = item.obstacles().stream()
                    .map(QueueSnapshot.Obstacle::reason)
                    .collect(Collectors.toSet());
            history.saw(Situation.WAIT_REASON_COMPARED);
            boolean agree = own.containsAll(read) && read.contains(Collections.min(own));
            if (!agree && !isReservation(queue, item.job(), read, own)) {
                history.violation("P38 readers say " + read + ", but the engine " + own + ": "
                        + item.run() + " among "
                        + history.queue.waiting().stream()
                                .filter(other ->
                                        other.run().job().equals(item.job().name()))
                                .map(other -> other.id() + " " + other.lane() + " " + other.position() + " "
                                        + byEngine.get(other.id()))
                                .toList());
            }
        }
    }

    /** Only the leader knows for which earlier runs it keeps the free slots of a pool. */
    private static boolean isReservation(QueueSnapshot queue, Job job, Set<WaitReason> read, Set<WaitReason> own) {
        return SLOTS.containsAll(read)
                && SLOTS.containsAll(own)
                && job.definition().isSet(JobFields.POOLS)
                && job.definition().get(JobFields.POOLS).entrySet().stream()
                        .allMatch(need -> queue.pools().containsKey(need.getKey())
                                && queue.used().getOrDefault(need.getKey(), 0L) + need.getValue()
                                        <= queue.pools().get(need.getKey()).slots());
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
                job -> members.stream().collect(Collectors.toMap(Member::name, member -> filter.check(member, job))),
                Set.of(),
                uid -> {
                    throw new AssertionError("no wait depends on backfills");
                },
                () -> true);
    }
}
