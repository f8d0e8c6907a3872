package io.dkron.core.engine.admission;

import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.Job;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import io.dkron.core.queue.WaitView;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The waiting runs of one job: in each lane, oldest first. */
final class JobQueue {
    private final JobEntry entry;
    private final Map<Lane, Map<String, QueuedRun>> lanes = new EnumMap<>(Lane.class);
    private final Map<String, QueuedRun> awaitingNode = new LinkedHashMap<>();
    private Optional<Instant> absentSince = Optional.empty();

    JobQueue(JobEntry entry) {
        this.entry = entry;
    }

    JobEntry entry() {
        return entry;
    }

    /** Appends the run, or replaces the one with its id. */
    void put(QueuedRun run) {
        lanes.computeIfAbsent(run.lane(), lane -> new LinkedHashMap<>(2)).put(run.id(), run);
        if (run.awaitsNode()) {
            awaitingNode.put(run.id(), run);
        }
    }

    void remove(QueuedRun run) {
        awaitingNode.remove(run.id());
        if (awaitingNode.isEmpty()) {
            absentSince = Optional.empty(); // nothing notes their return from now on
        }
        lanes.computeIfPresent(run.lane(), (lane, runs) -> {
            runs.remove(run.id());
            return runs.isEmpty() ? null : runs;
        });
    }

    boolean isEmpty() {
        return lanes.isEmpty();
    }

    int size(Lane lane) {
        return lanes.getOrDefault(lane, Map.of()).size();
    }

    Optional<QueuedRun> first(Lane lane) {
        Map<String, QueuedRun> runs = lanes.get(lane);
        return runs == null
                ? Optional.empty()
                : Optional.of(runs.values().iterator().next());
    }

    List<QueuedRun> all() {
        return lanes.values().stream().flatMap(runs -> runs.values().stream()).toList();
    }

    /** The run that starts next once there are slots; empty while all wait for the job itself. */
    Optional<QueuedRun> candidate(WaitView view, ChainLocks locks) {
        Optional<QueuedRun> manual = first(Lane.IGNORES_OVERLAP);
        Optional<QueuedRun> inTurn = nextInTurn(view, locks);
        return manual.isPresent() ? older(manual, inTurn.filter(run -> run.lane() != Lane.BACKFILL)) : inTurn;
    }

    /** The next one of the runs that wait for the job's other runs. */
    Optional<QueuedRun> nextInTurn(WaitView view, ChainLocks locks) {
        Job job = entry.job();
        if (WaitRule.isBusy(view, job)
                || locks.holders(entry.name()).anyMatch(chain -> !chain.active().contains(entry.name()))) {
            return Optional.empty(); // spares the search
        }
        boolean suspended = view.jobs().isSuspended(job);
        Predicate<QueuedRun> free = run -> !(suspended && run.isHeldBy(WaitReason.SUSPENSION))
                && !run.awaitsEnabling(job.definition())
                && run.awaitedInstant(job.definition()).isEmpty()
                && !WaitRule.overlaps(view, job, run.run());
        return older(first(Lane.IN_TURN, free), first(Lane.RERUN, free)).or(() -> first(Lane.BACKFILL, free));
    }

    private Optional<QueuedRun> first(Lane lane, Predicate<QueuedRun> wanted) {
        return lanes.getOrDefault(lane, Map.of()).values().stream()
                .filter(wanted)
                .findFirst();
    }

    /** The run whose {@code queue_timeout} ends first. */
    Optional<QueuedRun> firstToExpire() {
        return Stream.of(Lane.IGNORES_OVERLAP, Lane.IN_TURN, Lane.RERUN)
                .flatMap(lane -> first(lane).stream())
                .min(Comparator.comparing(QueuedRun::waitingSince));
    }

    /** The oldest run that waits only for the job's grace if its nodes are absent. */
    Optional<QueuedRun> firstAwaitingNode() {
        return awaitingNode.isEmpty()
                ? Optional.empty()
                : Optional.of(awaitingNode.values().iterator().next());
    }

    /** Notes whether the job's nodes or workers are absent. Each absence, and each leader, gives the runs a new grace. */
    void setAbsent(boolean absent, Instant now) {
        absentSince = absent ? Optional.of(absentSince.orElse(now)) : Optional.empty();
    }

    /** From when the run has waited for them; empty while they are there. */
    Optional<Instant> graceStart(QueuedRun run) {
        return absentSince.map(since -> since.isAfter(run.waitingSince()) ? since : run.waitingSince());
    }

    private static Optional<QueuedRun> older(Optional<QueuedRun> a, Optional<QueuedRun> b) {
        return a.isEmpty() || (b.isPresent() && b.get().position() < a.get().position()) ? b : a;
    }
}
