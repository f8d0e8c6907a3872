package io.dkron.core.chain;

import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobParameter;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Timetable;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Derives the time zones and schedules of followers from the jobs above them. Pure. */
public record PipelineGraph(Function<JobName, Optional<Job>> jobs, Function<Job, Timetable> timetables) {

    /** The jobs without parents that this one follows; itself if it has none. */
    public List<Job> roots(JobName job) {
        return nearest(List.of(job), each -> !each.hasParents());
    }

    /** On each path upwards from these jobs, the first job that is wanted. */
    private List<Job> nearest(List<JobName> from, Predicate<JobDefinition> wanted) {
        return Lineage.reachable(
                        from,
                        name -> jobs.apply(name)
                                .map(Job::definition)
                                .filter(wanted.negate())
                                .map(JobDefinition::parents)
                                .orElse(List.of()))
                .stream()
                .flatMap(name -> jobs.apply(name).stream())
                .filter(job -> wanted.test(job.definition()))
                .toList();
    }

    /**
     * The graph with the schedules and zones that these roots had at that time. Empty if none is known to have had another.
     * {@link #timetables} must go by the job that it is given.
     */
    public Optional<PipelineGraph> asOf(List<Job> roots, Instant at) {
        Map<JobName, Job> former = new HashMap<>();
        for (Job root : roots) {
            root.state().formerSchedules().stream()
                    .filter(schedule -> !at.isAfter(schedule.until()))
                    .findFirst()
                    .filter(schedule -> !at.isBefore(schedule.anchor()))
                    .ifPresent(schedule -> former.put(root.name(), schedule.applyTo(root)));
        }
        if (former.isEmpty()) {
            return Optional.empty();
        }
        Map<JobName, Timetable> then = new HashMap<>();
        former.forEach((name, job) -> then.put(name, timetables.apply(job)));
        return Optional.of(new PipelineGraph(
                name -> Optional.ofNullable(former.get(name)).or(() -> jobs.apply(name)),
                job -> then.containsKey(job.name()) ? then.get(job.name()) : timetables.apply(job)));
    }

    /** The zone of the job's periods: its own, or else the one that its parents share. Empty if they share none. */
    public Optional<ZoneId> periodZone(Job job) {
        return hasZone(job.definition())
                ? Optional.of(zoneOf(job))
                : sharedZone(job.definition().parents());
    }

    /** Empty if the dates of these jobs are in different zones. */
    public Optional<ZoneId> sharedZone(List<JobName> names) {
        List<ZoneId> zones = nearest(
                        names,
                        job -> hasZone(job)
                                && (names.contains(job.name())
                                        || !job.hasParents()
                                        || job.isSet(JobFields.JOIN_PERIOD)))
                .stream()
                .map(this::zoneOf)
                .toList();
        return zones.stream()
                                .map(zone -> zone.normalized().getRules())
                                .distinct()
                                .count()
                        == 1
                ? Optional.of(zones.get(0))
                : Optional.empty();
    }

    /**
     * The zone of the job's date in a chain run of this root. Below a join by period it is that of the period, or the date
     * would depend on which parent ended last.
     */
    public ZoneId dateZone(Job job, JobName root) {
        return hasZone(job.definition())
                ? zoneOf(job)
                : nearestJoinByPeriod(job)
                        .flatMap(this::periodZone)
                        .or(() -> sharedZone(List.of(root)))
                        .orElseGet(() -> zoneOf(job));
    }

    /** The job itself, or else one above it. */
    Optional<Job> nearestJoinByPeriod(Job job) {
        return nearest(List.of(job.name()), each -> each.isSet(JobFields.JOIN_PERIOD)).stream()
                .findFirst();
    }

    /** The jobs with several parents among this one and its ancestors. */
    List<Job> joinsAbove(Job job) {
        return Lineage.reachable(
                        List.of(job.name()),
                        name -> jobs.apply(name)
                                .map(each -> each.definition().parents())
                                .orElse(List.of()))
                .stream()
                .flatMap(name -> jobs.apply(name).stream())
                .filter(each -> each.definition().parents().size() > 1)
                .toList();
    }

    /**
     * Whether a run with these parameters does the work that is wanted of the job.
     *
     * @param wanted values in place of the defaults, which the job's scheduled runs get
     */
    public boolean hasParams(Job job, Map<String, String> values, Map<String, String> wanted) {
        return differing(job, values, wanted).isEmpty();
    }

    /** Those of the values that are not the wanted ones. */
    SortedMap<String, String> differing(Job job, Map<String, String> values, Map<String, String> wanted) {
        SortedMap<String, String> differing = new TreeMap<>();
        for (JobParameter parameter : job.definition().get(JobFields.PARAMS)) {
            String given = values.get(parameter.name());
            if (given != null && !valueOf(job, parameter, wanted).orElse(given).equals(given)) {
                differing.put(parameter.name(), given);
            }
        }
        return differing;
    }

    /** Whether the run has the job's default parameters, or had those of the time when its work was accepted. */
    public boolean hasDefaults(Job job, RunInput input) {
        return input.unit().filter(WorkUnit::hasDefaults).isPresent() || hasParams(job, input.params(), Map.of());
    }

    /** The same for a chain run. That holds for all its steps, since they work on the results of its first job. */
    public boolean hasDefaults(ChainRun chain) {
        return chain.origin().trigger() == Trigger.SCHEDULE
                || chain.unit().filter(WorkUnit::hasDefaults).isPresent()
                || jobs.apply(chain.root())
                        .map(root -> hasParams(root, chain.origin().params(), Map.of()))
                        .orElse(true);
    }

    /** Whether one of the values is for a parameter without a default. {@code hasParams} accepts any, unless one is wanted. */
    public boolean lacksDefault(Job job, Map<String, String> values) {
        return job.definition().get(JobFields.PARAMS).stream()
                .anyMatch(parameter -> values.containsKey(parameter.name())
                        && valueOf(job, parameter, Map.of()).isEmpty());
    }

    private Optional<String> valueOf(Job job, JobParameter parameter, Map<String, String> wanted) {
        if (job.definition().hasParents() && !parameter.inherit()) {
            return parameter.defaultValue();
        }
        return Optional.ofNullable(wanted.get(parameter.name()))
                .or(() -> roots(job.name()).stream()
                        .flatMap(root -> root.definition().get(JobFields.PARAMS).stream())
                        .filter(its -> its.name().equals(parameter.name()))
                        .flatMap(its -> its.defaultValue().stream())
                        .findFirst())
                .or(parameter::defaultValue);
    }

    private static boolean hasZone(JobDefinition job) {
        return !job.timezone().isEmpty() || !job.hasParents();
    }

    private ZoneId zoneOf(Job job) {
        return timetables.apply(job).zone();
    }

    /** The job's period that contains the instant; empty if it has no {@link #periodZone}. */
    public Optional<JoinPeriod.Range> period(Job job, Instant at) {
        return periodZone(job)
                .map(zone -> job.definition().get(JobFields.JOIN_PERIOD).around(at, zone));
    }

    /**
     * Whether a chain run of this root for that instant stands for the whole period: its schedule has no later instant in it, or
     * only one at all.
     */
    public boolean completes(JobName root, Instant at, JoinPeriod.Range period) {
        return roots(root).stream()
                .anyMatch(job -> next(job, at).filter(period::contains).isEmpty()
                        || onlyInstant(job, period).isPresent());
    }

    /** The first of these jobs whose schedule has this very time. */
    Optional<Job> dueAt(List<Job> roots, Instant at) {
        return roots.stream()
                .filter(root -> next(root, at.minusNanos(1)).equals(Optional.of(at)))
                .findFirst();
    }

    /** Whether a fixed schedule is still going to start one of the job's roots in this period. */
    public boolean isStillDue(JobName job, JoinPeriod.Range period) {
        return roots(job).stream()
                .anyMatch(root -> !timetables.apply(root).followsRuns()
                        && root.state().next().filter(period::contains).isPresent());
    }

    /** Whether one of the job's roots has a schedule that leaves this period out, such as a weekend. */
    public boolean isIdle(JobName job, JoinPeriod.Range period) {
        return roots(job).stream()
                .anyMatch(root -> next(root, period.from().minusNanos(1))
                        .filter(first -> !period.contains(first))
                        .isPresent());
    }

    /** The scheduled instant that {@code at} stands for: a rerun of a daily job rarely gives the exact time. */
    public Instant scheduledFor(JobName job, Instant at) {
        return scheduledFor(roots(job), at);
    }

    Instant scheduledFor(List<Job> roots, Instant at) {
        return roots.stream()
                .flatMap(root -> onlyInstant(root, JoinPeriod.DAY.around(at, zoneOf(root))).stream())
                .findFirst()
                .orElse(at);
    }

    /** The scheduled instant that a run with this input, which works for {@code at}, stands for. */
    public Instant standsFor(JobName job, RunInput input, Instant at) {
        return input.rerun() ? scheduledFor(job, at) : at;
    }

    /** Whether the job's run for one instant does older work than that for another, and not the same day's or period's. */
    public boolean isOlder(JobName job, Instant at, Instant other) {
        return at.isBefore(other)
                && !scheduledFor(job, at).equals(scheduledFor(job, other))
                && jobs.apply(job)
                        .flatMap(found -> period(found, other))
                        .filter(period -> period.contains(at))
                        .isEmpty();
    }

    /** Whether the root's schedule has this instant, and no other on its day. */
    public boolean isOnlyOfDay(Job root, Instant at) {
        return onlyInstant(root, JoinPeriod.DAY.around(at, zoneOf(root))).equals(Optional.of(at));
    }

    private Optional<Instant> onlyInstant(Job root, JoinPeriod.Range period) {
        return next(root, period.from().minusNanos(1))
                .filter(period::contains)
                .filter(first -> next(root, first).filter(period::contains).isEmpty());
    }

    /** The scheduled instant before this time. Empty unless the job is, or follows, one first job with a fixed schedule. */
    public Optional<Instant> previous(JobName job, Instant at) {
        List<Job> first = jobs.apply(job)
                .filter(own -> !own.definition().hasParents())
                .map(List::of)
                .orElseGet(() -> roots(job));
        return first.size() == 1
                ? Optional.of(timetables.apply(first.get(0)))
                        .filter(own -> !own.followsRuns())
                        .flatMap(own -> own.previous(at))
                : Optional.empty();
    }

    /** The next instant of a fixed schedule, also if the job is disabled. */
    public Optional<Instant> next(Job root, Instant after) {
        Timetable timetable = timetables.apply(root);
        return timetable
                .next(after)
                .filter(at -> !timetable.followsRuns()
                        && root.definition().expiresAt().filter(at::isAfter).isEmpty());
    }
}
