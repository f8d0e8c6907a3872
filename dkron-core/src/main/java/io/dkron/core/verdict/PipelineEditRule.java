package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the undone work that a repair would drop or repeat because the pipeline was edited since (protocol P52). A repair
 * leaves such work to a person's decision.
 */
record PipelineEditRule(VerdictReader verdicts) {
    /** The states that a job's own run decides, short of a success. */
    private static final Set<VerdictState> UNFINISHED =
            Set.of(VerdictState.FAILED, VerdictState.CANCELLED, VerdictState.UNKNOWN);

    /** The jobs above whose stored results no longer lead to this work, nor to another branch in its place. */
    List<Verdict> deadEnds(Job job, Verdict verdict, ParentVerdicts parents) {
        List<Verdict> untaken = parents.deadEnds();
        if (!untaken.isEmpty()) {
            return Lineage.reachable(untaken, each -> each.isUntaken() ? verdicts.above(each) : List.of()).stream()
                    .filter(each -> !verdict.state().isDone()
                            && !each.isUntaken()
                            && each.run().isPresent())
                    .toList();
        }
        Optional<Verdict> fork = whyLeftOut(job, verdict, parents).stream()
                .flatMap(why -> why.parents().stream())
                .flatMap(parent -> parents.last(parent).stream())
                .findFirst();
        if (fork.isEmpty() || opensAnotherBranch(branchesAfter(fork.get()))) {
            return List.of();
        }
        Map<JobName, ParentEnd> ends = parents.ends();
        return job.definition().needs().stream()
                .filter(need -> ends.containsKey(need.job()) && !BranchRule.holds(need, ends.get(need.job())))
                .flatMap(need -> parents.last(need.job()).stream())
                .filter(parent -> wasNeeded(verdict, used -> isRunOf(parent, used)))
                .toList();
    }

    /** Whether the parameters of this undone work no longer meet its own {@code when}, nor that of another branch in its place. */
    boolean isLeftOutByParameters(Job job, Verdict verdict, ParentVerdicts parents) {
        return whyLeftOut(job, verdict, parents)
                .filter(why -> why.parents().isEmpty() && wasNeeded(verdict, used -> true))
                .filter(why -> !opensAnotherBranch(firstJobs(job, verdict)
                        .flatMap(first -> verdicts.withAllBelow(verdicts.jobOf(first), first.unit()))
                        .filter(each -> verdicts.jobOf(each).definition().isSet(JobFields.WHEN))))
                .isPresent();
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

    /** Why the leader would leave the job out by today's {@code when}. */
    private Optional<StepReason> whyLeftOut(Job job, Verdict verdict, ParentVerdicts parents) {
        if (!job.definition().hasParents() || !BranchRule.appliesTo(job.definition())) {
            return Optional.empty();
        }
        Map<String, String> params = new HashMap<>();
        Stream.concat(
                        firstJobs(job, verdict),
                        Stream.of(verdict)) // its own run knows them if those above are forgotten
                .flatMap(each -> each.run().flatMap(OutcomeRecord::run).flatMap(OutcomeRecord.Run::params).stream())
                .forEach(params::putAll);
        return new BranchRule(job.definition(), parents.ends())
                .whyNotAfter(params)
                .filter(why -> why.code().equals(StepReason.WHEN));
    }

    private Stream<Verdict> firstJobs(Job job, Verdict verdict) {
        return verdicts.source().graph().roots(job.name()).stream()
                .flatMap(root -> verdicts.lastOfAncestor(root, job, verdict.unit()).stream());
    }

    /**
     * Whether this undone work has met its {@code when} before, so that only an edit can leave it out now.
     *
     * @param cause whether a run above that it was started for is the one that leaves it out
     */
    private boolean wasNeeded(Verdict verdict, Predicate<UsedRun> cause) {
        if (verdict.isAdded()) {
            return cutsOffUndoneWork(verdict);
        }
        boolean wasDropped = verdict.reason().equals(StepReason.CHAIN_TIMEOUT)
                || (verdict.state() == VerdictState.MISSED
                        && verdicts.decisionOf(verdict)
                                .filter(decision -> decision.state() == StepState.SKIPPED)
                                .isPresent());
        return wasDropped
                || (UNFINISHED.contains(verdict.state())
                        && verdict.run().stream()
                                .flatMap(run -> run.used().stream())
                                .anyMatch(cause));
    }

    private static boolean isRunOf(Verdict parent, UsedRun used) {
        return used.parent().equals(parent.job())
                && parent.run().filter(run -> run.group() == used.group()).isPresent();
    }

    private Stream<Verdict> branchesAfter(Verdict parent) {
        return followers(parent)
                .filter(branch -> verdicts.jobOf(branch).definition().needs().stream()
                        .anyMatch(need ->
                                need.job().equals(parent.job()) && !need.when().isEmpty()));
    }

    /** A branch that was added since is run only for undone work below it. */
    private boolean opensAnotherBranch(Stream<Verdict> fork) {
        return fork.filter(branch -> branch.isUntaken() || (branch.isAdded() && leadsToUndoneWork(branch)))
                .anyMatch(branch -> {
                    Job job = verdicts.jobOf(branch);
                    ParentVerdicts parents = verdicts.parentsOf(job, branch.unit());
                    return parents.deadEnds().isEmpty()
                            && whyLeftOut(job, branch, parents).isEmpty();
                });
    }

    private boolean leadsToUndoneWork(Verdict added) {
        return verdicts.withAllBelow(verdicts.jobOf(added), added.unit())
                .anyMatch(each -> each.state().needsRepair());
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
