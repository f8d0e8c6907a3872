package io.dkron.core.engine.admission;

import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Place;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Rank;
import io.dkron.core.queue.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the waiting run that can start next, without looking at the others (protocol P28). It knows one candidate of each
 * job, and writes nothing.
 *
 * <p>Candidates that need the same pools and nodes form a <em>line</em>, of which only the first can start. A line waits
 * at one thing that it lacks, and is checked again only when that changes. While it waits at a pool, no later run gets slots
 * there, so a run that needs several is not passed by small ones. Its other pools stay open, so a full pool blocks no other.
 *
 * <p>A run could still starve if its pools are never free at the same moment. So a line that comes back to something it has
 * waited at before <em>reserves</em> its slots in all its pools until it starts. Waits and reservations bind only later runs,
 * so they cannot deadlock.
 */
final class SlotScheduler {
    /** Precedes the name of a node where that of a pool is expected. */
    private static final String NODE = "node:";

    private static final Comparator<Line> BY_RANK = Comparator.comparing(line -> line.rank);

    /** The next run of a job. */
    record Candidate(Rank rank, QueuedRun run, JobEntry entry, Demand demand) {}

    /** @param nodes equal for jobs that the same nodes have room for */
    private record Demand(SortedMap<String, Integer> pools, List<?> nodes) {
        static Demand of(JobDefinition job) {
            boolean ownNodes = job.get(JobFields.PLACE) == Place.SAME
                    || WorkerTarget.of(job).isPresent();
            List<?> nodes =
                    ownNodes ? List.of(job.name()) : List.of(job.tags(), job.executor(), job.get(JobFields.WEIGHT));
            return new Demand(job.get(JobFields.POOLS), nodes);
        }
    }

    private static final class Line {
        final Demand demand;
        final TreeSet<Candidate> candidates = new TreeSet<>(Comparator.comparing(Candidate::rank));
        final List<String> waitedAt = new ArrayList<>(); // since its last start, the latest last
        Set<String> waitsAt;
        boolean reserves;
        Rank rank; // of the first candidate; changes only while the line is in no sorted set

        Line(Demand demand) {
            this.demand = demand;
            this.waitsAt = demand.pools().keySet();
        }

        int weight() {
            return candidates.first().entry().definition().get(JobFields.WEIGHT);
        }
    }

    private final PoolUsage usage;
    private final Placement placement;
    private final Map<JobName, Candidate> byJob = new HashMap<>();
    private final Map<Demand, Line> lines = new HashMap<>();
    private final Map<String, TreeSet<Line>> waiting = new HashMap<>();
    private final Map<String, TreeSet<Line>> reserving = new HashMap<>();
    private final TreeSet<Line> toCheck = new TreeSet<>(BY_RANK);
    private final Set<String> changed = new HashSet<>();
    private Runnable onRoom = () -> {};

    SlotScheduler(PoolUsage usage, Placement placement) {
        this.usage = usage;
        this.placement = placement;
    }

    /** For work that waits outside the queue: called whenever slots may have become free, or are no longer kept for a run. */
    void onRoom(Runnable listener) {
        Runnable earlier = onRoom;
        onRoom = () -> {
            earlier.run();
            listener.run();
        };
    }

    /** Sets the job's candidate. */
    void offer(JobEntry entry, Optional<QueuedRun> run) {
        Optional<Candidate> next = run.map(
                each -> new Candidate(each.rank(entry.definition()), each, entry, Demand.of(entry.definition())));
        Optional<Candidate> before = Optional.ofNullable(byJob.get(entry.name()));
        if (before.equals(next)) {
            return;
        }
        byJob.compute(entry.name(), (job, old) -> next.orElse(null));
        Optional<Line> left = before.map(old -> lines.get(old.demand()));
        left.ifPresent(line -> edit(line, () -> line.candidates.remove(before.orElseThrow())));
        next.ifPresent(candidate -> {
            Line line = lines.computeIfAbsent(candidate.demand(), Line::new);
            edit(line, () -> line.candidates.add(candidate));
        });
        left.filter(line -> line.candidates.isEmpty()).ifPresent(line -> lines.remove(line.demand));
    }

    private void edit(Line line, Runnable change) {
        if (!line.candidates.isEmpty()) {
            unlist(line);
        }
        change.run();
        if (!line.candidates.isEmpty()) {
            line.rank = line.candidates.first().rank();
            list(line);
            toCheck.add(line);
        }
    }

    private void list(Line line) {
        line.waitsAt.forEach(
                at -> waiting.computeIfAbsent(at, any -> new TreeSet<>(BY_RANK)).add(line));
        reserved(line)
                .forEach(at -> reserving
                        .computeIfAbsent(at, any -> new TreeSet<>(BY_RANK))
                        .add(line));
    }

    private void unlist(Line line) {
        toCheck.remove(line);
        line.waitsAt.forEach(at -> remove(waiting, at, line));
        reserved(line).forEach(at -> remove(reserving, at, line));
    }

    private void remove(Map<String, TreeSet<Line>> sets, String at, Line line) {
        sets.computeIfPresent(at, (key, set) -> set.remove(line) && set.isEmpty() ? null : set);
        changed.add(at);
        onRoom.run();
    }

    private static Set<String> reserved(Line line) {
        return line.reserves ? line.demand.pools().keySet() : Set.of();
    }

    /** Slots of this pool may have become free. */
    void freed(String pool) {
        if (waiting.containsKey(pool)) {
            changed.add(pool);
        }
        onRoom.run();
    }

    /** This node may have room. */
    void nodeFreed(String node) {
        freed(NODE + node);
    }

    /** A pool was resized, or the members have changed. */
    void checkAll() {
        toCheck.addAll(lines.values());
        onRoom.run();
    }

    /** What a run of the job that is not in the queue lacks to start at this rank. */
    Optional<WaitReason> shortage(JobEntry entry, Supplier<Rank> rank) {
        if (entry.definition().isSet(JobFields.POOLS)
                && !fullPools(entry, rank.get()).isEmpty()) {
            return Optional.of(WaitReason.POOL);
        }
        return placement.hasRoom(entry, reservedBefore(rank)) ? Optional.empty() : Optional.of(WaitReason.NODE_FULL);
    }

    /** The job's pools that have no room for a run at this rank. */
    List<String> fullPools(JobEntry entry, Rank rank) {
        return entry.definition().get(JobFields.POOLS).entrySet().stream()
                .filter(need -> !fits(need.getKey(), need.getValue(), rank))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** By node: the slots that are kept for earlier runs, which wait for that node. */
    ToIntFunction<String> reservedBefore(Supplier<Rank> rank) {
        return node -> {
            TreeSet<Line> there = waiting.get(NODE + node);
            if (there == null) {
                return 0;
            }
            Rank own = rank.get();
            long free = placement.freeSlots(node);
            int sum = 0;
            for (Line line : there) {
                if (sum > free || !line.rank.isBefore(own)) {
                    break;
                }
                sum += line.weight();
            }
            return sum;
        };
    }

    /** The first candidate that can start now. The caller starts it, or removes it. */
    Optional<Candidate> next() {
        while (true) {
            changed.forEach(this::wake);
            changed.clear();
            Line line = toCheck.pollFirst();
            if (line == null) {
                return Optional.empty();
            }
            if (WorkOwner.of(line.candidates.first().entry().name()).call(() -> canStart(line))) {
                line.waitedAt.clear();
                move(line, line.demand.pools().keySet(), false);
                return Optional.of(line.candidates.first());
            }
        }
    }

    /** At a pool, all wait behind the first. At a node, a light run may fit beside what is kept for earlier ones. */
    private void wake(String at) {
        long left = at.startsWith(NODE) ? placement.freeSlots(at.substring(NODE.length())) : 0;
        for (Line line : waiting.getOrDefault(at, new TreeSet<>(BY_RANK))) {
            toCheck.add(line);
            left -= line.weight();
            if (left <= 0) {
                break;
            }
        }
    }

    /** If it cannot, the line waits at what it lacks from now on. */
    private boolean canStart(Line line) {
        SortedMap<String, Integer> pools = line.demand.pools();
        JobEntry entry = line.candidates.first().entry();
        if (exceedsPool(pools)) {
            move(line, Set.of(), false); // no slot that is freed can help it, so it must hold nobody up
            return false;
        }
        Optional<String> lacking = Stream.concat(line.waitsAt.stream(), pools.keySet().stream())
                .filter(at -> pools.containsKey(at) && !fits(at, pools.get(at), line.rank))
                .findFirst();
        if (lacking.isPresent()) {
            waitAt(line, lacking.get(), Set.of(lacking.get()));
            return false;
        }
        ToIntFunction<String> reserved = reservedBefore(() -> line.rank);
        if (placement.hasRoom(entry, reserved)) {
            return true;
        }
        Stream<String> full = placement.fullNodes(entry, reserved).stream().map(node -> NODE + node);
        waitAt(line, NODE, full.collect(Collectors.toSet()));
        return false;
    }

    /** @param lack a pool, or {@link #NODE} for any nodes */
    private void waitAt(Line line, String lack, Set<String> at) {
        boolean returns = line.waitedAt.contains(lack)
                && !line.waitedAt.get(line.waitedAt.size() - 1).equals(lack);
        line.waitedAt.remove(lack);
        line.waitedAt.add(lack);
        move(line, at, line.reserves || returns);
    }

    private void move(Line line, Set<String> waitsAt, boolean reserves) {
        if (!line.waitsAt.equals(waitsAt) || line.reserves != reserves) {
            unlist(line);
            line.waitsAt = waitsAt;
            line.reserves = reserves;
            list(line);
        }
    }

    /** Whether one of these pools is smaller than what is needed of it. */
    boolean exceedsPool(Map<String, Integer> needs) {
        return needs.entrySet().stream().anyMatch(need -> need.getValue() > usage.slots(need.getKey()));
    }

    boolean fits(String pool, int need, Rank rank) {
        TreeSet<Line> there = waiting.get(pool);
        if (there != null && there.first().rank.isBefore(rank)) {
            return false;
        }
        long left = usage.free(pool);
        for (Line line : reserving.getOrDefault(pool, new TreeSet<>(BY_RANK))) {
            if (left < need || !line.rank.isBefore(rank)) {
                break;
            }
            left -= line.demand.pools().get(pool);
        }
        return left >= need;
    }
}
