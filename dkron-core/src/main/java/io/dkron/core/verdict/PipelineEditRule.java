package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the undone work that a repair would drop or repeat because the pipeline was edited since (protocol P52). A repair
 * leaves such work to a person's decision.
 */
record PipelineEditRule(VerdictReader verdicts) {

    /** The job above whose stored result no longer leads to this work, nor to another branch in its place. */
    Optional<Verdict> deadEnd(Job job, Verdict verdict, ParentVerdicts parents) {
        if (parents.areDeadEnds()) {
            return Lineage.reachable(
                            parents.all().toList(), each -> each.isUntaken() ? verdicts.above(each) : List.of())
                    .stream()
                    .filter(each -> verdict.state().needsRepair()
                            && !each.isUntaken()
                            && each.run().isPresent())
                    .findFirst();
        }
        return job.definition().needs().stream()
                .filter(need -> !ParentVerdicts.needsAny(job))
                .flatMap(need -> parents.last(need.job()).filter(parent -> leavesOut(need, parent)).stream())
                .filter(parent -> verdict.isAdded() ? cutsOffUndoneWork(verdict) : failedAfter(verdict, parent))
                .filter(parent -> !opensAnotherBranch(parent))
                .findFirst();
    }

    /** Whether a parent that had succeeded for this undone work was deleted, and a new one stands above it, as after a rename. */
    boolean hasReplacedParent(Job job, Verdict verdict, ParentVerdicts parents) {
        if (!verdict.state().needsRepair() || parents.added().findAny().isEmpty()) {
            return false;
        }
        Stream<JobName> used =
                verdict.run().stream().flatMap(run -> run.used().stream()).map(UsedRun::parent);
        Stream<JobName> succeeded = verdict.chainRun().flatMap(verdicts.index()::chainRun).stream()
                .map(verdicts.index()::withSteps)
                .flatMap(chain -> chain.stepOf(job).stream()
                        .flatMap(step -> step.needs().stream())
                        .flatMap(need -> Stream.ofNullable(chain.steps().get(need.job()))))
                .filter(step -> step.status().countsAsSuccess())
                .map(ChainStep::job);
        return Stream.concat(used, succeeded).anyMatch(name -> find(name).isEmpty());
    }

    private static boolean leavesOut(Need need, Verdict parent) {
        return parent.end()
                .filter(end -> !end.oversized() && BranchRule.isJudged(need, end))
                .filter(end -> need.when().missingKey(end.result()).isEmpty())
                .flatMap(end -> need.when().differingKey(end.result()))
                .isPresent();
    }

    /** Then that very result has started it, so only an edit can leave it out now. */
    private static boolean failedAfter(Verdict verdict, Verdict parent) {
        return verdict.state() == VerdictState.FAILED
                && verdict.run().stream()
                        .flatMap(run -> run.used().stream())
                        .anyMatch(used -> used.parent().equals(parent.job())
                                && parent.run()
                                        .filter(run -> run.group() == used.group())
                                        .isPresent());
    }

    private boolean opensAnotherBranch(Verdict parent) {
        return followers(parent)
                .filter(branch -> branch.isUntaken() || branch.isAdded())
                .flatMap(branch -> verdicts.jobOf(branch).definition().needs().stream())
                .anyMatch(
                        need -> need.job().equals(parent.job()) && !need.when().isEmpty() && !leavesOut(need, parent));
    }

    /** Whether undone work below would not be needed once this is left out. */
    private boolean cutsOffUndoneWork(Verdict leftOut) {
        return followers(leftOut)
                .filter(follower -> dependsOn(follower, leftOut))
                .anyMatch(follower ->
                        follower.state().needsRepair() || (follower.isAdded() && cutsOffUndoneWork(follower)));
    }

    private boolean dependsOn(Verdict follower, Verdict parent) {
        Job job = verdicts.jobOf(follower);
        boolean hasOtherWay = verdicts.above(follower).stream()
                .anyMatch(other -> !other.job().equals(parent.job()) && !other.isUntaken());
        return job.definition().needs().stream()
                .filter(need -> need.job().equals(parent.job()) && need.on() == Need.Outcome.SUCCESS)
                .anyMatch(need -> !hasOtherWay || !(need.optional() || ParentVerdicts.needsAny(job)));
    }

    private Stream<Verdict> followers(Verdict parent) {
        Job above = verdicts.jobOf(parent);
        return verdicts.source().dependents().apply(parent.job()).stream()
                .flatMap(name -> find(name).stream())
                .map(follower -> verdicts.below(follower, above, parent.unit()));
    }

    private Optional<Job> find(JobName name) {
        return verdicts.source().graph().jobs().apply(name);
    }
}
