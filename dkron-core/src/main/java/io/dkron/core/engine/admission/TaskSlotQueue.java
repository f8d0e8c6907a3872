package io.dkron.core.engine.admission;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.QueuedRun.Rank;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Shares the slots of pools, nodes and workers among the jobs whose next task waits for some, by priority and then by age
 * (protocol P47). Nothing of this is stored.
 *
 * <p>A job reserves what it lacks, so later ones cannot take it piece by piece. As in the {@link SlotScheduler}, it reserves
 * all that it needs once it lacks something for the second time. Reservations bind only later jobs, so they cannot deadlock.
 */
final class TaskSlotQueue {
    /** Stands for nodes or workers where the name of a pool is expected. */
    private static final String RUNNERS = ":";

    /** The slots that earlier jobs have reserved. */
    private static final class Reserved {
        final Map<String, Integer> pools = new HashMap<>();
        final Map<String, Integer> nodes = new HashMap<>();
        final List<WorkerTarget> workers = new ArrayList<>();
    }

    private static final class Waiter {
        final JobEntry entry;
        final Rank rank;
        final Runnable wake;
        final Set<String> lacked = new HashSet<>();
        Optional<String> lacks = Optional.empty();
        boolean reservesAll;

        Waiter(JobEntry entry, Rank rank, Runnable wake) {
            this.entry = entry;
            this.rank = rank;
            this.wake = wake;
        }

        /** While it lacks nothing, it is about to start, so all that it needs is kept. */
        boolean reserves(String resource) {
            return reservesAll || lacks.map(resource::equals).orElse(true);
        }
    }

    private final QueueIndex index;
    private final Placement placement;
    private final Map<String, Waiter> byJob = new HashMap<>(); // by uid
    private final TreeSet<Waiter> waiters = new TreeSet<>(Comparator.comparing(waiter -> waiter.rank));
    private boolean changed;

    TaskSlotQueue(QueueIndex index, Placement placement) {
        this.index = index;
        this.placement = placement;
    }

    /** Slots may have become free. */
    void changed() {
        changed = !waiters.isEmpty();
    }

    /**
     * Gives the job its place, which it keeps until it asks with another rank or {@link #leave leaves}.
     *
     * @param amongRuns its rank among the queued runs, which go first
     * @param wake called when it is worth asking again
     * @return the slots of each node that are kept for others; empty if the task must wait
     */
    Optional<ToIntFunction<String>> request(JobEntry entry, Rank rank, Rank amongRuns, Runnable wake) {
        Waiter own = byJob.get(entry.state().uid());
        if (own == null || !own.rank.equals(rank)) {
            leave(entry.state().uid());
            own = new Waiter(entry, rank, wake);
            byJob.put(entry.state().uid(), own);
            waiters.add(own);
        }
        Reserved reserved = new Reserved();
        waiters.headSet(own).forEach(earlier -> reserve(earlier, reserved));
        if (!check(own, amongRuns, reserved)) {
            return Optional.empty();
        }
        own.lacked.clear();
        own.reservesAll = false;
        return Optional.of(onNodes(amongRuns, reserved));
    }

    void leave(String jobUid) {
        Optional.ofNullable(byJob.remove(jobUid)).ifPresent(waiter -> {
            waiters.remove(waiter);
            changed();
        });
    }

    /** Wakes the jobs that have their slots since the last call. */
    void wakeReady(Function<JobEntry, Rank> amongRuns) {
        if (!changed) {
            return;
        }
        index.refresh();
        Reserved reserved = new Reserved();
        for (Waiter waiter : waiters) {
            WorkOwner.of(waiter.entry.name()).run(() -> {
                if (waiter.lacks.isPresent() && check(waiter, amongRuns.apply(waiter.entry), reserved)) {
                    waiter.wake.run();
                }
                reserve(waiter, reserved);
            });
        }
        changed = false;
    }

    /** Notes what the job lacks, and returns whether that is nothing. */
    private boolean check(Waiter waiter, Rank amongRuns, Reserved reserved) {
        JobEntry entry = waiter.entry;
        Optional<String> lacks = entry.definition().get(JobFields.POOLS).entrySet().stream()
                .filter(need -> !index.scheduler.fits(
                        need.getKey(), need.getValue() + reserved.pools.getOrDefault(need.getKey(), 0), amongRuns))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> Optional.of(RUNNERS)
                        .filter(any ->
                                !placement.hasRoomForTask(entry, onNodes(amongRuns, reserved), reserved.workers)));
        if (lacks.isPresent() && !lacks.equals(waiter.lacks)) {
            waiter.reservesAll |= !waiter.lacked.add(lacks.get());
            changed(); // later jobs may have waited for what it had reserved
        }
        waiter.lacks = lacks;
        return lacks.isEmpty();
    }

    private ToIntFunction<String> onNodes(Rank amongRuns, Reserved reserved) {
        ToIntFunction<String> forRuns = index.scheduler.reservedBefore(() -> amongRuns);
        return node -> forRuns.applyAsInt(node) + reserved.nodes.getOrDefault(node, 0);
    }

    private void reserve(Waiter waiter, Reserved reserved) {
        JobEntry entry = waiter.entry;
        if (index.scheduler.exceedsPool(entry.definition().get(JobFields.POOLS))) {
            return; // no slot that is freed can help it, so it must hold nobody up
        }
        entry.definition().get(JobFields.POOLS).forEach((pool, need) -> {
            if (waiter.reserves(pool)) {
                reserved.pools.merge(pool, need, Integer::sum);
            }
        });
        if (waiter.reserves(RUNNERS)) {
            int weight = entry.definition().get(JobFields.WEIGHT);
            WorkerTarget.of(entry.definition())
                    .ifPresentOrElse(
                            reserved.workers::add,
                            () -> placement
                                    .nodesToReserve(entry, node -> reserved.nodes.getOrDefault(node, 0))
                                    .forEach(node -> reserved.nodes.merge(node, weight, Integer::sum)));
        }
    }
}
