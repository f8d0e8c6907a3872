package io.dkron.core.verdict;

import io.dkron.core.chain.InstantAxis;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Maps the work that was recorded for one parent's instant to its round or period, which would otherwise have several verdicts.
 * A job has such records from before it got a second first job, and from its time as a join of the newest runs.
 * An overnight round is mapped to a day that was recorded within it, so that the day keeps its date. For one request.
 */
final class JoinUnitMapper {
    private final UnitNamer namer;
    private final Job job;
    private final InstantAxis axis;
    private final NavigableSet<Instant> scheduleChanges;
    private final Map<String, WorkUnit> recordedSpans = new HashMap<>(); // by the name of the instant
    private final NavigableMap<Instant, WorkUnit> days = new TreeMap<>();
    private final Map<WorkUnit, Optional<WorkUnit>> presentSpans = new HashMap<>();
    private final Set<WorkUnit> unmappedPeriods = new HashSet<>();

    /** @param scheduleChanges of the first jobs; an instant does not belong to a round or period of a later schedule */
    JoinUnitMapper(UnitNamer namer, Job job, InstantAxis axis, NavigableSet<Instant> scheduleChanges) {
        this.namer = namer;
        this.job = job;
        this.axis = axis;
        this.scheduleChanges = scheduleChanges;
    }

    /** Call it with all the job's records before they are mapped. */
    void read(Collection<OutcomeRecord> records) {
        records.stream()
                .map(OutcomeRecord::unit)
                .filter(unit -> unit.isPlainDate() && unit.hasDefaults())
                .forEach(unit -> days.put(unit.at(), unit));
        if (records.stream().anyMatch(record -> record.unit().span().isPresent())) {
            NavigableMap<Instant, List<OutcomeRecord>> instants = records.stream()
                    .filter(record -> isSingleInstant(record.unit()))
                    .collect(Collectors.groupingBy(record -> record.unit().at(), TreeMap::new, Collectors.toList()));
            records.forEach(record -> record.unit().span().ifPresent(span -> addRecordedSpan(record, span, instants)));
        }
        if (axis.periodic().isPresent()) {
            findSeparateInstants(records);
        }
    }

    /** One success must not hide another instant's failure, nor turn stale by later runs of its parents in that period. */
    private void findSeparateInstants(Collection<OutcomeRecord> records) {
        Map<WorkUnit, Instant> firstRun = new HashMap<>();
        for (OutcomeRecord run : records) {
            presentSpan(run.unit())
                    .filter(period -> !run.isUnstarted()
                            && (run.end().countsAsSuccess()
                                    || !firstRun.computeIfAbsent(
                                                    period, any -> run.unit().at())
                                            .equals(run.unit().at())))
                    .ifPresent(unmappedPeriods::add);
        }
    }

    /** A record that has continued the work of earlier instants keeps them after any edit, or their failures would return. */
    private void addRecordedSpan(
            OutcomeRecord later, JoinPeriod.Range span, NavigableMap<Instant, List<OutcomeRecord>> instants) {
        Instant stored = later.stamp().at();
        List<OutcomeRecord> earlier = instants.subMap(span.from(), span.until()).values().stream()
                .flatMap(List::stream)
                .filter(record -> record.unit().variant().equals(later.unit().variant())
                        && !record.stamp().at().isAfter(stored)
                        && hasSameSchedules(record.unit().at(), stored))
                .toList();
        long withRuns = earlier.stream()
                .filter(record -> !record.isUnstarted())
                .map(record -> record.unit().at())
                .distinct()
                .count();
        if (withRuns <= 1) {
            earlier.forEach(record -> recordedSpans.put(record.unit().name(), later.unit()));
        }
    }

    /** The unit under which that work is listed. */
    WorkUnit map(WorkUnit unit) {
        if (unit.isOvernightRound() && unit.hasDefaults()) {
            JoinPeriod.Range round = unit.span().orElseThrow();
            return days.subMap(round.from(), round.until()).values().stream()
                    .findFirst()
                    .orElse(unit);
        }
        return Optional.ofNullable(recordedSpans.get(unit.name()))
                .filter(any -> isSingleInstant(unit))
                .or(() -> presentSpan(unit).filter(span -> !unmappedPeriods.contains(span)))
                .orElse(unit);
    }

    /** Today's round for a day of this job or of one above it, if that round has two dates. */
    Optional<WorkUnit> overnightRoundOf(WorkUnit day) {
        return day.isPlainDate() && axis.rounds().isPresent()
                ? byTodaysSchedules(day).filter(WorkUnit::isOvernightRound)
                : Optional.empty();
    }

    private Optional<WorkUnit> presentSpan(WorkUnit unit) {
        return isSingleInstant(unit) ? byTodaysSchedules(unit) : Optional.empty();
    }

    private Optional<WorkUnit> byTodaysSchedules(WorkUnit unit) {
        if (!axis.joinsInstants() || axis.roots().size() < 2 || !hasSameSchedules(unit.at(), Instant.MAX)) {
            return Optional.empty();
        }
        return presentSpans.computeIfAbsent(
                unit,
                any -> Optional.of(unit.at())
                        .filter(axis::isDue)
                        .map(at -> namer.ofTime(job, axis, at).withVariant(unit.variant())));
    }

    private boolean hasSameSchedules(Instant from, Instant until) {
        Instant change = scheduleChanges.ceiling(from);
        return change == null || change.isAfter(until);
    }

    /** A day is none, since it keeps its date. */
    private static boolean isSingleInstant(WorkUnit unit) {
        return unit.span().isEmpty() && !unit.isDated() && !unit.isRequested();
    }
}
