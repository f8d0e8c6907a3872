package io.dkron.core.verdict;

import io.dkron.core.chain.StepReason;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the undone days that a repair or a resume must not simply continue (protocol P52). It never infers what an edit meant. If
 * {@code load} failed on 5 March and is gone now, {@code import} may be its new name or other work, and only a person knows which.
 * For one request.
 */
final class ChangedDayRule {
    private final VerdictReader verdicts;
    private final LeftOutRule conditions;
    private final Map<Verdict, Optional<ChangedDay>> byFirstJob = new HashMap<>();
    private final Map<Verdict, List<Verdict>> firstJobs = new HashMap<>();
    /** By first job, the digests of today's steps. */
    private final Map<JobName, Set<String>> present = new HashMap<>();

    ChangedDayRule(VerdictReader verdicts) {
        this.verdicts = verdicts;
        conditions = new LeftOutRule(verdicts);
    }

    /** The changed days that this work belongs to. It has a day of each of its first jobs. */
    Stream<ChangedDay> of(Verdict work) {
        return firstJobs(work).stream().flatMap(first -> byFirstJob.computeIfAbsent(first, this::find).stream());
    }

    /**
     * The changed days that concern a reader of this work: those on which some of it is undone, and those whose only undone step
     * is gone.
     */
    Stream<ChangedDay> among(Stream<Verdict> work) {
        return work.flatMap(each -> {
                    if (each.isUndone()) {
                        return of(each);
                    }
                    return days(verdicts.jobOf(each)).containsKey(each.unit().name())
                            ? of(each).filter(
                                            day -> stepsOf(day.first()).stream().noneMatch(Verdict::isUndone))
                            : Stream.empty();
                })
                .distinct();
    }

    /** Each after its parents. A join of a period is a step of the last day in that period. */
    List<Verdict> stepsOf(Verdict first) {
        return verdicts.withAllBelow(verdicts.jobOf(first), first.unit())
                .filter(step -> step.unit().span().isEmpty() || firstJobs(step).contains(first))
                .toList()
                .reversed();
    }

    private List<Verdict> firstJobs(Verdict work) {
        return firstJobs.computeIfAbsent(work, any -> verdicts.firstJobs(work).toList());
    }

    private Optional<ChangedDay> find(Verdict first) {
        Job root = verdicts.jobOf(first);
        List<Verdict> steps = stepsOf(first);
        List<Verdict> undone = steps.stream().filter(Verdict::isUndone).toList();
        if (undone.isEmpty()
                && recordsOf(root, first.unit())
                        .filter(day -> day.start().isEmpty() || !hasJoinRunSince(steps, day))
                        .noneMatch(day -> lacksAny(root, day.undone()))) {
            return Optional.empty();
        }
        boolean isUnderWay = steps.stream()
                .anyMatch(step ->
                        step.state() == VerdictState.RUNNING || step.reason().equals(Verdict.QUEUED));
        List<ChangedDay.Cause> causes = new ArrayList<>();
        Set<Verdict> start = new HashSet<>(undone);
        if (hasLostStep(root, first.unit()) || undone.stream().anyMatch(this::hasLostParent)) {
            causes.add(ChangedDay.Cause.STEP_GONE);
            steps.stream().filter(Verdict::isAdded).forEach(start::add);
        }
        List<LeftOutRule.Fork> forks = undone.stream()
                .flatMap(step -> conditions.forksDropping(step).stream())
                .toList();
        if (forks.stream().anyMatch(LeftOutRule.Fork::isParameter)) {
            return Optional.of(new ChangedDay(first, ChangedDay.Cause.LEFT_OUT, List.of(), isUnderWay));
        } else if (!forks.isEmpty()) {
            causes.add(ChangedDay.Cause.LEFT_OUT);
            forks.forEach(fork -> start.add(fork.step()));
        }
        if (hasOverwrittenFiles(first, undone)) {
            causes.add(ChangedDay.Cause.FILES_OVERWRITTEN);
            start.add(first);
        }
        if (hasLostWorkspace(first, undone)) {
            causes.add(ChangedDay.Cause.WORKSPACE_GONE);
            start.add(first);
        }
        return causes.stream().findFirst().map(cause -> new ChangedDay(first, cause, startable(start), isUnderWay));
    }

    /** Whether a step has found it gone, and the first job has not begun a new one since. */
    private static boolean hasLostWorkspace(Verdict first, List<Verdict> undone) {
        long begun = first.run().map(OutcomeRecord::version).orElse(0L);
        return undone.stream()
                .flatMap(step -> step.run().stream())
                .anyMatch(run -> run.version() > begun && run.reason().code().equals(StepReason.WORKSPACE_GONE));
    }

    /** Below a join, the repair may have used the chain run of another first job, which leaves this one's records alone. */
    private boolean hasJoinRunSince(List<Verdict> steps, DayRecord day) {
        return steps.stream()
                .filter(step -> firstJobs(step).size() > 1)
                .flatMap(step -> step.run().stream())
                .anyMatch(run -> !run.chain().isEmpty() && run.stamp().at().isAfter(day.written()));
    }

    /** The topmost of these steps. One that today's conditions would leave out gives way to the step whose result decides that. */
    private List<Verdict> startable(Set<Verdict> wanted) {
        Map<Verdict, List<LeftOutRule.Fork>> forks = new HashMap<>();
        Set<Verdict> start = Lineage.reachable(
                topmost(wanted),
                step -> forks.computeIfAbsent(step, conditions::forksLeavingOut).stream()
                        .filter(fork -> !fork.isParameter())
                        .map(LeftOutRule.Fork::step)
                        .toList());
        return topmost(start.stream().filter(step -> forks.get(step).isEmpty()).collect(Collectors.toSet()));
    }

    private List<Verdict> topmost(Set<Verdict> steps) {
        Set<JobName> below = Lineage.reachable(
                steps.stream()
                        .flatMap(step -> verdicts.source().dependents().apply(step.job()).stream())
                        .toList(),
                verdicts.source().dependents());
        return steps.stream()
                .filter(step -> !below.contains(step.job()))
                .sorted(Comparator.comparing(Verdict::job))
                .toList();
    }

    /** Whether the step has run after a job that is deleted now. That also shows a first job, whose day records went with it. */
    private boolean hasLostParent(Verdict step) {
        return step.run().stream()
                .flatMap(run -> run.used().stream())
                .anyMatch(used ->
                        verdicts.source().graph().jobs().apply(used.parent()).isEmpty());
    }

    /** Whether unknown or added work, which makes no day undone and so none changed, would read overwritten files. */
    boolean lacksFiles(Verdict work) {
        return of(work).findAny().isEmpty()
                && firstJobs(work).stream().anyMatch(first -> hasOverwrittenFiles(first, List.of(work)));
    }

    /** Whether the steps share files, and one above the undone ones has run for other work since, or is queued to. */
    private boolean hasOverwrittenFiles(Verdict first, List<Verdict> undone) {
        if (!verdicts.jobOf(first).definition().isSet(JobFields.OVERLAP_SCOPE)) {
            return false;
        }
        List<Verdict> ready = undone.stream()
                .filter(step ->
                        verdicts.parentsOf(verdicts.jobOf(step), step.unit()).fulfilment()
                                == ParentVerdicts.Fulfilment.MET)
                .toList();
        Set<Verdict> above = Lineage.reachable(ready, verdicts::above);
        return stepsOf(first).stream()
                .filter(step -> step.state() == VerdictState.SUCCESS && above.contains(step))
                .anyMatch(step -> !verdicts.isLastRun(verdicts.jobOf(step), step));
    }

    /** Whether an undone step of that day is gone. It reads no verdict, and so can help to decide one. */
    boolean hasLostUndoneStep(Job first, WorkUnit unit) {
        return recordsOf(first, unit).anyMatch(day -> lacksAny(first, day.undone()));
    }

    private boolean hasLostStep(Job first, WorkUnit unit) {
        return recordsOf(first, unit).anyMatch(day -> lacksAny(first, day.undone()) || lacksAny(first, day.others()));
    }

    private boolean lacksAny(Job first, Collection<String> steps) {
        return !present.computeIfAbsent(
                        first.name(),
                        name -> verdicts.source().withDescendants(name).stream()
                                .map(job -> DayRecord.digestOf(job.state().uid()))
                                .collect(Collectors.toSet()))
                .containsAll(steps);
    }

    /** Whether a run has left this job undone since that time. */
    boolean hasLeftUndone(Job first, WorkUnit unit, Job job, Instant since) {
        String digest = DayRecord.digestOf(job.state().uid());
        return keptFor(first, unit).stream()
                .anyMatch(day -> day.written().isAfter(since) && day.undone().contains(digest));
    }

    private Stream<DayRecord> recordsOf(Job first, WorkUnit unit) {
        List<DayRecord> all = keptFor(first, unit);
        return all.stream().filter(day -> all.stream().noneMatch(later -> later.settles(day)));
    }

    /** A first job that was inserted after that day has no chain run for it, and the records are with the former one. */
    private List<DayRecord> keptFor(Job first, WorkUnit unit) {
        List<DayRecord> found = new ArrayList<>();
        for (Job job : hasChainRun(first, unit)
                ? List.of(first)
                : verdicts.source().withDescendants(first.name()).reversed()) {
            found.addAll(days(job).getOrDefault(unit.name(), List.of()));
            if (found.stream().anyMatch(day -> day.start().isEmpty())) {
                break;
            }
        }
        return found;
    }

    private boolean hasChainRun(Job first, WorkUnit unit) {
        return verdicts.index().of(first).find(unit).stream()
                .flatMap(records -> records.runs.stream())
                .anyMatch(run -> !run.isAlone());
    }

    private Map<String, List<DayRecord>> days(Job job) {
        return verdicts.index().of(job).days;
    }
}
