package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.PeriodGaps;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds the instants of a period that keep its join from starting (protocol P39). One that {@code overlap} skipped is none. */
record PeriodGapFinder(Jobs jobs) {
    /** The gaps after this chain run, which is for an earlier instant of the period. */
    PeriodGaps after(OpenChainRun chain, JobEntry job, PeriodGaps before) {
        PeriodGaps gaps = before;
        for (JobName parent : job.definition().requiredParents()) {
            Optional<ChainStep> step = chain.step(parent).filter(PeriodGapFinder::isDecided);
            Optional<WorkUnit> unit = step.flatMap(ChainStep::unit).filter(WorkUnit::hasDefaults);
            if (unit.isPresent()) {
                gaps = gaps.with(parent, unit.get().at(), isGap(chain, step.get()));
            }
        }
        return gaps;
    }

    /** Any other deferred step is decided in another chain run. */
    private static boolean isDecided(ChainStep step) {
        return step.state() == StepState.DEFERRED
                ? step.reason().code().equals(StepReason.INCOMPLETE_PERIOD)
                : step.state().ended();
    }

    private static boolean isGap(OpenChainRun chain, ChainStep step) {
        return Lineage.reachable(
                        List.of(step),
                        each -> each.state() == StepState.NOT_REACHED
                                ? each.reason().parents().stream()
                                        .flatMap(parent -> chain.step(parent).stream())
                                        .toList()
                                : List.<ChainStep>of())
                .stream()
                .filter(each ->
                        !each.status().countsAsSuccess() && !each.status().isNotNeeded())
                .filter(each -> each.state() != StepState.NOT_REACHED
                        || each.reason().parents().isEmpty()
                        || !each.reason().parents().stream()
                                .allMatch(parent -> chain.step(parent).isPresent()))
                .anyMatch(cause -> !StepReason.isOverlap(cause.reason().code()));
    }

    /**
     * The parents that the join has to wait for: those with a gap, and those whose first job has missed an instant of the period.
     *
     * @param timesOf for each first job, its times that belong to the period
     */
    List<JobName> incompleteParents(JobEntry job, PeriodGaps gaps, Function<JobName, JoinPeriod.Range> timesOf) {
        return job.definition().requiredParents().stream()
                .filter(parent -> gaps.has(parent)
                        || jobs.graph().roots(parent).stream()
                                .anyMatch(root -> hasMissed(root, timesOf.apply(root.name()))))
                .toList();
    }

    /** After a rollback nobody knows whether they ran, so those are not known to be missing. */
    private static boolean hasMissed(Job root, JoinPeriod.Range times) {
        return root.state().missed().stream()
                .filter(miss -> miss.isScheduled() && miss.worksFor().isEmpty() && !miss.madeUp())
                .filter(miss -> miss.reason() != MissedFirings.Reason.ROLLBACK
                        && !StepReason.isOverlap(miss.reason().text()))
                .anyMatch(miss ->
                        !miss.last().isBefore(times.from()) && miss.first().isBefore(times.until()));
    }
}
