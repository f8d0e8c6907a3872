package io.dkron.core.verdict;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the units of jobs: the recorded ones, and those that today's schedule proposes beside them. For one request. */
final class UnitFinder {
    /** Of a parent in one period. Beyond that, only those with records and the last one count. */
    private static final int MAX_PARENT_UNITS = 1_000;

    private record Query(List<JobName> axis, ZoneId zone, Instant from, Instant to, int limit) {}

    private final OutcomeIndex index;

    /** The jobs of a pipeline ask about the same times. */
    private final Map<Query, List<WorkUnit>> scheduled = new HashMap<>();

    /** Finding a follower's zone takes a walk to its roots, and it is needed for each of its units. */
    private final Map<JobName, ZoneId> zoneByJob = new HashMap<>();

    UnitFinder(OutcomeIndex index) {
        this.index = index;
    }

    /** Whether it is part of the job's grid. Work with other parameters, or beside the schedule, is not. */
    static boolean isListed(WorkUnit unit) {
        return unit.variant().isEmpty() && !unit.isBesideSchedule();
    }

    /**
     * In order. The ends are included, and depend on a unit's own zone if a caller has named dates.
     *
     * @param limit of the recorded ones, and of the others
     */
    List<WorkUnit> between(Job job, Function<ZoneId, Instant> from, Function<ZoneId, Instant> to, int limit) {
        JobOutcomes own = index.of(job);
        ZoneId zone = zoneOf(own);
        Instant start = from.apply(zone);
        Instant end = to.apply(zone);
        Predicate<WorkUnit> isInRange = unit ->
                !unit.at().isBefore(from.apply(unit.zone())) && !unit.at().isAfter(to.apply(unit.zone()));
        Stream<WorkUnit> recorded = own.between(earlier(start), later(end))
                .filter(records -> isListed(records.unit())
                        && (isInRange.test(records.unit())
                                || own.mappedTo(records).anyMatch(isInRange)))
                .map(JobOutcomes.UnitRecords::unit)
                .limit(limit);
        return Stream.concat(recorded, proposed(own, start, end, limit))
                .sorted(Comparator.comparing(WorkUnit::at))
                .toList();
    }

    private static Instant earlier(Instant time) {
        return time.isBefore(Instant.MIN.plus(WorkUnit.DATE_MARGIN)) ? Instant.MIN : time.minus(WorkUnit.DATE_MARGIN);
    }

    private static Instant later(Instant time) {
        return time.isAfter(Instant.MAX.minus(WorkUnit.DATE_MARGIN)) ? Instant.MAX : time.plus(WorkUnit.DATE_MARGIN);
    }

    /** Before its last edit, a schedule proposes units only for dates without records. */
    private Stream<WorkUnit> proposed(JobOutcomes own, Instant from, Instant to, int limit) {
        if (to.isBefore(from)) {
            return Stream.empty();
        }
        Instant edited =
                Objects.requireNonNullElse(index.scheduleChanges(own.axis).floor(Instant.MAX), Instant.MIN);
        List<WorkUnit> before = own.between(earlier(from), later(edited.isBefore(to) ? edited : to))
                .map(JobOutcomes.UnitRecords::unit)
                .filter(unit -> isListed(unit) && unit.at().isBefore(edited))
                .toList();
        Set<LocalDate> recorded = before.stream().map(WorkUnit::day).collect(Collectors.toSet());
        Set<ZoneId> zones = before.stream().map(WorkUnit::zone).collect(Collectors.toSet());
        // An instant that no date names would stand between those of its time, whatever date it has now.
        Predicate<WorkUnit> hasRecordedDay = unit -> recorded.contains(unit.day())
                || (!unit.isDated()
                        && zones.stream().anyMatch(zone -> recorded.contains(LocalDate.ofInstant(unit.at(), zone))));
        return scheduled
                .computeIfAbsent(
                        new Query(own.axis.names(), zoneOf(own), from, to, limit),
                        any -> own.axis
                                .instants(from)
                                .takeWhile(at -> !at.isAfter(to))
                                .limit(limit)
                                .map(at -> index.namer.ofTime(own.job, own.axis, at))
                                .toList())
                .stream()
                .filter(unit -> own.find(unit).isEmpty()
                        && own.spanning(unit, own.followsFirstJobs).isEmpty())
                .filter(unit -> unit.at().isAfter(edited) || !hasRecordedDay.test(unit));
    }

    ZoneId zoneOf(JobOutcomes own) {
        return zoneByJob.computeIfAbsent(own.job.name(), _ -> index.namer.zoneOf(own.job, own.axis));
    }

    /** The unit that a new run for this time would work for, in its recorded form. */
    WorkUnit named(Job job, Instant time, String variant) {
        JobOutcomes own = index.of(job);
        return own.spanning(WorkUnit.of(time, zoneOf(own), false).withVariant(variant), own.followsFirstJobs)
                .map(JobOutcomes.UnitRecords::unit)
                .orElseGet(() ->
                        own.recorded(index.namer.ofTime(job, own.axis, time).withVariant(variant)));
    }

    /** The same, unless this very time has a record. */
    WorkUnit at(Job job, Instant time, String variant) {
        return index.of(job)
                .at(time.truncatedTo(ChronoUnit.SECONDS))
                .map(JobOutcomes.UnitRecords::unit)
                .filter(unit -> unit.variant().equals(variant) && !unit.isBesideSchedule())
                .findFirst()
                .orElseGet(() -> named(job, time, variant));
    }

    /** The units of a job above that belong to this one of the job, in order. */
    List<WorkUnit> above(Job ancestor, Job job, WorkUnit recorded) {
        JobOutcomes theirs = index.of(ancestor);
        WorkUnit unit = index.of(job).mapper.overnightRoundOf(recorded).orElse(recorded);

        Optional<WorkUnit> same = theirs.find(unit)
                .map(JobOutcomes.UnitRecords::unit)
                .filter(own -> !index.of(job).excludes(unit, theirs, own));
        if (unit.span().isPresent() && same.flatMap(WorkUnit::span).isEmpty()) {
            // The units of a job with rounds are at the last instants of those already.
            WorkUnit aligned = theirs.axis.joinsInstants()
                    ? unit
                    : unit.withSpan(index.of(job)
                            .axis
                            .alignerOf(ancestor.name())
                            .timesOf(unit.span().get()));
            return inSpan(
                    theirs,
                    aligned,
                    index.of(job).followsFirstJobs && !index.namer.hasOwnZone(ancestor, theirs.axis.roots()));
        } else if (same.isPresent()) {
            return List.of(same.get());
        } else if (theirs.axis.names().equals(index.of(job).axis.names())) {
            return List.of(unit.isRequested() ? unit : unit.withZone(zoneOf(theirs)));
        }
        return unit.isRequested() ? List.of() : ofOtherSchedule(theirs, index.of(job), unit);
    }

    /** A day from before the job became a join has no span. It goes with the parent's work of its date, or else of today's period. */
    private List<WorkUnit> ofOtherSchedule(JobOutcomes theirs, JobOutcomes own, WorkUnit unit) {
        if (unit.isPlainDate()) {
            boolean byLocalTime = own.followsFirstJobs && !index.namer.hasOwnZone(theirs.job, theirs.axis.roots());
            List<WorkUnit> ofDate =
                    inSpan(theirs, unit.withSpan(JoinPeriod.DAY.around(unit.at(), unit.zone())), byLocalTime);
            if (ofDate.size() == 1 || (!ofDate.isEmpty() && own.axis.joinsInstants())) {
                return ofDate;
            } else if (own.axis.joinsInstants()) {
                return inSpan(
                        theirs,
                        index.namer.ofTime(own.job, own.axis, unit.at()).withVariant(unit.variant()),
                        byLocalTime);
            }
        }
        return between(theirs.job, any -> unit.at(), any -> unit.at(), 1);
    }

    private List<WorkUnit> inSpan(JobOutcomes theirs, WorkUnit unit, boolean byLocalTime) {
        JoinPeriod.Range range = unit.span().orElseThrow();
        boolean byDate = byLocalTime && unit.isDated();
        List<WorkUnit> recorded = theirs.between(
                        byDate ? earlier(range.from()) : range.from(), byDate ? later(range.until()) : range.until())
                .map(JobOutcomes.UnitRecords::unit)
                .filter(each -> !each.isBesideSchedule() && JobOutcomes.belongs(each, unit, byLocalTime))
                .toList();
        List<WorkUnit> variants = recorded.stream()
                .filter(each -> !unit.variant().isEmpty() && each.variant().equals(unit.variant()))
                .toList();
        if (!variants.isEmpty()) {
            return variants;
        }
        ZoneId zone = byDate ? zoneOf(theirs) : unit.zone();
        UnaryOperator<Instant> today = at -> WorkUnit.of(at, unit.zone(), false).localTimeIn(zone);
        Instant last = today.apply(range.until()).minusNanos(1);
        List<WorkUnit> others = proposed(theirs, today.apply(range.from()), last, MAX_PARENT_UNITS + 1)
                .toList();
        if (others.size() > MAX_PARENT_UNITS - recorded.size()) {
            others = proposed(theirs, today.apply(unit.at()), last, 1).toList();
        }
        return Stream.concat(recorded.stream().filter(UnitFinder::isListed), others.stream())
                .sorted(Comparator.comparing(WorkUnit::at))
                .toList();
    }
}
