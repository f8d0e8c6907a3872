package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Assigns the instants of a job to the periods of a join below it. If a join by round lies between them, a whole round belongs to
 * the period of its last instant, also if it began in the one before. Pure.
 *
 * @param rounds the axis of the join between them; empty if each instant belongs to its own period
 */
public record PeriodAligner(Optional<InstantAxis> rounds) {
    private static final PeriodAligner NONE = new PeriodAligner(Optional.empty());

    /** @param axis of the job at or below the join by period */
    static PeriodAligner of(UnitNamer namer, InstantAxis axis, JobName above) {
        if (axis.roots().size() < 2
                || axis.periodic()
                        .filter(join -> !join.definition().parents().contains(above))
                        .isEmpty()) {
            return NONE;
        }
        PipelineGraph graph = namer.graph();
        List<InstantAxis> paths = entriesOf(graph, axis.periodic().get()).stream()
                .filter(entry -> isAtOrBelow(graph, entry, above))
                .map(namer::axisOf)
                .toList();
        return paths.stream().map(InstantAxis::names).distinct().count() == 1
                ? new PeriodAligner(
                        Optional.of(paths.get(0)).filter(path -> path.rounds().isPresent()))
                : NONE;
    }

    /** The parents of this join, and of the joins by period above it, that have no periods themselves. */
    private static List<Job> entriesOf(PipelineGraph graph, Job join) {
        return Lineage.reachable(
                        List.of(join),
                        each -> parentsOf(graph, each).stream()
                                .flatMap(parent -> graph.nearestJoinByPeriod(parent).stream())
                                .toList())
                .stream()
                .flatMap(each -> parentsOf(graph, each).stream())
                .filter(parent -> graph.nearestJoinByPeriod(parent).isEmpty())
                .toList();
    }

    private static boolean isAtOrBelow(PipelineGraph graph, Job job, JobName above) {
        return Lineage.reachable(
                        List.of(job.name()),
                        name -> graph.jobs()
                                .apply(name)
                                .map(each -> each.definition().parents())
                                .orElse(List.of()))
                .contains(above);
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

    private Optional<Instant> endOfRound(Instant from) {
        return rounds.flatMap(axis -> axis.instants(from).findFirst());
    }
}
