package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What the kept chain runs show of steps that edits have removed since (protocol P52). */
record StepHistory(VerdictReader verdicts) {
    /** Whether a step that ran after one of its parents, in any kept run of this work, was deleted since. */
    boolean mayBeRenamed(Verdict added) {
        return besideDeleted(added).anyMatch(step -> step.run().isPresent());
    }

    /** Like {@link #mayBeRenamed}, but only for a step that has succeeded, whose work the added job would repeat. */
    boolean mayRepeatSuccess(Verdict added) {
        return besideDeleted(added).anyMatch(step -> step.status().countsAsSuccess());
    }

    private Stream<ChainStep> besideDeleted(Verdict added) {
        return verdicts.above(added).stream()
                .flatMap(parent -> chainRunsOf(parent)
                        .flatMap(run -> run.steps().values().stream())
                        .filter(step -> isDeleted(step)
                                && step.needs().stream()
                                        .anyMatch(need -> need.job().equals(parent.job()))));
    }

    /** Whether this former parent was deleted, and has succeeded for the work unless the kept chain runs show otherwise. */
    boolean isDeletedSuccess(JobName formerParent, Verdict work) {
        if (verdicts.source().graph().jobs().apply(formerParent).isPresent()) {
            return false;
        }
        List<ChainStep> decided = Stream.concat(verdicts.firstJobs(work), Stream.of(work))
                .flatMap(this::chainRunsOf)
                .flatMap(run -> Stream.ofNullable(run.steps().get(formerParent)))
                .filter(step -> step.state() != StepState.DEFERRED)
                .toList();
        return decided.isEmpty()
                || decided.stream().anyMatch(step -> step.status().countsAsSuccess());
    }

    /**
     * Whether the branch that ended in this former parent may have been taken: one of its steps has run, or no kept chain run shows it.
     *
     * @param above the jobs that are still above the work
     */
    boolean mayHaveStarted(JobName formerParent, Verdict work, Set<JobName> above) {
        List<ChainRunSteps> runs = verdicts.firstJobs(work)
                .flatMap(this::chainRunsOf)
                .filter(run -> run.steps().containsKey(formerParent))
                .toList();
        return runs.isEmpty() || runs.stream().anyMatch(run -> hasStarted(run, formerParent, above));
    }

    private static boolean hasStarted(ChainRunSteps run, JobName last, Set<JobName> above) {
        return Lineage.reachable(
                        List.of(last),
                        job -> Stream.ofNullable(run.steps().get(job))
                                .filter(step -> !step.status().isNotNeeded())
                                .flatMap(step -> step.needs().stream())
                                .map(Need::job)
                                .filter(parent -> !above.contains(parent))
                                .toList())
                .stream()
                .flatMap(job -> Stream.ofNullable(run.steps().get(job)))
                .anyMatch(step -> step.run().isPresent());
    }

    private Stream<ChainRunSteps> chainRunsOf(Verdict work) {
        return Stream.concat(work.chainRun().stream(), work.runs().stream().map(OutcomeRecord::chain))
                .distinct()
                .flatMap(id -> verdicts.index().chainRun(id).stream())
                .map(verdicts.index()::withSteps);
    }

    private boolean isDeleted(ChainStep step) {
        return verdicts.source()
                .graph()
                .jobs()
                .apply(step.job())
                .filter(job -> job.state().uid().equals(step.uid()))
                .isEmpty();
    }
}
