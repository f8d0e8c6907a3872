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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the undone work that a rerun must not leave out, with the values that it was needed for. The leader has no verdicts, so
 * the request brings this list (protocol P52). For one request. Its methods throw {@link GuardLimitException} if the list has no room
 * for the work that an edit has put at risk.
 */
public final class BranchGuardBuilder {
    /**
     * @param values as in {@link BranchGuard}
     * @param atRisk whether an edit that is already saved can make a rerun leave the step out
     */
    private record Entry(Set<String> values, boolean atRisk) {}

    private final VerdictReader verdicts;
    private final PipelineEditRule edits;
    private final ConditionHistory history;
    private final Map<Verdict, Boolean> replaced = new HashMap<>();
    private final Map<Verdict, List<TestedValue>> retiredBelow = new HashMap<>();
    private final Map<Verdict, List<String>> tested = new HashMap<>();
    private final Map<Verdict, Entry> successes = new HashMap<>();

    public BranchGuardBuilder(VerdictReader verdicts) {
        this.verdicts = verdicts;
        edits = new PipelineEditRule(verdicts);
        history = edits.history();
    }

    /** The input of a run by hand, with the recorded work that its time names, and the guard for what that has left undone. */
    public RunInput forRun(Job job, RunInput input) {
        Optional<WorkUnit> unit = input.at().flatMap(at -> verdicts.repeatedBy(job, at, input.params()));
        BranchGuard guard = input.alone() || !hasConditionsBelow(job)
                ? BranchGuard.NONE
                : unit.map(recorded -> below(job, recorded)).orElseGet(() -> below(job, input.at(), input.params()));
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

    /** The chain run with the guard for a resume or a mark. @param steps the jobs of its steps */
    ChainRun forResume(ChainRun run, List<Job> steps) {
        List<Job> jobs =
                Stream.concat(steps.stream(), insertedAndCutOff(run, steps)).toList();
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

    /** The jobs that have no step yet, but get one in the resume, and whose condition would drop undone work. */
    private Stream<Job> insertedAndCutOff(ChainRun run, List<Job> steps) {
        Set<JobName> names = steps.stream().map(Job::name).collect(Collectors.toSet());
        return verdicts.source().withDescendants(run.root()).stream()
                .filter(job -> !names.contains(job.name()) && BranchRule.appliesTo(job.definition()))
                .filter(job -> isCutOff(verdicts.of(job, run)));
    }

    private static boolean hasConditions(List<Job> jobs) {
        return jobs.stream().map(Job::definition).anyMatch(BranchRule::appliesTo);
    }

    private BranchGuard of(Stream<Verdict> work, BranchGuard earlier) {
        Map<JobName, Set<String>> needed = new LinkedHashMap<>();
        Map<JobName, Set<String>> unaffected = new LinkedHashMap<>();
        List<Verdict> undoneWork =
                work.filter(verdict -> !verdict.state().isDone()).toList();
        for (Verdict undone : undoneWork) {
            Set<Verdict> path = pathTo(undone);
            Optional<Set<String>> before = earlier.valuesOf(undone.job());
            Entry entry = isNeeded(undone, path, before.isPresent())
                    ? entry(undone, path, before.orElse(Set.of()))
                    : entryOfUnreached(undone, path);
            Set<String> keys = wildcardKeys(undone, path);
            Set<String> values = new HashSet<>(entry.values());
            values.addAll(keys);
            if (!values.isEmpty()) {
                (entry.atRisk() || !keys.isEmpty() ? needed : unaffected).put(undone.job(), values);
            }
        }
        if (BranchGuard.of(needed).steps().size() < needed.size()) {
            throw new GuardLimitException(needed.size(), undoneWork.get(0).at());
        }
        needed.putAll(unaffected); // only a later edit can make a rerun leave these out
        return BranchGuard.of(needed);
    }

    /** Whether the work is known to be needed. @param path the work and the steps that lead to it */
    private boolean isNeeded(Verdict work, Set<Verdict> path, boolean wasGuarded) {
        ParentVerdicts.Fulfilment fulfilment = parentsOf(work).fulfilment();
        boolean wasDue = fulfilment == ParentVerdicts.Fulfilment.MET
                || (fulfilment != ParentVerdicts.Fulfilment.NOT_NEEDED
                        && (wasGuarded || !work.runs().isEmpty()));
        return (isCutOff(work) || (wasDue && path.stream().allMatch(this::wasTaken))) && !isReplaced(path);
    }

    private boolean isReplaced(Set<Verdict> path) {
        return path.stream().anyMatch(step -> replaced.computeIfAbsent(step, edits::isReplaced));
    }

    /** The keys of which no value may leave the work out, since an edit has put them in its way. */
    private Set<String> wildcardKeys(Verdict work, Set<Verdict> path) {
        Set<String> keys = new HashSet<>(history.keysInPlaceOfRemovedParent(work));
        if (!work.runs().isEmpty()) {
            keys.addAll(history.addedKeys(work));
        }
        return keys.isEmpty() || isReplaced(path) ? Set.of() : keys;
    }

    private Entry entry(Verdict work, Set<Verdict> path, Set<String> before) {
        Set<Verdict> above = history.withAllAbove(work);
        boolean isLeftOut = isCutOff(work) || path.stream().anyMatch(step -> !edits.isOpen(step));
        Set<String> addedKeys = history.addedKeys(work);
        Set<String> values = new HashSet<>(addedKeys);
        values.addAll(values(work, above, path, isLeftOut, before));
        lostInMoveTo(work).forEach(values::add);
        return new Entry(values, isLeftOut || !addedKeys.isEmpty());
    }

    /**
     * A failure above has kept the work from being judged, so its own condition decides. It is guarded only against an edit of the
     * steps that have already led to it, and against a condition that has moved down.
     */
    private Entry entryOfUnreached(Verdict work, Set<Verdict> path) {
        ParentVerdicts parents = parentsOf(work);
        Stream<String> ofParents = parents.met()
                .filter(parent -> parent.state() == VerdictState.SUCCESS)
                .map(parent -> successes.computeIfAbsent(parent, any -> entry(parent, pathTo(parent), Set.of())))
                .filter(Entry::atRisk)
                .flatMap(entry -> entry.values().stream());
        Set<String> values = Stream.concat(ofParents, lostInMoveTo(work)).collect(Collectors.toSet());
        boolean mayBeNeeded = !values.isEmpty()
                && parents.fulfilment() != ParentVerdicts.Fulfilment.NOT_NEEDED
                && path.stream().allMatch(this::wasTaken)
                && !edits.isRuledOutAbove(work)
                && !isReplaced(path);
        return new Entry(mayBeNeeded ? values : Set.of(), true);
    }

    /** Also for the inserted steps directly above it, which count as done and so have no entry of their own. */
    private Stream<String> lostInMoveTo(Verdict work) {
        return edits.withAddedAbove(List.of(work)).stream()
                .flatMap(history::lostInMoveTo)
                .map(TestedValue::digest);
    }

    private Set<Verdict> pathTo(Verdict work) {
        return Lineage.reachable(List.of(work), this::takenAbove);
    }

    /** The parents that lead to it, or did so until a rerun failed above them. */
    private List<Verdict> takenAbove(Verdict step) {
        ParentVerdicts parents = parentsOf(step);
        Stream<Verdict> undone = parents.all()
                .filter(parent -> !parent.state().isDone() && !parent.runs().isEmpty());
        return Stream.concat(parents.met(), undone).toList();
    }

    /**
     * The digests of the values for which the work was needed. A key's value is unknown if its result has expired or lacks the key, or if the last
     * rerun failed or left out the job that gives it. It was then one that an edit has taken from a condition, or the one in the last guard.
     *
     * @param atRisk whether today's conditions would leave the work out
     * @param before the values in the last guard
     */
    private Set<String> values(
            Verdict work, Set<Verdict> above, Set<Verdict> path, boolean atRisk, Set<String> before) {
        Set<String> known =
                above.stream().flatMap(step -> testedBy(step).stream()).collect(Collectors.toSet());
        Set<String> keys = known.stream().map(TestedValue::keyOf).collect(Collectors.toSet());
        Predicate<String> isUnknown = value -> !keys.contains(TestedValue.keyOf(value));
        Set<String> values = new HashSet<>(known);
        retiredOn(above, path).filter(value -> atRisk || isUnknown.test(value)).forEach(values::add);
        if (atRisk) { // a parent that is not fixed yet may give the old value of any branch
            above.stream()
                    .filter(step -> !step.equals(work))
                    .flatMap(this::retiredBelow)
                    .forEach(values::add);
        }
        boolean isSameInput =
                before.stream().allMatch(isUnknown.or(known::contains).or(keys::contains));
        if (isSameInput) {
            before.stream().filter(isUnknown).forEach(values::add);
        }
        if (values.stream().anyMatch(isUnknown)) { // for a known value, isReplaced has decided this
            above.stream()
                    .filter(step -> !step.equals(work))
                    .flatMap(fork -> history.takenOverBelow(fork, above))
                    .map(TestedValue::digest)
                    .filter(isUnknown)
                    .forEach(values::remove);
        }
        return values;
    }

    /** The values that edits have taken from the conditions of those steps that are on the path or have run. */
    private Stream<String> retiredOn(Set<Verdict> steps, Set<Verdict> path) {
        return steps.stream()
                .filter(step -> path.contains(step) || !step.runs().isEmpty())
                .flatMap(step -> history.retiredOnPath(step, path))
                .map(TestedValue::digest);
    }

    private Stream<String> retiredBelow(Verdict fork) {
        return retiredBelow
                .computeIfAbsent(fork, any -> history.retiredBelow(fork).toList())
                .stream()
                .map(TestedValue::digest);
    }

    /** Whether its present input takes this branch, or did so before an edit. */
    private boolean wasTaken(Verdict step) {
        return edits.meetsSomeCondition(step) || isCutOff(step);
    }

    private boolean isCutOff(Verdict step) {
        return edits.cutOff(step).isPresent();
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
