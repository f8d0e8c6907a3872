package io.dkron.core.chain;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which instant a step's run gets for its unit. Pure. */
public record StepInstantRule(UnitNamer namer) {
    /** That of the chain run, unless the job's work has another date or period. Those must not depend on which parent ends last. */
    public Instant instantOf(Job job, WorkUnit unit, ChainRun run) {
        Instant at = run.at();
        if (unit.at().equals(at)) {
            return at;
        }
        if (unit.span().isEmpty()) { // it may be a day from before the job became a join
            return unit.isDated()
                            && isOnOtherDate(unit.at(), at, unit.zone())
                            && namer.graph().roots(job.name()).size() > 1
                    ? unit.at()
                    : at;
        }
        JoinPeriod.Range span = unit.span().get();
        InstantAxis axis = namer.axisOf(job);
        if (axis.periodic().isPresent()) {
            if (run.isRerun() && repeatsWholePeriod(job, axis, unit, at)) {
                return unit.at();
            }
            ZoneId periodZone = namer.graph().periodZone(axis.periodic().get()).orElseThrow();
            return run.unit()
                    .filter(first -> first.span().isEmpty() && !first.isRequested())
                    .flatMap(first -> axis.alignerOf(run.root()).endOfRound(first.at()))
                    .filter(last -> span.contains(last)
                            && (!span.contains(at)
                                    || isOnOtherDate(last, at, unit.zone())
                                    || isOnOtherDate(last, at, periodZone)))
                    .orElse(at);
        }
        // A round within one date has that whole day as its span, which is in the zone of the join.
        boolean isWithinRound =
                span.contains(at) && span.until().equals(unit.at().plusSeconds(1));
        return unit.isDated()
                        && axis.rounds().isPresent()
                        && Duration.between(at, unit.at()).toDays() == 0
                        && (isWithinRound || isOnOtherDate(unit.at(), at, unit.zone()))
                ? unit.at()
                : at;
    }

    /** A rerun of an earlier day starts the join with the results of the period's last instant, so the job needs that date too. */
    private boolean repeatsWholePeriod(Job job, InstantAxis axis, WorkUnit unit, Instant at) {
        JoinPeriod.Range span = unit.span().orElseThrow();
        if (!span.contains(at) || !at.isBefore(unit.at()) || !isOnOtherDate(unit.at(), at, unit.zone())) {
            return false;
        }
        JoinPeriod.Range elapsed = new JoinPeriod.Range(span.from(), unit.at().plusSeconds(1));
        return !namer.graph().isStillDue(job.name(), elapsed)
                && followsOnly(job, axis.periodic().orElseThrow());
    }

    /** Whether every path from a first job to this job leads through the join. */
    private boolean followsOnly(Job job, Job join) {
        PipelineGraph graph = namer.graph();
        Set<JobName> above = Lineage.reachable(
                List.of(job.name()),
                name -> graph.jobs()
                        .apply(name)
                        .filter(any -> !name.equals(join.name()))
                        .map(each -> each.definition().parents())
                        .orElse(List.of()));
        return graph.roots(job.name()).stream().map(Job::name).noneMatch(above::contains);
    }

    private static boolean isOnOtherDate(Instant one, Instant other, ZoneId zone) {
        return !LocalDate.ofInstant(one, zone).equals(LocalDate.ofInstant(other, zone));
    }

    /** By the schedule of the first job that is due at this instant, so that consecutive runs cover adjacent times. */
    public Optional<Instant> instantBefore(Job job, Instant at) {
        PipelineGraph graph = namer.graph();
        return graph.dueAt(graph.roots(job.name()), at).flatMap(root -> graph.previous(root.name(), at));
    }
}
