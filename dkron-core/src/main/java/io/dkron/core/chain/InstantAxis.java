package io.dkron.core.chain;

import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The instants of a job, and which of them a run stands for. They are the scheduled times of its roots. At and below a join by
 * period or round, the last of them stands for the whole period or round. Pure.
 *
 * @param periodic the nearest job at or above it that joins by period
 * @param rounds empty if there is such a job
 * @param aligners for the first jobs that reach the period through a join by round
 */
public record InstantAxis(
        PipelineGraph graph,
        List<Job> roots,
        Optional<Job> periodic,
        Optional<Rounds> rounds,
        Map<JobName, PeriodAligner> aligners) {
    private static final int MAX_STEPS = 100_000; // of a walk through a period

    public record Rounds(RoundRule rule, Job opener) {}

    /** @param observedOpener the root with which 1.0.0 has begun a job's rounds */
    public static InstantAxis of(PipelineGraph graph, Job job, Function<Job, Optional<JobName>> observedOpener) {
        if (!job.definition().hasParents()) { // most jobs, and asked for each run by hand
            return new InstantAxis(graph, List.of(job), Optional.empty(), Optional.empty(), Map.of());
        }
        List<Job> roots = graph.roots(job.name());
        Optional<Job> periodic = graph.nearestJoinByPeriod(job)
                .filter(join -> graph.periodZone(join).isPresent());
        if (periodic.isPresent() || roots.size() < 2) {
            return new InstantAxis(
                    graph,
                    roots,
                    periodic,
                    Optional.empty(),
                    periodic.filter(any -> roots.size() > 1)
                            .flatMap(graph::periodZone)
                            .map(zone -> PeriodAligner.byRoot(graph, job, zone, observedOpener))
                            .orElse(Map.of()));
        }
        List<Job> joins = graph.joinsAbove(job);
        Optional<Rounds> rounds = RoundRule.of(graph, roots)
                .filter(any -> joins.stream().anyMatch(join -> joinsIndependentParents(graph, join)))
                .map(rule -> new Rounds(
                        rule,
                        rule.openerOfOneDay()
                                .orElseGet(() -> rule.opener(
                                        job, openerOfWidestJoin(graph, joins, observedOpener), observedOpener))));
        return new InstantAxis(graph, roots, periodic, rounds, Map.of());
    }

    /** A join of fewer roots cannot tell where the others belong, so only the widest counts. */
    private static Optional<JobName> openerOfWidestJoin(
            PipelineGraph graph, List<Job> joins, Function<Job, Optional<JobName>> observedOpener) {
        int widest = joins.stream()
                .filter(join -> joinsIndependentParents(graph, join))
                .mapToInt(join -> graph.roots(join.name()).size())
                .max()
                .orElse(0);
        return joins.stream()
                .filter(join -> graph.roots(join.name()).size() >= widest)
                .flatMap(join -> RoundRule.chosenOpener(join, observedOpener).stream())
                .findFirst();
    }

    static boolean joinsIndependentParents(PipelineGraph graph, Job join) {
        int roots = graph.roots(join.name()).size();
        return join.definition().get(JobFields.JOIN) == Join.ALL
                && join.definition().parents().stream()
                        .anyMatch(parent -> graph.roots(parent).size() < roots);
    }

    /** Equal for two axes on which a time stands for the same instant. */
    public List<JobName> names() {
        return Stream.of(periodic.stream(), roots.stream(), rounds.stream().map(Rounds::opener))
                .flatMap(Function.identity())
                .map(Job::name)
                .toList();
    }

    /** Whether one instant stands for a period or round. */
    public boolean joinsInstants() {
        return periodic.isPresent() || rounds.isPresent();
    }

    /** Whether the job with this axis is at or below a join of the newest runs. */
    public boolean joinsNewestRuns(Job job) {
        return roots.size() > 1
                && !joinsInstants()
                && graph.joinsAbove(job).stream().anyMatch(join -> joinsIndependentParents(graph, join));
    }

    /** Whether a root has a recurring schedule. */
    public boolean isScheduled() {
        return roots.stream()
                .anyMatch(root -> graph.next(root, root.state().anchor()).isPresent());
    }

    /** Whether a root's schedule has this very time. */
    public boolean isDue(Instant at) {
        return next(at.minusNanos(1)).equals(Optional.of(at));
    }

    /** The next scheduled time of any root. */
    public Optional<Instant> next(Instant after) {
        return roots.stream()
                .flatMap(
                        root -> graph.next(root, latest(after, root.definition().startsAt())).stream())
                .min(Comparator.naturalOrder());
    }

    private static Instant latest(Instant after, Optional<Instant> start) {
        return start.filter(after::isBefore).map(at -> at.minusNanos(1)).orElse(after);
    }

    /** The instant of a run that was scheduled for this time, or that a caller asked for with it. */
    public Instant instantOf(Instant worksFor) {
        if (periodic.isPresent()) {
            JoinPeriod.Range period = graph.period(periodic.get(), worksFor).orElseThrow();
            return lastOfPeriod(period).orElse(period.from());
        }
        Instant due = isDue(worksFor) ? worksFor : graph.scheduledFor(roots, worksFor);
        return rounds.flatMap(its -> last(new JoinPeriod.Range(due, its.rule().end(its.opener(), due))))
                .orElse(due);
    }

    /**
     * Whether a run of a scheduled pipeline stands for an instant, and is not beside the schedule.
     *
     * @param wasChosen a caller named the time, by {@code at} or in a backfill
     */
    boolean standsForInstant(Instant worksFor, Trigger trigger, boolean wasChosen) {
        boolean byHand = trigger == Trigger.MANUAL || trigger == Trigger.DEPENDENT;
        return wasChosen
                || trigger == Trigger.SCHEDULE
                || (trigger == Trigger.DEPENDENT && isDue(worksFor))
                || (byHand && isAfterDailyInstant(worksFor));
    }

    private boolean isAfterDailyInstant(Instant time) {
        Instant due = graph.scheduledFor(roots, time);
        return isDue(due) && due.isBefore(time);
    }

    /** From the opener's instant to this last one of its round. */
    JoinPeriod.Range roundOf(Instant last) {
        Rounds own = rounds.orElseThrow();
        Instant earliest = last.minus(own.rule().interval());
        Instant from = Stream.iterate(
                        graph.next(own.opener(), earliest),
                        at -> at.filter(due -> !due.isAfter(last)).isPresent(),
                        at -> graph.next(own.opener(), at.orElseThrow()))
                .map(Optional::orElseThrow)
                .reduce((earlier, later) -> later)
                .orElse(earliest.plusSeconds(1));
        return new JoinPeriod.Range(from, last.plusSeconds(1));
    }

    /** For a job above that has no periods or rounds itself. */
    public PeriodAligner alignerOf(JobName above) {
        return aligners.isEmpty()
                ? PeriodAligner.NONE
                : graph.roots(above).stream()
                        .findFirst()
                        .map(root -> aligners.get(root.name()))
                        .orElse(PeriodAligner.NONE);
    }

    /** An instant that opens a round of the next period is left out. */
    Optional<Instant> lastOfPeriod(JoinPeriod.Range period) {
        if (aligners.isEmpty()) {
            return last(period);
        }
        return roots.stream()
                .flatMap(root ->
                        of(graph, root, any -> Optional.empty())
                                .last(alignerOf(root.name()).timesOf(period))
                                .stream())
                .filter(period::contains)
                .max(Comparator.naturalOrder());
    }

    /** Searches from the end, in windows that grow, since a month can have millions of instants. */
    private Optional<Instant> last(JoinPeriod.Range range) {
        if (next(range.from().minusNanos(1)).filter(range::contains).isEmpty()) {
            return Optional.empty();
        }
        Instant from = range.from();
        Duration length = Duration.between(from, range.until());
        for (Duration window = Duration.ofMinutes(1); window.compareTo(length) < 0; window = window.multipliedBy(16)) {
            if (next(range.until().minus(window).minusNanos(1))
                    .filter(range::contains)
                    .isPresent()) {
                from = range.until().minus(window);
                break;
            }
        }
        return times(from).takeWhile(range::contains).limit(MAX_STEPS).reduce((earlier, later) -> later);
    }

    private Stream<Instant> times(Instant from) {
        return Stream.iterate(next(from.minusNanos(1)), Optional::isPresent, at -> next(at.orElseThrow()))
                .map(Optional::orElseThrow);
    }

    /** The scheduled instants from that time on, in order. */
    public Stream<Instant> instants(Instant from) {
        return Stream.iterate(
                        instantAfter(from.minusNanos(1)), Optional::isPresent, at -> instantAfter(at.orElseThrow()))
                .map(Optional::orElseThrow);
    }

    /** A root can still be due in a period after its last instant, for a round of the next period. */
    private Optional<Instant> instantAfter(Instant after) {
        return next(after)
                .map(this::instantOf)
                .flatMap(at -> at.isAfter(after) || aligners.isEmpty()
                        ? Optional.of(at)
                        : graph.period(periodic.orElseThrow(), at)
                                .flatMap(period -> next(period.until().minusNanos(1)))
                                .map(this::instantOf));
    }
}
