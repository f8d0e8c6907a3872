package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds each batch against the rules of the queue and of pools (protocol P28). */
final class QueueChecker implements Checker {

    /** Without node slots, only pools and overlap can keep a run from its turn. */
    boolean checksOrder;

    /** Whether the run may be waiting for another chain run of its root. */
    Predicate<PendingRun> awaitsChain = run -> false;

    private final HistoryChecker history;
    private final Map<String, QueuedRun> queue = new HashMap<>();
    private final Map<String, Pool> pools = new HashMap<>();
    private final Map<String, Long> groupByRun = new HashMap<>(); // by job uid and cause
    private final Set<String> resumed = new HashSet<>(); // chain runs, which queue_limit spares
    private final Map<String, JobName> requested = new HashMap<>(); // by id in the queue
    private final Map<String, OrphanedRun> orphans = new HashMap<>();
    private final Set<String> forced = new HashSet<>();
    private final Map<JobName, Long> balance = new HashMap<>();

    QueueChecker(HistoryChecker history) {
        this.history = history;
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.StartQueued start) {
            forced.add(start.id());
        } else if (event instanceof Event.Run run) {
            requested.put(
                    PendingRun.id(
                            run.job(), PendingRun.causeOfRequest(run.request().id())),
                    run.job());
        }
    }

    boolean isForced(Execution execution) {
        return QueuedRun.idOf(execution).filter(forced::contains).isPresent();
    }

    /** By how much the job's due instants of the last batch exceed its scheduled starts and its misses, due to the queue. */
    long balance(JobName job) {
        return balance.getOrDefault(job, 0L);
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.written(StoredKinds.OPEN_CHAIN_RUNS).values().stream()
                .filter(chain -> chain.resumes() > 0)
                .forEach(chain -> resumed.add(chain.id()));
        balance.clear();
        orphans.putAll(commit.written(StoredKinds.ORPHANED_RUNS));
        commit.deleted(StoredKinds.ORPHANED_RUNS).forEach(orphans::remove);
        Map<String, Pool> poolsBefore = Map.copyOf(pools);
        Map<String, Execution> starts = starts(commit);
        Map<String, QueuedRun> left = new HashMap<>();
        Set<String> added = new HashSet<>();
        commit.batch().writes().forEach((key, value) -> {
            StoredKinds.POOLS
                    .nameOf(commit.keys(), key)
                    .ifPresent(name -> pools.compute(
                            name, (n, old) -> value.map(Pool::read).orElse(null)));
            StoredKinds.QUEUED_RUNS.nameOf(commit.keys(), key).ifPresent(id -> {
                if (value.isEmpty()) {
                    Optional.ofNullable(queue.remove(id))
                            .ifPresentOrElse(run -> left.put(id, run), () -> leftUnseen(id, starts));
                } else if (queue.put(id, QueuedRun.read(value.get())) == null) {
                    added.add(id);
                }
            });
        });
        added.forEach(id -> entered(queue.get(id), commit));
        left.values().forEach(run -> left(run, starts.containsKey(run.id()), commit));
        starts.forEach((id, first) -> {
            if (queue.containsKey(id)
                    && queue.get(id).run().jobUid().equals(first.key().jobUid())) {
                history.violation("P28 started, but still queued: " + queue.get(id));
            }
            if (isForced(first)) {
                history.saw(Situation.FORCED_START);
            } else if (!ObservedCommit.ranNowhere(first) && !commit.inheritsSlots(first)) {
                checkSlots(first, poolsBefore, starts.values(), commit);
                checkTurn(first, Optional.ofNullable(left.get(id)), added, poolsBefore, commit);
            }
        });
    }

    /** An execution of each group that the batch begins, by the id of its run. */
    private Map<String, Execution> starts(ObservedCommit commit) {
        Map<String, Execution> starts = new HashMap<>();
        for (Execution each : commit.put()) {
            Long known = groupByRun.putIfAbsent(
                    each.key().jobUid() + " " + each.key().cause(), each.group());
            if (known == null) {
                starts.put(PendingRun.id(each.job(), each.key().cause()), each);
            } else if (known != each.group() && each.input().ticket().queuedAt().isPresent()) {
                history.violation("P28 started twice: " + each);
            }
        }
        return starts;
    }

    private void entered(QueuedRun run, ObservedCommit commit) {

        JobName name = run.run().job();
        commit.job(name, run.run().jobUid()).ifPresent(job -> balance.merge(name, isFiring(run) ? 1L : 0L, Long::sum));
        long waiting = queue.values().stream()
                .filter(each -> each.run().jobUid().equals(run.run().jobUid()))
                .filter(each -> each.lane() != Lane.BACKFILL)
                .filter(each -> (each.lane() == Lane.RERUN) == (run.lane() == Lane.RERUN)) // each has the limit
                .filter(each -> each.lane() != Lane.RERUN
                        || !resumed.contains(each.run().input().chain()))
                .count();
        commit.steady(name, run.run().jobUid())
                .filter(job -> run.lane() != Lane.BACKFILL)
                .filter(job -> waiting
                        > job.get(JobFields.QUEUE_LIMIT)
                                + (job.get(JobFields.OVERLAP).keepsNewestOnly() && run.lane() != Lane.RERUN ? 1 : 0))
                .ifPresent(job -> history.violation("P28 beyond queue_limit: " + waiting + " runs of " + name));
    }

    private void left(QueuedRun run, boolean started, ObservedCommit commit) {
        history.saw(Situation.START_FROM_QUEUE, started);
        history.saw(Situation.DROP_FROM_QUEUE, !started);
        JobName name = run.run().job();
        if (run.run().input().backfill().isPresent()) {
            return; // its verdict is in the record of its backfill
        } else if (!started && isTakenOver(run, commit)) {
            return; // the other run does its work, so it is no miss
        }
        commit.job(name, run.run().jobUid())
                .ifPresent(job -> balance.merge(name, isFiring(run) || !started ? -1L : 0L, Long::sum));
    }

    private boolean isTakenOver(QueuedRun run, ObservedCommit commit) {
        return resumed.contains(run.run().input().chain())
                && commit.put().stream()
                        .anyMatch(other -> other.job().equals(run.run().job())
                                && other.input().unit().equals(run.run().input().unit()));
    }

    /** It entered and left within one batch. If that was a miss of a manual run, no due instant stands against it. */
    private void leftUnseen(String id, Map<String, Execution> starts) {
        if (requested.containsKey(id) && !starts.containsKey(id)) {
            balance.merge(requested.get(id), -1L, Long::sum);
        }
    }

    private static boolean isFiring(QueuedRun run) {
        return run.run().trigger() == Trigger.SCHEDULE;
    }

    /** A group that is unsettled after the batch, and is not a later forced one, held its slots when this one started. */
    private void checkSlots(
            Execution first, Map<String, Pool> poolsBefore, Collection<Execution> starts, ObservedCommit commit) {
        Map<String, Integer> taken = first.input().ticket().pools();
        commit.steady(first.job(), first.key().jobUid())
                .filter(job -> !job.get(JobFields.POOLS).equals(taken))
                .ifPresent(job -> history.violation("P28 bypassed its pools: " + first));
        for (String pool : taken.keySet()) {
            long used = Stream.concat(
                            unsettled(commit), orphans.values().stream().map(OrphanedRun::execution))
                    .filter(each -> !isForced(each)
                            || starts.stream()
                                    .noneMatch(start -> start.key()
                                            .cause()
                                            .equals(each.key().cause())))
                    .collect(Collectors.toMap(
                            each -> each.key().jobUid() + " " + each.group(),
                            each -> each.input().ticket().pools().getOrDefault(pool, 0),
                            Math::max))
                    .values()
                    .stream()
                    .mapToLong(slots -> slots)
                    .sum();
            if (used > Math.max(slots(pools, pool), slots(poolsBefore, pool))) {
                history.violation("P28 pool exceeded: " + used + " slots of " + pool + " with " + first);
            }
        }
    }

    private static Stream<Execution> unsettled(ObservedCommit commit) {
        return commit.executions().stream()
                .filter(each -> !each.state().settled()
                        && commit.job(each.job(), each.key().jobUid()).isPresent());
    }

    private static int slots(Map<String, Pool> pools, String name) {
        return pools.containsKey(name) ? pools.get(name).slots() : 0;
    }

    /** @param queued the run as it waited; empty if no earlier batch shows it */
    private void checkTurn(
            Execution first,
            Optional<QueuedRun> queued,
            Set<String> added,
            Map<String, Pool> poolsBefore,
            ObservedCommit commit) {
        Optional<JobDefinition> job = commit.steady(first.job(), first.key().jobUid());
        if (job.isEmpty() || queued.isEmpty()) {
            return;
        }
        boolean overlaps = queued.get().lane() != Lane.IGNORES_OVERLAP
                && job.get().isSet(JobFields.OVERLAP)
                && unsettled(commit).anyMatch(each -> each.job().equals(first.job()) && each.group() < first.group());
        if (overlaps) {
            history.violation("P28 overlaps an earlier run: " + first);
        }
        for (QueuedRun other : checksOrder && pools.equals(poolsBefore) ? queue.values() : List.<QueuedRun>of()) {
            commit.steady(other.run().job(), other.run().jobUid())
                    .filter(waiting -> !added.contains(other.id()) && waitsOnlyForPoolOf(waiting, job.get()))
                    .filter(waiting -> hasNode(waiting, job.get(), first) && !isHeld(other, commit))
                    .filter(waiting -> !awaitsChain.test(other.run()))
                    .filter(waiting -> other.rank(waiting).isBefore(queued.get().rank(job.get())))
                    .ifPresent(
                            waiting -> history.violation("P28 passed an earlier run: " + first + " before " + other));
        }
    }

    /** Whether the node that took the started run could take the waiting one. */
    private static boolean hasNode(JobDefinition waiting, JobDefinition started, Execution first) {
        return WorkerTarget.of(waiting).isEmpty()
                && WorkerTarget.of(started).isEmpty()
                && first.state() == ExecutionState.RUNNING
                && (waiting.tags().isEmpty()
                        || waiting.tags().containsKey("role")
                        || waiting.tags().equals(started.tags()));
    }

    private static boolean isHeld(QueuedRun run, ObservedCommit commit) {
        Job job = commit.job(run.run().job(), run.run().jobUid()).orElseThrow();
        return (run.lane() == Lane.BACKFILL || !run.run().isRequested())
                && (commit.isSuspended(job) || job.definition().disabled());
    }

    private boolean waitsOnlyForPoolOf(JobDefinition waiting, JobDefinition started) {
        SortedMap<String, Integer> needs = waiting.get(JobFields.POOLS);
        return needs.size() == 1
                && waiting.concurrency() != Concurrency.FORBID
                && started.get(JobFields.POOLS).containsKey(needs.firstKey())
                && needs.get(needs.firstKey()) <= slots(pools, needs.firstKey());
    }

    List<QueuedRun> waiting() {
        return queue.values().stream()
                .sorted(Comparator.comparing(QueuedRun::id))
                .toList();
    }

    /** The unsettled executions of deleted jobs. */
    Stream<Execution> orphans() {
        return orphans.values().stream().map(OrphanedRun::execution);
    }

    /** The deleted jobs with an alert, as readers of the store show them. */
    List<Job> alertedOrphans() {
        return OrphanedRun.alerted(orphans.values());
    }

    QueueSnapshot snapshot(Function<JobName, Optional<Job>> jobs) {
        List<Execution> unsettled = history.executions().values().stream()
                .filter(run -> !run.state().settled() && history.hasJobOf(run))
                .toList();
        return new QueueSnapshot(queue.values(), unsettled, orphans.values(), pools, jobs);
    }

    int slots(String pool) {
        return slots(pools, pool);
    }

    @Override
    public void finish() {
        orphans.values().forEach(run -> history.violation("P44 never released: " + run.execution()));
        waiting().stream()
                .filter(run -> !isDeliveryToDisabledJob(run))
                .forEach(run -> history.violation("P28 the queue does not drain: " + run));
    }

    private boolean isDeliveryToDisabledJob(QueuedRun run) {
        Job job = history.jobs().get(run.run().job().value());
        return run.run().trigger() == Trigger.HOOK
                && job != null
                && job.definition().disabledOrRetired();
    }
}
