package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Assigns the instants of a job to the periods of a join below it. If a join by round lies between them, a whole round belongs to
 * the period of its last instant, also if it began in the one before. Pure.
 *
 * @param rounds the axis of the join between them; empty if each instant belongs to its own period
 */
public record PeriodAligner(Optional<InstantAxis> rounds) {
    static final PeriodAligner NONE = new PeriodAligner(Optional.empty());

    /** By first job, for those whose every path to this job with periods leads through rounds that end alike. */
    static Map<JobName, PeriodAligner> byRoot(
            PipelineGraph graph, Job job, ZoneId zone, Function<Job, Optional<JobName>> observedOpener) {
        Map<JobName, Optional<InstantAxis>> paths = new HashMap<>();
        for (Job entry : entriesOf(graph, job)) {
            InstantAxis axis = InstantAxis.of(graph, entry, observedOpener);
            Optional<InstantAxis> path =
                    Optional.of(axis).filter(own -> own.rounds().isPresent());
            axis.roots()
                    .forEach(root -> paths.merge(
                            root.name(),
                            path,
                            (one, other) -> one.filter(own -> other.filter(theirs -> endAlike(root, own, theirs, zone))
                                    .isPresent())));
        }
        Map<JobName, PeriodAligner> aligners = new HashMap<>();
        paths.forEach((root, path) -> path.ifPresent(any -> aligners.put(root, new PeriodAligner(path))));
        return aligners;
    }

    /** Whether the two rounds that a run of the first job belongs to end at the same time, or on the same day if they are daily. */
    private static boolean endAlike(Job root, InstantAxis one, InstantAxis other, ZoneId zone) {
        if (one.names().equals(other.names())) {
            return true;
        }
        Instant saved = Collections.max(List.of(
                one.rounds().orElseThrow().rule().savedAt(),
                other.rounds().orElseThrow().rule().savedAt()));
        boolean isDaily = one.rounds().orElseThrow().rule().isDailyOrRarer();
        Function<Instant, Object> position = end -> isDaily ? LocalDate.ofInstant(end, zone) : end;
        return one.graph()
                .next(root, saved)
                .filter(at -> position.apply(one.instantOf(at)).equals(position.apply(other.instantOf(at))))
                .isPresent();
    }

    /** The nearest jobs above this one that have no periods themselves. */
    private static List<Job> entriesOf(PipelineGraph graph, Job job) {
        Predicate<Job> hasPeriods = each -> graph.nearestJoinByPeriod(each).isPresent();
        return Lineage.reachable(
                        List.of(job),
                        each -> parentsOf(graph, each).stream()
                                .filter(parent -> UnitNamer.inherits(each) || hasPeriods.test(parent))
                                .toList())
                .stream()
                .filter(each -> !UnitNamer.inherits(each))
                .flatMap(each -> parentsOf(graph, each).stream())
                .filter(hasPeriods.negate())
                .toList();
    }

    private static List<Job> parentsOf(PipelineGraph graph, Job job) {
        return job.definition().parents().stream()
                .flatMap(name -> graph.jobs().apply(name).stream())
                .toList();
    }

    /** The times of the job above that belong to this period. */
    public JoinPeriod.Range timesOf(JoinPeriod.Range period) {
        return new JoinPeriod.Range(boundFor(period.from()), boundFor(period.until()));
    }

    /**
     * An instant in the period that this one belongs to: itself, or the last one of its round.
     *
     * @param around the period that contains it
     */
    Instant instantFor(Instant at, JoinPeriod.Range around) {
        return at.isBefore(boundFor(around.until()))
                ? at
                : endOfRound(around.until()).orElseThrow();
    }

    /** The start of a round that is still open at this bound of a period, or else the bound itself. */
    private Instant boundFor(Instant bound) {
        return endOfRound(bound)
                .map(last -> rounds.orElseThrow().roundOf(last).from())
                .filter(bound::isAfter)
                .orElse(bound);
    }

    /** The last instant of the first round that ends at this time or later. */
    public Optional<Instant> endOfRound(Instant from) {
        return rounds.flatMap(axis -> axis.instants(from).findFirst());
    }
}
