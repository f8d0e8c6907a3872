package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the undone work that a repair would drop or repeat because the pipeline was edited since (protocol P52). A repair
 * leaves such work to a person's decision. For one plan.
 */
final class PipelineEditRule {
    /** The states that a job's own run decides, short of a success. */
    private static final Set<VerdictState> UNFINISHED =
            Set.of(VerdictState.FAILED, VerdictState.CANCELLED, VerdictState.UNKNOWN);

    /**
     * Work that its stored input no longer leads to, nor to another branch in its place.
     *
     * @param deadEnds the jobs above whose results are that input; empty if it is a parameter
     */
    record CutOff(Verdict work, List<Verdict> deadEnds) {}

    private final VerdictReader verdicts;
    private final ConditionHistory history;
    private final StepHistory steps;
    // Each branch of a fork asks about all its siblings.
    private final Map<Verdict, List<Verdict>> branchesByFork = new HashMap<>();
    private final Map<Verdict, Boolean> notTaken = new HashMap<>();
    private final Map<Verdict, Optional<CutOff>> cutOffs = new HashMap<>();
    private final Map<List<Verdict>, Optional<Verdict>> restartPoints = new HashMap<>();

    PipelineEditRule(VerdictReader verdicts) {
        this.verdicts = verdicts;
        history = new ConditionHistory(verdicts);
        steps = new StepHistory(verdicts);
    }

    ConditionHistory history() {
        return history;
    }

    Optional<CutOff> cutOff(Verdict verdict) {
        return cutOffs.computeIfAbsent(verdict, this::findCutOff);
    }

    private Optional<CutOff> findCutOff(Verdict verdict) {
        Job job = verdicts.jobOf(verdict);
        if (!job.definition().hasParents() || (verdict.state().isDone() && !verdict.isAdded())) {
            return Optional.empty();
        }
        // First, since a new result would not help against a parameter.
        return byParameters(verdict).or(() -> byParents(job, verdict));
    }

    private Optional<CutOff> byParents(Job job, Verdict verdict) {
        ParentVerdicts parents = verdicts.parentsOf(job, verdict.unit());
        List<Verdict> untaken = parents.deadEnds();
        if (!untaken.isEmpty() && parents.all().anyMatch(this::isUnreached)) {
            return Optional.empty(); // a failure above explains why it is undone
        } else if (!untaken.isEmpty()) {
            Set<Verdict> above =
                    Lineage.reachable(untaken, each -> each.isUntaken() ? verdicts.above(each) : List.of());
            if (!verdict.isAdded() && areLeftOutByParameters(above)) {
                return Optional.of(new CutOff(verdict, List.of()));
            }
            return byResults(
                    verdict,
                    above.stream()
                            .filter(each -> !verdict.isAdded()
                                    && !each.isUntaken()
                                    && each.run().isPresent()));
        }
        return whyLeftOut(job.definition(), verdict)
                .flatMap(why -> why.parents().stream().findFirst())
                .flatMap(fork -> byCondition(verdict, parents, fork));
    }

    /** Whether its last chain run did not get to it, although its verdict may show an earlier run. */
    private boolean isUnreached(Verdict verdict) {
        return verdicts.decisionOf(verdict)
                .filter(decision -> decision.state() == StepState.NOT_REACHED
                        && !decision.end().isNotNeeded())
                .filter(decision -> verdict.runs().stream().allMatch(run -> run.version() <= decision.version()))
                .isPresent();
    }

    /** Whether this work follows a branch that was left out, and that today's conditions would take. */
    boolean followsReopenedBranch(Verdict work) {
        List<Verdict> topmost = Lineage.reachable(
                        List.of(work),
                        each -> verdicts.parentsOf(verdicts.jobOf(each), each.unit())
                                .deadEnds())
                .stream()
                .filter(each -> each.isUntaken()
                        && verdicts.parentsOf(verdicts.jobOf(each), each.unit())
                                .deadEnds()
                                .isEmpty())
                .toList();
        return topmost.stream().anyMatch(this::isOpen);
    }

    /** Whether no new result would take one of these branches. */
    private boolean areLeftOutByParameters(Set<Verdict> branches) {
        List<StepReason> reasons = branches.stream()
                .filter(Verdict::isUntaken)
                .flatMap(branch -> verdicts.decisionOf(branch).stream()
                        .filter(decision -> decision.reason().code().equals(StepReason.WHEN))
                        .map(decision -> whyLeftOut(verdicts.jobOf(branch).definition(), branch)
                                .orElse(StepReason.NONE)))
                .toList();
        return !reasons.isEmpty()
                && reasons.stream()
                        .allMatch(why -> why.code().equals(StepReason.WHEN)
                                && why.parents().isEmpty());
    }

    /** Whether today's conditions leave out this work, and start a branch in its place that has not run for the same input. */
    boolean isReplaced(Verdict verdict) {
        Job job = verdicts.jobOf(verdict);
        return whyLeftOut(job.definition(), verdict).stream()
                .flatMap(why -> why.parents().isEmpty()
                        ? forkByParameters(verdict)
                        : verdicts
                                .parentsOf(job, verdict.unit())
                                .last(why.parents().get(0))
                                .stream()
                                .flatMap(this::branchesAfter))
                .anyMatch(branch ->
                        (branch.isAdded() ? !steps.mayBeRenamed(branch) : wasNotTaken(branch)) && isOpen(branch));
    }

    /** Whether no present value contradicts its {@code when}, or one that it has had since this work began. A key may be missing. */
    boolean meetsSomeCondition(Verdict verdict) {
        return Stream.concat(Stream.of(verdicts.jobOf(verdict).definition()), history.conditions(verdict))
                .anyMatch(definition -> whyNot(definition, verdict).isEmpty()
                        || testedValues(definition, verdict).stream().allMatch(BranchRule.TestedValue::allowed));
    }

    List<BranchRule.TestedValue> testedValues(JobDefinition definition, Verdict verdict) {
        return BranchRule.appliesTo(definition)
                ? ruleFor(definition, verdict).testedValues(storedParams(verdict))
                : List.of();
    }

    private BranchRule ruleFor(JobDefinition definition, Verdict verdict) {
        return new BranchRule(
                definition,
                verdicts.parentsOf(verdicts.jobOf(verdict), verdict.unit()).ends());
    }

    /** Undone work that the leader would leave out if these ran again. New results are judged by today's conditions. */
    Optional<CutOff> droppedBy(List<Verdict> restarted) {
        Set<Verdict> renewed = new LinkedHashSet<>();
        for (Verdict each : restarted) {
            if (!renewed.contains(each)) {
                verdicts.withAllBelow(verdicts.jobOf(each), each.unit()).forEach(renewed::add);
            }
        }
        // A join would run with the old success of a stale branch that is cut off.
        Stream<Verdict> staleInputs = renewed.stream()
                .filter(each -> !each.state().isDone())
                .flatMap(each -> verdicts.above(each).stream())
                .filter(parent -> parent.state() == VerdictState.STALE);
        return Stream.concat(renewed.stream(), staleInputs)
                .flatMap(each -> cutOff(each).or(() -> closedGate(each)).stream())
                .filter(cut -> cut.deadEnds().stream().noneMatch(renewed::contains))
                .findFirst();
    }

    /** The branch that the result of this failed run took before an edit, if it takes none now. */
    Optional<CutOff> droppedByResultOf(Verdict failed, ParentEnd end) {
        Predicate<JobDefinition> takes = job -> job.needs().stream()
                .anyMatch(need ->
                        need.job().equals(failed.job()) && !need.when().isEmpty() && BranchRule.holds(need, end));
        List<Verdict> branches = branchesAfter(failed).toList();
        if (branches.stream().map(branch -> verdicts.jobOf(branch).definition()).anyMatch(takes)) {
            return Optional.empty();
        }
        return branches.stream()
                .filter(branch ->
                        !branch.state().isDone() && history.conditions(branch).anyMatch(takes))
                .findFirst()
                .map(branch -> new CutOff(branch, List.of(failed)));
    }

    /** A success above undone work, which its parameters would not start a second time. */
    private Optional<CutOff> closedGate(Verdict verdict) {
        return verdict.state() == VerdictState.SUCCESS
                ? byParameters(verdict).filter(cut -> leadsToUndoneWork(verdict))
                : Optional.empty();
    }

    /** The job from which a resume can redo that work; empty if only a new run of the pipeline can. */
    Optional<Verdict> restartPoint(CutOff cut) {
        return restartPoints.computeIfAbsent(cut.deadEnds(), this::findRestartPoint);
    }

    private Optional<Verdict> findRestartPoint(List<Verdict> deadEnds) {
        Set<Verdict> tried = new HashSet<>();
        List<Verdict> points = deadEnds;
        while (points.size() == 1 && tried.add(points.get(0))) {
            Verdict point = points.get(0);
            Job job = verdicts.jobOf(point);
            // An edit may have cut off that job too, or other work below it.
            Optional<List<Verdict>> instead = whyLeftOut(job.definition(), point)
                    .map(why -> why.parents().stream()
                            .flatMap(fork -> verdicts.parentsOf(job, point.unit()).last(fork).stream())
                            .toList())
                    .or(() -> droppedBy(List.of(point)).map(CutOff::deadEnds));
            if (instead.isEmpty()) {
                return Optional.of(point);
            }
            points = instead.get();
        }
        return Optional.empty();
    }

    /** Whether a new job above this work may stand in place of a deleted one that had succeeded, as after a rename. */
    boolean hasReplacedParent(Verdict verdict, ParentVerdicts parents) {
        Set<Verdict> added = withAddedAbove(parents.added().toList());
        return !added.isEmpty()
                && (added.stream().anyMatch(steps::mayRepeatSuccess)
                        || Stream.concat(Stream.of(verdict), added.stream().flatMap(verdicts::followers))
                                .anyMatch(this::hasLostSuccessfulParent));
    }

    private boolean hasLostSuccessfulParent(Verdict work) {
        Stream<JobName> used =
                work.run().stream().flatMap(run -> run.used().stream()).map(UsedRun::parent);
        Stream<JobName> former = history.definitions(work).limit(1).flatMap(old -> old.parents().stream());
        return Stream.concat(used, former).anyMatch(parent -> steps.isDeletedSuccess(parent, work));
    }

    /** These jobs, and the added ones that have to run before them. */
    Set<Verdict> withAddedAbove(List<Verdict> work) {
        return Lineage.reachable(
                work,
                each -> verdicts.parentsOf(verdicts.jobOf(each), each.unit())
                        .added()
                        .toList());
    }

    private static Optional<CutOff> byResults(Verdict verdict, Stream<Verdict> deadEnds) {
        return Optional.of(new CutOff(verdict, deadEnds.toList()))
                .filter(cut -> !cut.deadEnds().isEmpty());
    }

    /** @param fork the parent among whose followers the leader would look for another branch */
    private Optional<CutOff> byCondition(Verdict verdict, ParentVerdicts parents, JobName fork) {
        if (opensAnotherBranch(parents.last(fork).stream().flatMap(this::branchesAfter))) {
            return Optional.empty();
        }
        Map<JobName, ParentEnd> ends = parents.ends();
        return byResults(
                verdict,
                parents.job().definition().needs().stream()
                        .filter(need -> ends.containsKey(need.job()) && !BranchRule.holds(need, ends.get(need.job())))
                        .flatMap(need -> parents.last(need.job()).stream())
                        .filter(parent -> wasNeeded(verdict, used -> isRunOf(parent, used))));
    }

    private Optional<CutOff> byParameters(Verdict verdict) {
        JobDefinition job = verdicts.jobOf(verdict).definition();
        if (!job.isSet(JobFields.WHEN)) {
            return Optional.empty();
        }
        Map<String, String> params = storedParams(verdict);
        BranchRule rule = new BranchRule(job, Map.of());
        boolean isCut = rule.rejects(params)
                ? history.conditions(verdict)
                        .anyMatch(old -> !new BranchRule(old, Map.of()).rejects(params)
                                && whyLeftOut(old, verdict).isEmpty())
                : rule.whyNotAfter(params).isPresent()
                        && wasNeeded(verdict, used -> true)
                        && !opensAnotherBranch(forkByParameters(verdict));
        return isCut ? Optional.of(new CutOff(verdict, List.of())) : Optional.empty();
    }

    private Stream<Verdict> forkByParameters(Verdict verdict) {
        return verdicts.firstJobs(verdict)
                .flatMap(first -> verdicts.withAllBelow(verdicts.jobOf(first), first.unit()))
                .filter(each -> verdicts.jobOf(each).definition().isSet(JobFields.WHEN));
    }

    /** Why the leader would leave this work out by the {@code when} of that definition. */
    private Optional<StepReason> whyLeftOut(JobDefinition definition, Verdict verdict) {
        return whyNot(definition, verdict).filter(why -> why.code().equals(StepReason.WHEN));
    }

    private Optional<StepReason> whyNot(JobDefinition definition, Verdict verdict) {
        return BranchRule.appliesTo(definition)
                ? ruleFor(definition, verdict).whyNotAfter(storedParams(verdict))
                : Optional.empty();
    }

    Map<String, String> storedParams(Verdict verdict) {
        Map<String, String> params = new HashMap<>();
        // Its own run knows them if those above are forgotten.
        Stream.concat(verdicts.firstJobs(verdict), Stream.of(verdict))
                .flatMap(each -> each.run().flatMap(OutcomeRecord::run).flatMap(OutcomeRecord.Run::params).stream())
                .forEach(params::putAll);
        return params;
    }

    /**
     * Whether only an edit can leave out this undone work: it has met its {@code when} before, or meets an earlier one.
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
        boolean wasStarted = UNFINISHED.contains(verdict.state())
                && verdict.run().stream().flatMap(run -> run.used().stream()).anyMatch(cause);
        return wasDropped
                || wasStarted
                || hasLostBranch(verdict)
                || (wasTakenBeforeEdit(verdict) && !isRuledOutAbove(verdict));
    }

    private boolean wasTakenBeforeEdit(Verdict step) {
        return history.conditions(step).anyMatch(old -> whyLeftOut(old, step).isEmpty()) || lacksMovedValue(step);
    }

    /** Whether it waits for a step that has not been judged yet, and that no condition of its own would take. */
    boolean isRuledOutAbove(Verdict step) {
        return Lineage.reachable(awaitedParents(step), this::awaitedParents).stream()
                .anyMatch(parent -> !meetsSomeCondition(parent));
    }

    /** The unreached parents without whose success the step does not run. */
    private List<Verdict> awaitedParents(Verdict step) {
        Job job = verdicts.jobOf(step);
        ParentVerdicts parents = verdicts.parentsOf(job, step.unit());
        return job.definition().needs().stream()
                .filter(need -> need.on() == Need.Outcome.SUCCESS && !need.optional() && !ParentVerdicts.needsAny(job))
                .flatMap(need -> parents.last(need.job()).stream())
                .filter(parent -> parent.state() == VerdictState.NOT_REACHED)
                .toList();
    }

    /** Whether the leader has found that for the present input. */
    private boolean hasLostBranch(Verdict verdict) {
        return verdict.reason().equals(StepReason.NO_BRANCH)
                && verdicts.decisionOf(verdict)
                        .filter(decision -> verdicts.above(verdict).stream()
                                .flatMap(parent -> parent.run().stream())
                                .noneMatch(run -> run.stamp()
                                        .at()
                                        .isAfter(decision.stamp().at())))
                        .isPresent();
    }

    /** Whether an edit has moved a condition down to this step, without the value that met it above. */
    private boolean lacksMovedValue(Verdict step) {
        boolean wasOpen = history.wasCreated(step)
                || history.definitions(step)
                        .anyMatch(old -> whyLeftOut(old, step).isEmpty());
        if (!wasOpen) {
            return false;
        }
        Set<String> removed =
                history.lostInMoveTo(step).map(BranchRule.TestedValue::digest).collect(Collectors.toSet());
        return testedValues(verdicts.jobOf(step).definition(), step).stream()
                .anyMatch(value -> !value.allowed() && removed.contains(value.digest()));
    }

    private static boolean isRunOf(Verdict parent, UsedRun used) {
        return used.parent().equals(parent.job())
                && parent.run().filter(run -> run.group() == used.group()).isPresent();
    }

    private Stream<Verdict> branchesAfter(Verdict parent) {
        Predicate<Need> isCondition =
                need -> need.job().equals(parent.job()) && !need.when().isEmpty();
        return branchesByFork
                .computeIfAbsent(
                        parent,
                        fork -> verdicts.followers(fork)
                                .filter(branch -> verdicts.jobOf(branch).definition().needs().stream()
                                        .anyMatch(isCondition))
                                .toList())
                .stream();
    }

    private boolean opensAnotherBranch(Stream<Verdict> fork) {
        return fork.filter(this::wasNotTaken).anyMatch(this::isOpen);
    }

    /** Whether today's conditions take this branch with its present input. */
    boolean isOpen(Verdict branch) {
        Job job = verdicts.jobOf(branch);
        return verdicts.parentsOf(job, branch.unit()).deadEnds().isEmpty()
                && whyLeftOut(job.definition(), branch).isEmpty();
    }

    private boolean wasNotTaken(Verdict branch) {
        return notTaken.computeIfAbsent(branch, this::isUntried);
    }

    /**
     * A branch that has run for this input, or was due to, is no new one even if edits have closed and reopened it. One that was
     * added since counts only with undone work below it, since a repair would not run it otherwise.
     */
    private boolean isUntried(Verdict branch) {
        if (branch.isAdded()) {
            return isRunByRepair(branch) && !steps.mayBeRenamed(branch);
        } else if (branch.state() == VerdictState.NOT_REACHED
                && branch.runs().isEmpty()
                && history.wasCreated(branch)) {
            return !steps.mayBeRenamed(branch); // a later run of its parent has made it due
        }
        List<JobDefinition> earlier = history.conditions(branch).toList();
        boolean tookIt =
                earlier.stream().anyMatch(old -> whyLeftOut(old, branch).isEmpty());
        boolean hasRun = !branch.runs().isEmpty();
        return branch.isUntaken()
                ? !(hasRun && tookIt)
                : branch.state().needsRepair() && !earlier.isEmpty() && !tookIt && !hasRun;
    }

    /** A repair runs an added job only if undone work follows it directly, or through other added jobs. */
    private boolean isRunByRepair(Verdict added) {
        return Lineage.reachable(
                        List.of(added),
                        each -> each.isAdded() ? verdicts.followers(each).toList() : List.of())
                .stream()
                .anyMatch(each -> each.state().needsRepair());
    }

    private boolean leadsToUndoneWork(Verdict step) {
        return verdicts.withAllBelow(verdicts.jobOf(step), step.unit())
                .anyMatch(each -> each.state().needsRepair());
    }

    /** Whether undone work below would not be needed once this is left out. */
    private boolean cutsOffUndoneWork(Verdict leftOut) {
        return verdicts.followers(leftOut)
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
}
