package io.dkron.core.verdict;

import io.dkron.core.chain.InstantAxis;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.outcome.ScheduleChange;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** All that is recorded of one job's work, by unit. {@link OutcomeIndex} fills it. */
final class JobOutcomes {
    private static final Comparator<OutcomeRecord> NEWEST_FIRST = Comparator.comparingLong(OutcomeRecord::version)
            .thenComparing(OutcomeRecord::kind)
            .reversed();

    /** The records of one unit, and what is under way for it. */
    static final class UnitRecords {
        private final WorkUnit unit;

        /** Also those that have not ended, newest first. */
        final List<OutcomeRecord> runs = new ArrayList<>();

        final Map<OutcomeRecord.Kind, OutcomeRecord> unstarted = new EnumMap<>(OutcomeRecord.Kind.class);
        final List<PendingRun> queued = new ArrayList<>();

        /** The ids of the open chain runs in which the job's step has not ended. */
        final List<String> openSteps = new ArrayList<>();

        UnitRecords(WorkUnit unit) {
            this.unit = unit;
        }

        WorkUnit unit() {
            return unit;
        }

        /** Of the chain runs of independent parents, the one that decided counts. */
        Optional<OutcomeRecord> decision() {
            return unstarted.values().stream().findFirst();
        }

        Stream<OutcomeRecord> records() {
            return Stream.concat(runs.stream(), unstarted.values().stream());
        }
    }

    final Job job;
    final InstantAxis axis;

    /** See {@link UnitNamer#followsFirstJobs}. */
    final boolean followsFirstJobs;

    final JoinUnitMapper mapper;

    /** Oldest first. */
    final List<ScheduleChange> changes = new ArrayList<>();

    /** By the name of the unit. */
    final Map<String, List<DayRecord>> days = new HashMap<>();
    /** What was converted from the records of older versions, and is not stored so. */
    final List<OutcomeEntry> converted = new ArrayList<>();

    /** See {@link OutcomeEntry.Horizon}. */
    long horizon = Long.MIN_VALUE;

    /** The highest of the jobs above. */
    long horizonAbove = Long.MIN_VALUE;

    private final Map<String, UnitRecords> byName = new HashMap<>();
    private final NavigableMap<Instant, List<UnitRecords>> byTime = new TreeMap<>();

    /** A date has several times if it was due again after an edit. */
    private final Map<Instant, Set<UnitRecords>> byLaterTime = new HashMap<>();

    private final Map<String, UnitRecords> byChain = new HashMap<>();
    private final Map<Long, UnitRecords> byGroup = new HashMap<>();

    private final Set<ZoneId> zones = new HashSet<>(); // of the periods and rounds

    JobOutcomes(Job job, InstantAxis axis, boolean followsFirstJobs, JoinUnitMapper mapper) {
        this.mapper = mapper;
        this.followsFirstJobs = followsFirstJobs;
        this.job = job;
        this.axis = axis;
    }

    /** Lists the unit, unless the same work is listed already. */
    UnitRecords open(WorkUnit recorded) {
        WorkUnit unit = mapper.map(recorded);
        return find(unit).orElseGet(() -> {
            UnitRecords added = new UnitRecords(unit);
            byName.put(unit.name(), added);
            unit.span().ifPresent(any -> zones.add(unit.zone()));
            byTime.computeIfAbsent(unit.at(), any -> new ArrayList<>()).add(added);
            return added;
        });
    }

    /** Add the oldest first: a unit keeps the time and zone of its first record. */
    void add(OutcomeRecord record) {
        UnitRecords own = open(record.unit());
        if (record.isUnstarted()) {
            own.unstarted.put(record.kind(), record);
        } else {
            own.runs.add(record);
            own.runs.sort(NEWEST_FIRST);
            byGroup.put(record.group(), own);
        }
        if (!record.unit().at().equals(own.unit.at())) {
            byLaterTime
                    .computeIfAbsent(record.unit().at(), any -> new HashSet<>())
                    .add(own);
        }
        if (!record.chain().isEmpty()) {
            byChain.put(record.chain(), own);
        }
    }

    Optional<UnitRecords> find(WorkUnit wanted) {
        WorkUnit unit = mapper.map(wanted);
        return Optional.ofNullable(byName.get(unit.name()))
                .or(() -> at(unit.at()).filter(own -> own.unit.isSameWork(unit)).findFirst());
    }

    /**
     * The recorded period or round that a parent's unit belongs to, whatever the definitions are now.
     *
     * @param byLocalTime see {@link #belongs}
     */
    Optional<UnitRecords> spanning(WorkUnit inner, boolean byLocalTime) {
        if (zones.isEmpty()) {
            return Optional.empty();
        }
        Stream<UnitRecords> nearest = Stream.of(byTime.ceilingEntry(inner.at()), byTime.lowerEntry(inner.at()))
                .filter(Objects::nonNull)
                .flatMap(entry -> entry.getValue().stream());
        Duration margin = byLocalTime && !zones.equals(Set.of(inner.zone())) ? WorkUnit.DATE_MARGIN : Duration.ZERO;
        return Stream.concat(
                        nearest, between(inner.at().minus(margin), inner.at().plus(margin)))
                .filter(own -> belongs(inner, own.unit, byLocalTime)
                        && own.unit.variant().equals(inner.variant()))
                .findFirst();
    }

    /** Whether this overnight round of the job has only its date in common with that work of a job above, which has fewer first jobs. */
    boolean excludes(WorkUnit round, JobOutcomes above, WorkUnit work) {
        return round.isOvernightRound()
                && above.axis.roots().size() < axis.roots().size()
                && !belongs(work, round, followsFirstJobs);
    }

    /** @param byLocalTime both had the same zone, so another one is that of an edit, and the dates count */
    static boolean belongs(WorkUnit inner, WorkUnit outer, boolean byLocalTime) {
        Instant at = byLocalTime && outer.isDated() ? inner.localTimeIn(outer.zone()) : inner.at();
        return outer.span().filter(range -> range.contains(at)).isPresent();
    }

    /** The units of those records that {@link JoinUnitMapper} has moved here. A caller still knows the work by their times. */
    Stream<WorkUnit> mappedTo(UnitRecords records) {
        return records.records()
                .map(OutcomeRecord::unit)
                .filter(unit -> !mapper.map(unit).equals(unit));
    }

    /** The recorded form of the unit, or else the unit itself. */
    WorkUnit recorded(WorkUnit unit) {
        return find(unit).map(UnitRecords::unit).orElse(unit);
    }

    Optional<WorkUnit> unitOfChain(String id) {
        return Optional.ofNullable(byChain.get(id)).map(UnitRecords::unit);
    }

    Optional<WorkUnit> unitOfGroup(long group) {
        return Optional.ofNullable(byGroup.get(group)).map(UnitRecords::unit);
    }

    Stream<UnitRecords> at(Instant time) {
        return byTime.getOrDefault(time, List.of()).stream();
    }

    /** Also those that have a later record with this time. */
    Stream<UnitRecords> everAt(Instant time) {
        return Stream.concat(at(time), byLaterTime.getOrDefault(time, Set.of()).stream());
    }

    /** In order, with both ends. */
    Stream<UnitRecords> between(Instant from, Instant to) {
        return to.isBefore(from)
                ? Stream.empty()
                : byTime.subMap(from, true, to, true).values().stream().flatMap(List::stream);
    }

    Stream<UnitRecords> all() {
        return between(Instant.MIN, Instant.MAX);
    }

    /**
     * The recorded unit that a run for this time and these values does again.
     *
     * @param named what the definitions make of that run now
     */
    Optional<WorkUnit> repeatedBy(Instant time, Map<String, String> params, WorkUnit named) {
        Predicate<UnitRecords> hasValues = own -> own.runs.stream()
                .flatMap(each -> each.run().flatMap(OutcomeRecord.Run::params).stream())
                .anyMatch(params::equals);
        Predicate<UnitRecords> isLike = own -> !own.unit.isRequested()
                && !named.isRequested()
                && own.unit.variant().equals(named.variant());
        Instant second = time.truncatedTo(ChronoUnit.SECONDS);
        List<WorkUnit> exact = everAt(second)
                .filter(own -> !own.unit.isBesideSchedule() && (hasValues.test(own) || isLike.test(own)))
                .flatMap(own -> Stream.concat(Stream.of(own.unit), own.records().map(OutcomeRecord::unit))
                        .filter(unit -> unit.at().equals(second))
                        .limit(1))
                .toList();
        if (!exact.isEmpty()) {
            return exact.size() == 1 ? Optional.of(exact.get(0)) : Optional.empty();
        }
        // A calendar may exclude that day by now.
        return between(time.minus(Duration.ofDays(1)), time.plus(Duration.ofDays(1)))
                .filter(own -> !named.isDated() && !axis.isDue(time) && own.unit.isDated() && isLike.test(own))
                .map(UnitRecords::unit)
                .filter(unit -> LocalDate.ofInstant(time, unit.zone()).equals(unit.day()))
                .findFirst();
    }

    /** The first edit after a firing, which knows the schedule of that time. */
    Optional<ScheduleChange> changeAfter(Instant due) {
        return changes.stream().filter(change -> !change.at().isBefore(due)).findFirst();
    }
}
