package io.dkron.core.verdict;

import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.BranchGuard;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final Map<Verdict, List<String>> tested = new HashMap<>();

    public BranchGuardBuilder(VerdictReader verdicts) {
        this.verdicts = verdicts;
        edits = new PipelineEditRule(verdicts);
    }

    /** The input of a run by hand, with the recorded work that its time names, and the guard for what that has left undone. */
    public RunInput forRun(Job job, RunInput input) {
        Optional<WorkUnit> unit = input.at().flatMap(at -> verdicts.repeatedBy(job, at, input.params()));
        BranchGuard guard = unit.filter(any -> !input.alone() && hasConditionsBelow(job))
                .map(work -> below(job, work))
                .orElse(BranchGuard.NONE);
        return unit.map(input::withUnit)
                .orElse(input)
                .withContext(input.context().withGuard(guard));
    }

    /** The draft of a backfill with followers, with the guards of its recorded instants. */
    public BackfillDraft forBackfill(Job job, BackfillDraft draft) {
        if (!draft.problems().isEmpty() || !hasConditionsBelow(job)) {
            return draft;
        }
        Map<Instant, BranchGuard> guards = new HashMap<>();
        for (Instant at : draft.plan().orThrow().instants()) {
            verdicts.repeatedBy(job, at, draft.params().orThrow())
                    .map(unit -> below(job, unit))
                    .filter(guard -> !guard.equals(BranchGuard.NONE))
                    .ifPresent(guard -> guards.put(at, guard));
        }
        return draft.guardedBy(guards);
    }

    private boolean hasConditionsBelow(Job job) {
        return hasConditions(verdicts.source().withDescendants(job.name()));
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
        Set<Verdict> path =
                Lineage.reachable(List.of(work), each -> parentsOf(each).met().toList());
        if (path.stream().anyMatch(step -> replaced.computeIfAbsent(step, edits::isReplaced))) {
            return Optional.empty();
        }
        ParentVerdicts.Fulfilment fulfilment = parentsOf(work).fulfilment();
        boolean isNeeded = isCutOff(work)
                || (fulfilment == ParentVerdicts.Fulfilment.MET && path.stream().allMatch(this::wasTaken));
        if (isNeeded) {
            return Optional.of(Lineage.reachable(List.of(work), verdicts::above).stream()
                    .flatMap(each -> testedBy(each).stream())
                    .collect(Collectors.toSet()));
        }
        // If a rerun has failed above it, the result that it was needed for is no longer the newest.
        return fulfilment == ParentVerdicts.Fulfilment.MET || fulfilment == ParentVerdicts.Fulfilment.NOT_NEEDED
                ? Optional.empty()
                : earlier.valuesOf(work.job());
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
                any -> new BranchRule(
                                verdicts.jobOf(step).definition(),
                                parentsOf(step).ends())
                        .testedValues(edits.storedParams(step)).stream()
                                .map(BranchRule.TestedValue::digest)
                                .toList());
    }

    private ParentVerdicts parentsOf(Verdict step) {
        return verdicts.parentsOf(verdicts.jobOf(step), step.unit());
    }

    private Optional<Job> find(JobName name) {
        return verdicts.source().graph().jobs().apply(name);
    }
}
