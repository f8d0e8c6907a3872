package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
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
        return verdicts.above(added).stream()
                .anyMatch(parent -> chainRunsOf(parent)
                        .flatMap(run -> run.steps().values().stream())
                        .filter(step -> step.run().isPresent() && isDeleted(step))
                        .flatMap(step -> step.needs().stream())
                        .anyMatch(need -> need.job().equals(parent.job())));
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
