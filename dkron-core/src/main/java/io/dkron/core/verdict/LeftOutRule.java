package io.dkron.core.verdict;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.outcome.OutcomeRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges the stored results and parameters of a day by today's conditions (protocol P52). */
record LeftOutRule(VerdictReader verdicts) {
    /** The decisions that the leader makes only about a step whose conditions are met. */
    private static final Set<StepState> AFTER_CONDITIONS =
            Set.of(StepState.FAILED, StepState.SKIPPED, StepState.CANCELLED);

    /**
     * A stored value that keeps a step from running.
     *
     * @param step the one whose result has the value, or whose {@code when} tests the parameter
     * @param isParameter a repair and a resume keep the day's parameters, so only a new run can have another value
     */
    record Fork(Verdict step, boolean isParameter) {
        /** A step that is stale or has failed will run again, and its new result decides. */
        boolean holds() {
            return isParameter || step.state() == VerdictState.SUCCESS;
        }
    }

    /**
     * A fork that would drop one of these steps, or leave out a chosen one, and that gets no new value.
     *
     * @param chosen the steps that a person wants to run again, with all below them
     */
    Optional<Fork> bypassedFork(Stream<Verdict> steps, Collection<Verdict> chosen) {
        Set<Verdict> repeated = chosen.stream()
                .flatMap(step -> verdicts.withAllBelow(verdicts.jobOf(step), step.unit()))
                .collect(Collectors.toSet());
        return Stream.concat(chosen.stream().map(this::forksLeavingOut), steps.map(this::forksDropping))
                .flatMap(List::stream)
                .filter(fork -> fork.isParameter() || !repeated.contains(fork.step()))
                .findFirst();
    }

    /** The forks that would leave out this step although it is undone and was needed. Only an edit has that effect. */
    List<Fork> forksDropping(Verdict step) {
        List<Fork> forks = step.isUndone() ? forksLeavingOut(step) : List.of();
        return !forks.isEmpty() && wasNeeded(step, forks) ? forks : List.of();
    }

    /** A failure above also keeps the branches from being reached that the day would never have taken. */
    private boolean wasNeeded(Verdict step, List<Fork> forks) {
        return isCutOff(step)
                || forks.stream().allMatch(fork -> hasPassed(step, fork))
                || (byCondition(verdicts.jobOf(step).definition(), step).anyMatch(Fork::holds)
                        && metEarlierCondition(step));
    }

    /** Whether it follows only untaken branches now, and no failure above explains why it is undone. */
    private boolean isCutOff(Verdict step) {
        return !parentsOf(step).deadEnds().isEmpty()
                && Lineage.reachable(verdicts.above(step), verdicts::above).stream()
                        .noneMatch(Verdict::isUndone);
    }

    /** Whether the step has started, or was about to, with the value that the fork has now. */
    private boolean hasPassed(Verdict step, Fork fork) {
        Optional<OutcomeRecord> decision = verdicts.decisionOf(step)
                .filter(each -> AFTER_CONDITIONS.contains(each.state())
                        && !each.reason().code().equals(StepReason.MISSING_KEY));
        return Stream.concat(step.run().stream(), decision.stream())
                .anyMatch(own -> fork.isParameter()
                        || fork.step().run().stream()
                                .noneMatch(run ->
                                        run.stamp().at().isAfter(own.stamp().at())));
    }

    private boolean metEarlierCondition(Verdict step) {
        return Stream.concat(step.run().stream(), verdicts.decisionOf(step).stream())
                .flatMap(own -> verdicts.changesAfter(step.job(), own.stamp().at()))
                .flatMap(change -> change.before().stream())
                .anyMatch(old -> byCondition(old.definition(), step).findAny().isEmpty());
    }

    /** The forks that keep the step from running, also through the steps above it that have not run. Empty if it would run. */
    List<Fork> forksLeavingOut(Verdict step) {
        Map<Verdict, List<Fork>> known = new HashMap<>();
        for (Verdict each : Lineage.reachable(List.of(step), this::parentsWithoutRun)) {
            List<Fork> forks = Stream.concat(
                            byCondition(verdicts.jobOf(each).definition(), each), byParents(each, known))
                    .toList();
            if (forks.isEmpty() && each.isUntaken() && !each.equals(step)) {
                // Today's conditions would take this branch, but it stays untaken until its parents run again.
                forks = verdicts.above(each).stream()
                        .map(parent -> new Fork(parent, false))
                        .toList();
            }
            known.put(each, forks.stream().filter(Fork::holds).distinct().toList());
        }
        return known.get(step);
    }

    private List<Verdict> parentsWithoutRun(Verdict step) {
        return verdicts.above(step).stream()
                .filter(parent -> parent.isUntaken() || parent.reason().equals(StepReason.ADDED))
                .toList();
    }

    private Stream<Fork> byCondition(JobDefinition job, Verdict step) {
        if (!job.hasParents() || !BranchRule.appliesTo(job)) {
            return Stream.empty();
        }
        ParentVerdicts parents = parentsOf(step);
        Map<String, String> params = verdicts.storedParams(step);
        if (new BranchRule(job, Map.of()).whyNotAfter(params).isPresent()) {
            return Stream.of(new Fork(step, true)); // first, since a new result would not help against it
        }
        Map<JobName, ParentEnd> ends = parents.ends();
        if (new BranchRule(job, ends)
                .whyNotAfter(params)
                .filter(why -> why.code().equals(StepReason.WHEN))
                .isEmpty()) {
            return Stream.empty();
        }
        return job.needs().stream()
                .filter(need -> ends.containsKey(need.job()) && !BranchRule.holds(need, ends.get(need.job())))
                .flatMap(need -> parents.last(need.job()).stream())
                .map(parent -> new Fork(parent, false));
    }

    private Stream<Fork> byParents(Verdict step, Map<Verdict, List<Fork>> known) {
        ParentVerdicts parents = parentsOf(step);
        List<Need> needs = parents.job().definition().needs();
        Map<Need, List<Fork>> unmet = new HashMap<>();
        for (Need need : needs) {
            parents.last(need.job())
                    .map(known::get)
                    .filter(forks -> !forks.isEmpty() && need.on() == Need.Outcome.SUCCESS)
                    .ifPresent(forks -> unmet.put(need, forks));
        }
        return needs.stream()
                .filter(unmet::containsKey)
                .filter(need ->
                        unmet.size() == needs.size() || !(need.optional() || ParentVerdicts.needsAny(parents.job())))
                .flatMap(need -> unmet.get(need).stream());
    }

    private ParentVerdicts parentsOf(Verdict step) {
        return verdicts.parentsOf(verdicts.jobOf(step), step.unit());
    }
}
