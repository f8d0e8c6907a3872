package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The kept records of one job, by the instant that they stand for. {@link RecordIndex} fills it. */
final class JobRecords {
    private static final OfInstant NONE = new OfInstant(List.of(), List.of(), List.of());

    private final InstantMapper mapper;
    private final Instant horizon;
    private final Instant failureHorizon;
    private final Map<Instant, OfInstant> byInstant = new HashMap<>();
    private final NavigableSet<Instant> listed = new TreeSet<>();
    private final Map<String, Instant> ofChain = new HashMap<>();
    private final Map<Long, Instant> ofGroup = new HashMap<>();
    private final List<Covering> backfills = new ArrayList<>();

    /** @param chains those that began at or above the job, or that it has run in */
    record OfInstant(List<InstantRun> runs, List<ChainRun> chains, List<PendingRun> queued) {}

    /** A backfill with the first and last moment of its request. */
    record Covering(Backfill backfill, Instant from, Instant to) {}

    JobRecords(InstantMapper mapper, Instant horizon, Instant failureHorizon) {
        this.failureHorizon = failureHorizon;
        this.mapper = mapper;
        this.horizon = horizon;
    }

    InstantMapper mapper() {
        return mapper;
    }

    /** See {@link RetentionHorizon}. */
    Instant horizon() {
        return horizon;
    }

    /** See {@link RetentionHorizon#ofFailures}. */
    Instant failureHorizon() {
        return failureHorizon;
    }

    /** A run beside the schedule has an instant of its own, which is not listed. */
    Instant place(Instant worksFor, Trigger trigger, boolean wasChosen) {
        Optional<Instant> regular = mapper.instantOf(worksFor, trigger, wasChosen);
        regular.ifPresent(listed::add);
        return regular.orElse(worksFor);
    }

    void add(Instant at, ChainRun chain) {
        open(at).chains().add(chain);
        ofChain.put(chain.id(), at);
    }

    void add(Instant at, InstantRun run) {
        open(at).runs().add(run);
        ofGroup.put(run.group(), at);
    }

    void add(Instant at, PendingRun queued) {
        open(at).queued().add(queued);
    }

    void add(Covering backfill) {
        backfills.add(backfill);
    }

    private OfInstant open(Instant at) {
        return byInstant.computeIfAbsent(
                at, any -> new OfInstant(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
    }

    OfInstant find(Instant at) {
        return byInstant.getOrDefault(at, NONE);
    }

    Optional<Instant> instantOfChain(String id) {
        return Optional.ofNullable(ofChain.get(id));
    }

    Optional<Instant> instantOfGroup(long group) {
        return Optional.ofNullable(ofGroup.get(group));
    }

    /** Newest first. */
    List<Covering> backfills() {
        return backfills;
    }

    /** The instants that have records, without those of runs beside the schedule. */
    NavigableSet<Instant> recorded() {
        return Collections.unmodifiableNavigableSet(listed);
    }

    /** The scheduled instants and the {@link #recorded} ones, in order. @param limit of each of these kinds */
    SortedSet<Instant> between(Instant from, Instant to, int limit) {
        SortedSet<Instant> all = new TreeSet<>();
        if (!to.isBefore(from)) {
            all.addAll(mapper.instants(from, to, limit));
            listed.subSet(from, true, to, true).stream().limit(limit).forEach(all::add);
        }
        return all;
    }
}
