package io.dkron.core.chain;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives work its {@link WorkUnit}, by the definitions as they are now. So call it only for work that has none yet. Pure.
 *
 * @param observedOpener the root with which 1.0.0 has begun a job's rounds
 */
public record UnitNamer(PipelineGraph graph, Function<Job, Optional<JobName>> observedOpener) {
    private static final int DIGEST_BYTES = 6;

    /**
     * How a run came about.
     *
     * @param chosen a caller named the time, by {@code at} or in a backfill
     * @param request tells it from other requests of the same second
     */
    public record Cause(Instant worksFor, Trigger trigger, boolean chosen, Map<String, String> params, String request) {
        public static Cause of(PendingRun run) {
            RunInput input = run.input();
            return new Cause(run.worksFor(), run.trigger(), !input.runClass().isFresh(), input.params(), run.cause());
        }

        /** Of a run that an older leader accepted. */
        public static Cause of(Execution run) {
            RunInput input = run.input();
            String request = input.chain().isEmpty() ? run.key().cause() : input.chain();
            return new Cause(run.worksFor(), run.trigger(), !input.runClass().isFresh(), input.params(), request);
        }

        /** Of a chain run that an older leader accepted. */
        public static Cause of(ChainRun run) {
            return new Cause(
                    run.at(),
                    run.origin().trigger(),
                    run.isForChosenInstant(),
                    run.origin().params(),
                    run.id());
        }
    }

    public InstantAxis axisOf(Job job) {
        return InstantAxis.of(graph, job, observedOpener);
    }

    /**
     * The namer by which the job joined this work of a job above it in a period or round, if a schedule or zone has been edited
     * since. Today's would pair other runs, or give them another date. The period in which the edit was made ends by the new one.
     */
    public Optional<UnitNamer> beforeEdit(Job job, List<Job> roots, Job above, WorkUnit unit) {
        if (unit.isRequested()) {
            return Optional.empty();
        }
        boolean hasOwnZone = hasOwnZone(above, roots);
        return graph.asOf(roots, unit.at())
                .filter(then -> then.roots(above.name()).stream()
                        .anyMatch(root -> then.next(root, unit.at().minusNanos(1))
                                        .equals(Optional.of(unit.at()))
                                && (hasOwnZone
                                        || unit.hasZone(
                                                then.timetables().apply(root).zone()))))
                .map(then -> new UnitNamer(then, observedOpener))
                .filter(then -> {
                    InstantAxis axis = then.axisOf(job);
                    return axis.rounds().isPresent()
                            || axis.periodic()
                                    .flatMap(join -> then.graph().period(join, unit.at()))
                                    .flatMap(period ->
                                            graph.asOf(roots, period.until().minusSeconds(1)))
                                    .isPresent();
                });
    }

    /** The unit of a run that follows no other. */
    public WorkUnit ofRun(Job job, Cause cause) {
        Instant at = cause.worksFor();
        if (cause.trigger() == Trigger.SCHEDULE && !job.definition().hasParents()) {
            return WorkUnit.of(at, graph.timetables().apply(job).zone(), graph.isOnlyOfDay(job, at));
        }
        InstantAxis axis = axisOf(job);
        boolean scheduled = axis.isScheduled();
        String variant = variantOf(job, cause.params());
        if (axis.periodic().isPresent() || (scheduled && axis.standsForInstant(at, cause.trigger(), cause.chosen()))) {
            return ofTime(job, axis, at).withVariant(scheduled ? variant : "");
        }
        WorkUnit unit = WorkUnit.of(at, zoneOf(job, axis), false);
        if (scheduled) {
            return unit.besideSchedule(digest(cause.request())).withVariant(variant);
        } else if (!cause.chosen()) {
            return unit.ofRequest(digest(cause.request()));
        }
        // Without a default to go by, each value is work of its own.
        return graph.lacksDefault(job, cause.params())
                ? unit.ofRequest(digest(new TreeMap<>(cause.params())))
                : unit.withVariant(variant);
    }

    /** The unit that a run with the default parameters stands for, if a caller names this time. */
    public WorkUnit ofTime(Job job, InstantAxis axis, Instant time) {
        ZoneId zone = zoneOf(job, axis);
        if (axis.periodic().isPresent()) {
            Job join = axis.periodic().get();
            return ofPeriod(axis, time, graph.periodZone(join).orElseThrow()).withZone(zone);
        }
        Instant at = axis.instantOf(time);
        if (axis.rounds().isPresent()) {
            boolean daily = axis.rounds().get().rule().isDailyOrRarer();
            WorkUnit unit = WorkUnit.of(at, zone, daily && axis.isDue(at));
            JoinPeriod.Range round = axis.roundOf(at);
            JoinPeriod.Range day = JoinPeriod.DAY.around(at, zone);
            // A round within one day takes all of it, so that it keeps its parents when their times are edited.
            return unit.withSpan(unit.isDated() && day.contains(round.from()) ? day : round);
        }
        // Several first jobs can each be due once on the same day.
        return axis.roots().size() == 1
                ? WorkUnit.of(at, rootZone(axis), graph.isOnlyOfDay(axis.roots().get(0), at))
                        .withZone(zone)
                : WorkUnit.of(at, zone, false);
    }

    private WorkUnit ofPeriod(InstantAxis axis, Instant time, ZoneId zone) {
        JoinPeriod period = axis.periodic().orElseThrow().definition().get(JobFields.JOIN_PERIOD);
        JoinPeriod.Range range = period.around(time, zone);
        return WorkUnit.ofPeriod(period, range, axis.lastOfPeriod(range).orElse(range.from()), zone);
    }

    /** Whether the job's units are those of its only parent. */
    public static boolean inherits(Job job) {
        return job.definition().parents().size() == 1 && !job.definition().isSet(JobFields.JOIN_PERIOD);
    }

    /**
     * The unit of a job that {@link #inherits}. It keeps the date that the work was accepted with, unless the two jobs are in
     * different zones. So moving a whole pipeline from UTC to New York does not move 5 March at 02:00 to the evening before.
     *
     * @param root of the chain run; it is asked for only if one of the jobs states a zone
     */
    public WorkUnit inherit(Job job, Job parent, WorkUnit unit, Supplier<JobName> root) {
        if (!statesZone(job) && !statesZone(parent)) {
            return unit;
        }
        ZoneId zone = graph.dateZone(job, root.get());
        return WorkUnit.isSameZone(zone, graph.dateZone(parent, root.get())) ? unit : unit.withZone(zone);
    }

    public WorkUnit beside(Job job, Job other, WorkUnit unit) {
        return beside(job, axisOf(job), other, unit);
    }

    /** The job's unit for the work of another job of its pipeline. It keeps the date of that work, whatever the zone is now. */
    public WorkUnit beside(Job job, InstantAxis axis, Job other, WorkUnit unit) {
        WorkUnit own = unit;
        if (axis.periodic().isPresent()) {
            Job join = axis.periodic().get();
            ZoneId zone = graph.periodZone(join).orElseThrow();
            boolean ofFirstJob = !hasOwnZone(other, axis.roots()) && areAllIn(zone, axis.roots());
            own = ofPeriod(axis, instantInPeriod(axis, other.name(), unit), ofFirstJob ? unit.zone() : zone);
        } else if (unit.span().isPresent() || (axis.roots().size() > 1 && !unit.isRequested())) {
            own = axis.rounds().isPresent() || unit.span().isPresent()
                    ? ofTime(job, axis, unit.at())
                    : WorkUnit.of(unit.at(), unit.zone(), false);
        }
        own = own.withVariant(unit.variant());
        return hasOwnZone(job, axis.roots())
                        || (hasOwnZone(other, axis.roots()) && own.span().isEmpty())
                ? own.withZone(graph.dateZone(job, other.name()))
                : own;
    }

    /** For each first job, how its instants fall into the job's periods. */
    public Function<JobName, PeriodAligner> alignersOf(Job job) {
        return axisOf(job)::alignerOf;
    }

    /** The same for the way through this parent of the join, which can lead through a round although another way does not. */
    public Function<JobName, PeriodAligner> alignersThrough(Job parent) {
        InstantAxis axis = axisOf(parent);
        return axis.rounds().isPresent() ? any -> new PeriodAligner(Optional.of(axis)) : axis::alignerOf;
    }

    /** The first job that opens the job's rounds; empty if it has none. */
    public Optional<Job> openerOf(Job job) {
        InstantAxis axis = axisOf(job);
        return axis.rounds().map(InstantAxis.Rounds::opener).or(() -> openerOfDay(job, axis));
    }

    /** The same for a job that joins by these rounds. */
    public Job openerOf(Job job, RoundRule rounds) {
        Optional<JobName> chosen = RoundRule.chosenOpener(job, observedOpener);
        Supplier<Job> own = () -> rounds.opener(job, chosen, observedOpener);
        return chosen.isPresent() || rounds.openerOfOneDay().isPresent()
                ? own.get()
                : openerOf(job).orElseGet(own);
    }

    /** Below a join by day, the work of a job is a day. So the first job whose run is the earliest for a day opens its rounds. */
    private Optional<Job> openerOfDay(Job job, InstantAxis axis) {
        return axis.periodic()
                .filter(join -> join.definition().get(JobFields.JOIN_PERIOD) == JoinPeriod.DAY)
                .flatMap(join -> RoundRule.of(graph, axis.roots())
                        .filter(rule -> rule.interval().equals(JoinPeriod.DAY.length()))
                        .flatMap(rule -> graph.period(join, rule.savedAt().plus(WorkUnit.DATE_MARGIN))))
                .flatMap(day -> axis.roots().stream()
                        .min(Comparator.comparing(root -> graph.next(
                                        root,
                                        axis.alignerOf(root.name())
                                                .timesOf(day)
                                                .from()
                                                .minusNanos(1))
                                .map(at -> Duration.between(day.from(), at))
                                .map(offset -> offset.isNegative() ? offset : offset.minusDays(offset.toDays()))
                                .orElse(JoinPeriod.DAY.length()))));
    }

    /** Whether the job is at or below a join by period. */
    public boolean hasPeriods(Job job) {
        return axisOf(job).periodic().isPresent();
    }

    /** Whether one of the job's own periods goes on beyond this one, as a week can at the end of a month. */
    public boolean hasPeriodBeyond(JobName job, JoinPeriod.Range period) {
        return graph.jobs()
                .apply(job)
                .map(this::axisOf)
                .filter(axis -> axis.periodic().isPresent()
                        && !axis.instantOf(period.until().minusSeconds(1)).isBefore(period.until()))
                .isPresent();
    }

    /** Whether this is the job's last work in the period. */
    public boolean isLastIn(JobName job, WorkUnit unit, JoinPeriod.Range period) {
        return period.contains(unit.at())
                && graph.jobs().apply(job).stream()
                        .flatMap(own -> axisOf(own)
                                .instants(unit.span()
                                        .map(JoinPeriod.Range::until)
                                        .orElse(unit.at().plusSeconds(1)))
                                .limit(1))
                        .noneMatch(period::contains);
    }

    /** The instant by which this work of a job above counts for a period: its own, unless its round ends in a later period. */
    public Instant instantInPeriod(InstantAxis axis, JobName above, WorkUnit unit) {
        return axis.periodic()
                .filter(any -> !axis.aligners().isEmpty() && unit.span().isEmpty() && !unit.isRequested())
                .flatMap(join -> graph.period(join, unit.at()))
                .map(period -> axis.alignerOf(above).instantFor(unit.at(), period))
                .orElse(unit.at());
    }

    /** The same for a chain run, whose own time can differ from the scheduled one that it stands for. */
    public Instant instantInPeriod(Job job, ChainRun run) {
        return run.unit()
                .flatMap(first -> Optional.of(instantInPeriod(axisOf(job), run.root(), first))
                        .filter(first.at()::isBefore))
                .orElse(run.at());
    }

    /** The unit of a backfill's instant. An edit does not move the instants that it has yet to start to other days. */
    public WorkUnit ofBackfill(Job job, Backfill backfill, BackfillPlan plan, Instant at) {
        WorkUnit today = ofRun(job, new Cause(at, Trigger.BACKFILL, true, backfill.params(), backfill.id()));
        return plan.unitOf(at)
                .map(planned -> planned.hasZone(today.zone()) && axisOf(job).isDue(at)
                        ? today.withVariant(planned.variant())
                        : planned)
                .orElse(today);
    }

    /** The instants of the backfill that do this work. */
    public Stream<Instant> instantsFor(Job job, Backfill backfill, BackfillPlan plan, WorkUnit unit) {
        Duration margin = unit.isDated() ? WorkUnit.DATE_MARGIN : Duration.ZERO;
        return plan.between(unit.at().minus(margin), unit.at().plus(margin))
                .filter(at -> !unit.isRequested())
                .filter(at -> ofBackfill(job, backfill, plan, at).isSameWork(unit));
    }

    /** A digest of the values that differ from the defaults; empty text if none does. */
    public String variantOf(Job job, Map<String, String> values) {
        SortedMap<String, String> differing = graph.differing(job, values, Map.of());
        return differing.isEmpty() ? "" : digest(differing);
    }

    /** The zone of the dates of the job's new work. */
    public ZoneId zoneOf(Job job, InstantAxis axis) {
        return job.definition().hasParents()
                ? graph.dateZone(
                        job,
                        axis.roots().isEmpty()
                                ? job.name()
                                : axis.roots().get(0).name())
                : graph.timetables().apply(job).zone();
    }

    /** Whether the job's periods or rounds are in the zone of its first jobs, so that an edit of that zone moves both alike. */
    public boolean followsFirstJobs(Job job, InstantAxis axis) {
        return axis.periodic().filter(join -> hasOwnZone(join, axis.roots())).isEmpty()
                && areAllIn(zoneOf(job, axis), axis.roots());
    }

    private boolean areAllIn(ZoneId zone, List<Job> roots) {
        return roots.stream()
                .allMatch(root ->
                        WorkUnit.isSameZone(graph.timetables().apply(root).zone(), zone));
    }

    /**
     * What tells the job's period or round from others even after an edit of its first jobs' zone or time. Empty text if only
     * its instants do.
     */
    public String dateOfJoin(Job job, WorkUnit unit) {
        return unit.isDated() && unit.span().isPresent() && followsFirstJobs(job, axisOf(job))
                ? unit.withVariant("").name()
                : "";
    }

    private ZoneId rootZone(InstantAxis axis) {
        return axis.roots().isEmpty()
                ? ZoneOffset.UTC
                : graph.timetables().apply(axis.roots().get(0)).zone();
    }

    /** Whether the job is a follower whose {@code timezone} differs from that of one of these first jobs. */
    public boolean hasOwnZone(Job job, List<Job> roots) {
        return statesZone(job) && !areAllIn(graph.timetables().apply(job).zone(), roots);
    }

    private static boolean statesZone(Job job) {
        return job.definition().hasParents() && !job.definition().timezone().isEmpty();
    }

    private static String digest(Object value) {
        return Digests.hex(Json.write(value), DIGEST_BYTES);
    }
}
