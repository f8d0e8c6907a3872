package io.dkron.core.verdict;

import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.BranchRule.TestedValue;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.BranchGuard;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the undone work that a rerun must not leave out, with the values that it was needed for. The leader has no verdicts, so
 * the request brings this list (protocol P52). For one request.
 */
public final class BranchGuardBuilder {
    private final VerdictReader verdicts;
    private final PipelineEditRule edits;
    private final Map<Verdict, Boolean> cutOff = new HashMap<>();
    private final Map<Verdict, Boolean> replaced = new HashMap<>();
    private final Map<Verdict, List<TestedValue>> retiredBelow = new HashMap<>();
    private final Map<Verdict, List<String>> tested = new HashMap<>();

    public BranchGuardBuilder(VerdictReader verdicts) {
        this.verdicts = verdicts;
        edits = new PipelineEditRule(verdicts);
    }

    /** The input of a run by hand, with the recorded work that its time names, and the guard for what that has left undone. */
    public RunInput forRun(Job job, RunInput input) {
        Optional<WorkUnit> unit = input.at().flatMap(at -> verdicts.repeatedBy(job, at, input.params()));
        BranchGuard guard =
                input.alone() || !hasConditionsBelow(job) ? BranchGuard.NONE : below(job, input.at(), input.params());
        return unit.map(input::withUnit)
                .orElse(input)
                .withContext(input.context().withGuard(guard));
    }

    /** The draft of a backfill with followers, with the guards of its recorded instants. */
    public BackfillDraft forBackfill(Job job, BackfillRequest request, BackfillDraft draft) {
        if (!hasConditionsBelow(job)) {
            return draft;
        }
        Validated<BackfillPlan> selected = verdicts.source()
                .backfills()
                .apply(job)
                .plan(
                        draft,
                        request,
                        verdicts.source().graph().timetables().apply(job).zone());
        if (!selected.problems().isEmpty()) {
            return draft;
        }
        BackfillPlan plan = selected.orThrow();
        Map<Instant, BranchGuard> guards = new HashMap<>();
        for (Instant at : plan.instants()) {
            BranchGuard guard = plan.unitOf(at)
                    .map(unit -> below(job, unit))
                    .orElseGet(() -> below(job, Optional.of(at), draft.params().orThrow()));
            if (!guard.equals(BranchGuard.NONE)) {
                guards.put(at, guard);
            }
        }
        return draft.guardedBy(guards);
    }

    private boolean hasConditionsBelow(Job job) {
        return hasConditions(verdicts.source().withDescendants(job.name()));
    }

    private BranchGuard below(Job job, Optional<Instant> at, Map<String, String> params) {
        return verdicts.redoneBy(job, at, params).map(unit -> below(job, unit)).orElse(BranchGuard.NONE);
    }

    private BranchGuard below(Job job, WorkUnit unit) {
        return of(
                verdicts.withAllBelow(job, unit),
                verdicts.of(job, unit)
                        .chainRun()
                        .flatMap(verdicts.index()::chainRun)
                        .map(ChainRun::guard)
                        .orElse(BranchGuard.NONE));
    }

    /** The chain run with the guard for a resume or a mark. @param jobs those of its steps */
    ChainRun forResume(ChainRun run, List<Job> jobs) {
        List<Job> above = Lineage.reachable(
                        jobs.stream().map(Job::name).toList(),
                        name -> find(name)
                                .map(job -> job.definition().parents())
                                .orElse(List.of()))
                .stream()
                .flatMap(name -> find(name).stream())
                .toList();
        return run.withGuard(
                hasConditions(above)
                        ? of(jobs.stream().map(job -> verdicts.of(job, run)), run.guard())
                        : BranchGuard.NONE);
    }

    private static boolean hasConditions(List<Job> jobs) {
        return jobs.stream().map(Job::definition).anyMatch(BranchRule::appliesTo);
    }

    private BranchGuard of(Stream<Verdict> work, BranchGuard earlier) {
        Map<JobName, Set<String>> needed = new LinkedHashMap<>();
        work.filter(verdict -> !verdict.state().isDone())
                .sorted(Comparator.comparing(verdict -> !isCutOff(verdict)))
                .forEach(verdict -> valuesFor(verdict, earlier)
                        .filter(values -> !values.isEmpty())
                        .ifPresent(values -> needed.put(verdict.job(), values)));
        return BranchGuard.of(needed);
    }

    /** Empty unless the work is known to be needed. */
    private Optional<Set<String>> valuesFor(Verdict work, BranchGuard earlier) {
        Set<Verdict> path = Lineage.reachable(List.of(work), this::takenAbove);
        Optional<Set<String>> before = earlier.valuesOf(work.job());
        ParentVerdicts.Fulfilment fulfilment = parentsOf(work).fulfilment();
        boolean wasDue = fulfilment == ParentVerdicts.Fulfilment.MET
                || (fulfilment != ParentVerdicts.Fulfilment.NOT_NEEDED
                        && (before.isPresent() || !work.runs().isEmpty()));
        boolean isNeeded = (isCutOff(work) || (wasDue && path.stream().allMatch(this::wasTaken)))
                && path.stream().noneMatch(step -> replaced.computeIfAbsent(step, edits::isReplaced));
        return isNeeded ? Optional.of(values(work, path, before.orElse(Set.of()))) : Optional.empty();
    }

    /** The parents that lead to it, or did so until a rerun failed above them. */
    private List<Verdict> takenAbove(Verdict step) {
        ParentVerdicts parents = parentsOf(step);
        Stream<Verdict> undone = parents.all()
                .filter(parent -> !parent.state().isDone() && !parent.runs().isEmpty());
        return Stream.concat(parents.met(), undone).toList();
    }

    /**
     * A value is unknown if its result has expired or lacks the key, or if the last rerun failed or left out the job that gives it. It was then one that
     * an edit has taken from a condition, or the one in the last guard.
     */
    private Set<String> values(Verdict work, Set<Verdict> path, Set<String> before) {
        Set<Verdict> above = Lineage.reachable(List.of(work), verdicts::above);
        Set<String> known =
                above.stream().flatMap(step -> testedBy(step).stream()).collect(Collectors.toSet());
        Set<String> keys = known.stream().map(TestedValue::keyOf).collect(Collectors.toSet());
        boolean isSameInput =
                before.stream().allMatch(value -> known.contains(value) || !keys.contains(TestedValue.keyOf(value)));
        Stream<String> retired = above.stream()
                .filter(step -> path.contains(step) || !step.runs().isEmpty())
                .flatMap(edits::retiredValues)
                .map(TestedValue::digest);
        Predicate<String> isUnknown = value -> !keys.contains(TestedValue.keyOf(value));
        // If the pipeline's values were renamed, a parent that is not fixed yet may give any of the old ones.
        boolean isRenamed = isCutOff(work) || path.stream().anyMatch(step -> !edits.isOpen(step));
        Stream<String> ofOtherBranches = above.stream()
                .filter(step -> isRenamed && !step.equals(work))
                .flatMap(step -> retiredBelow
                        .computeIfAbsent(step, fork -> edits.retiredBelow(fork).toList())
                        .stream())
                .map(TestedValue::digest);
        return Stream.of(
                        known.stream(),
                        isRenamed ? retired : retired.filter(isUnknown),
                        ofOtherBranches,
                        before.stream().filter(isUnknown).filter(any -> isSameInput))
                .flatMap(Function.identity())
                .collect(Collectors.toSet());
    }

    /** Whether its present input takes this branch, or did so before an edit. */
    private boolean wasTaken(Verdict step) {
        return edits.meetsSomeCondition(step) || isCutOff(step);
    }

    private boolean isCutOff(Verdict step) {
        return cutOff.computeIfAbsent(step, any -> edits.cutOff(step).isPresent());
    }

    private List<String> testedBy(Verdict step) {
        return tested.computeIfAbsent(
                step,
                any -> edits.testedValues(verdicts.jobOf(step).definition(), step).stream()
                        .map(TestedValue::digest)
                        .toList());
    }

    private ParentVerdicts parentsOf(Verdict step) {
        return verdicts.parentsOf(verdicts.jobOf(step), step.unit());
    }

    private Optional<Job> find(JobName name) {
        return verdicts.source().graph().jobs().apply(name);
    }
}
