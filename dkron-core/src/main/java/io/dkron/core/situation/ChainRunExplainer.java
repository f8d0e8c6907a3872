package io.dkron.core.situation;

import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.AddedJobRule;
import io.dkron.core.chain.BlockerRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.ForEach;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Validated;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.RerunAdvisor;
import io.dkron.core.verdict.ResumePreparer;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says whether a chain run should be resumed, and what that would start. For one request. */
public final class ChainRunExplainer {
    private final JobFacts facts;
    private final JobArchive archive;
    private final VerdictReader verdicts;
    private final RerunAdvisor advisor;
    private final ResumePlan.JobLookup jobs;
    private final Map<ChainRun, ResumePlan> plans = new HashMap<>();

    private final Map<ChainRun, Boolean> repeated = new HashMap<>();

    public ChainRunExplainer(JobFacts facts, JobArchive archive) {
        this.facts = facts;
        this.archive = archive;
        verdicts = facts.verdicts(archive, List.of()).reader();
        advisor = new RerunAdvisor(verdicts, facts.caller());
        jobs = new ResumePlan.JobLookup(
                facts.jobs(),
                facts.dependents()::apply,
                job -> !facts.suspensionsOf(job).isEmpty());
    }

    /** The jobs that this caller's resume would start. Empty if none would, if the work was repeated since, or if its day has changed. */
    public List<JobName> restarts(ChainRun run, Collection<ChainStep> steps) {
        return run.steps() != steps.size()
                        || isRepeated(run, steps)
                        || changedDay(run, steps).isPresent()
                ? List.of()
                : plannedRestarts(run, steps);
    }

    /** Like {@link #restarts}, but also if later runs have taken up the work. They may have failed too. */
    public List<JobName> plannedRestarts(ChainRun run, Collection<ChainStep> steps) {
        if (!isBroken(run) || run.steps() != steps.size()) {
            return List.of();
        }
        ChainRunRecords records = new ResumePreparer(verdicts).preview(new ChainRunRecords(run, List.copyOf(steps)));
        return plan(records).restart().stream().map(ChainStep::job).toList();
    }

    /**
     * The days that need a repair of this step, newest first. They have the dates that the first job has stored, since those outlast
     * the step. A day that it never ran for would otherwise get its date from the step's zone of today.
     *
     * @param maxMissed see {@link VerdictReader#recordedSince}
     */
    public List<LocalDate> undoneDays(JobName step, int maxMissed) {
        return facts.jobs().apply(step).stream()
                .flatMap(job -> verdicts.recordedSince(job, Instant.MIN, maxMissed).stream())
                .filter(verdict -> verdict.state().needsRepair())
                .map(this::storedDay)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** A period or round has a date of its own, so the way up ends there. */
    private LocalDate storedDay(Verdict work) {
        return Lineage.reachable(
                        List.of(work),
                        each -> each.unit().span().isPresent() ? List.<Verdict>of() : verdicts.above(each))
                .iterator()
                .next()
                .day();
    }

    /** The new parents that this caller's resume starts a step without. @param records prepared */
    public List<String> newParentWarnings(ChainRunRecords records, Optional<JobName> from) {
        AddedJobRule added = new AddedJobRule(records.steps(), jobs);
        return plan(records, from).restart().stream()
                .filter(step -> !step.isUnjudged() && !added.newParents(step).isEmpty())
                .map(step -> step.job() + " starts with the results of its former parents, and without "
                        + facts.names(added.newParents(step)))
                .toList();
    }

    /** Why a chain run that has ended cannot simply be continued (protocol P52). */
    public Optional<ChangedDay> changedDay(ChainRun run, Collection<ChainStep> steps) {
        if (run.finishedAt().isEmpty() || run.isForTask()) {
            return Optional.empty();
        }
        // Also the jobs that it has no step for, since a renamed one may have the only undone work.
        List<JobName> own = steps.stream()
                .flatMap(step -> jobs.of(step).stream())
                .map(Job::name)
                .toList();
        Stream<Verdict> work =
                Lineage.reachable(
                                own,
                                job -> jobs.dependents().apply(job).stream()
                                        .filter(facts::isVisible)
                                        .toList())
                        .stream()
                        .flatMap(job -> facts.jobs().apply(job).stream())
                        .map(job -> verdicts.of(job, run));
        return verdicts.changedDays(work).stream().findFirst();
    }

    /** Why a step with {@code for_each} has failed before it had items; empty for any other step. */
    public Optional<String> listProblem(ChainStep step) {
        return runWithBadList(step)
                .map(run -> step.needs().stream().allMatch(need -> facts.isVisible(need.job()))
                        ? archive.firstLine(run)
                        : "its list is missing or not valid");
    }

    private Optional<Execution> runWithBadList(ChainStep step) {
        return step.run()
                .filter(any -> step.state() == StepState.FAILED
                        && step.status().items().isEmpty()
                        && step.reason().code().isEmpty()
                        && listSource(step).isPresent())
                .flatMap(own -> archive.executions(step.job()).stream()
                        .filter(run -> run.group() == own.group()
                                && CompositeRun.ITEMS.matches(run)
                                && run.termination().isAnyOf(Termination.Reason.NOT_STARTED))
                        .findFirst());
    }

    private Optional<JobName> listSource(ChainStep step) {
        return jobs.of(step)
                .flatMap(job -> job.definition().get(JobFields.FOR_EACH))
                .map(ForEach::job);
    }

    /** The visible parent whose stored result has made this step fail, and would do so again in a plain resume. */
    public Optional<JobName> parentToRepeat(ChainStep step) {
        Stream<JobName> parents = step.reason().code().equals(StepReason.MISSING_KEY)
                ? step.reason().parents().stream()
                : runWithBadList(step).flatMap(any -> listSource(step)).stream();
        return parents.filter(facts::isVisible).findFirst();
    }

    public RerunAdvisor advisor() {
        return advisor;
    }

    private List<Verdict> verdictsOf(ChainRun run, Collection<ChainStep> steps) {
        return steps.stream()
                .flatMap(step -> jobs.of(step).stream())
                .map(job -> verdicts.of(job, run))
                .toList();
    }

    /**
     * Why this caller's resume is refused after an edit: the day has changed, or the resume would skip a job or leave out undone work.
     *
     * @param records prepared, and with their results
     */
    public Optional<String> droppedWork(ChainRunRecords records, Optional<JobName> from) {
        ChainRun run = records.run();
        ResumePlan plan = plan(records, from);
        if (from.isPresent()) {
            return advisor.insteadOfJudging(verdictsOf(run, plan.reset()), verdictsOf(run, plan.restart()))
                    .map(advice -> "The resume would leave out work: " + advice);
        }
        return changedDay(run, records.steps())
                .map(day -> "Its day has changed: " + advisor.describe(day))
                .or(() -> refusalForAddedJob(records, plan));
    }

    private Optional<String> refusalForAddedJob(ChainRunRecords records, ResumePlan plan) {
        AddedJobRule added = new AddedJobRule(records.steps(), jobs);
        return plan.restart().stream()
                .flatMap(step -> jobs.of(step).flatMap(job -> refusalToStart(job, step, records.run(), added)).stream())
                .findFirst();
    }

    private Optional<String> refusalToStart(Job job, ChainStep step, ChainRun run, AddedJobRule added) {
        Verdict work = verdicts.of(job, run);

        return advisor.insteadOfSkippingParent(work, added.newParents(step))
                .map(advice -> "The resume would start " + step.job()
                        + " before a job that was added above it. To skip that job, resume with from (--from "
                        + step.job() + "); "
                        + advice)
                .or(() -> advisor.insteadOfUsingEarlierInstant(work)
                        .map(advice -> "The resume would start " + step.job()
                                + " with the result of an earlier instant, but it now joins by period or round, and a parent's last instant"
                                + " has not succeeded. To use the earlier result, resume with from (--from "
                                + step.job() + "); "
                                + advice));
    }

    /** Why marking this job as done is refused: today's conditions would leave out undone work below it. */
    public Optional<String> droppedByMark(ChainRunRecords records, JobName job) {
        return advisor.insteadOfJudging(verdictsOf(records.run(), ResumePlan.below(records, job, jobs)), List.of())
                .map(advice -> "The mark would leave out undone work: " + advice);
    }

    private ResumePlan plan(ChainRunRecords records, Optional<JobName> from) {
        return from.isPresent() ? ResumePlan.of(records, from, jobs, facts.caller()) : plan(records);
    }

    /** The records with the later runs for the same instant. */
    public ChainRunRecords forResume(ChainRunRecords stored) {
        return new ResumePreparer(verdicts).prepare(stored);
    }

    /** The records for marking this job as done, or why that is refused. */
    public Validated<ChainRunRecords> forMark(ChainRunRecords stored, JobName job) {
        return new ResumePreparer(verdicts).prepareMark(stored, job);
    }

    /** Why this caller's resume must name a job: it would repeat what later runs have done or are doing. */
    public Optional<String> duplicateWork(ChainRun run, Collection<ChainStep> steps) {
        if (isRepaired(run, steps)) {
            return Optional.of("Later runs have done all its work for this instant.");
        }
        Set<JobName> running = steps.stream()
                .flatMap(step -> jobs.of(step).stream())
                .filter(job -> verdicts.of(job, run).state() == VerdictState.RUNNING)
                .map(Job::name)
                .collect(Collectors.toSet());
        List<JobName> restarts = plannedRestarts(run, steps);
        return restarts.stream()
                .filter(restart -> Lineage.reachable(List.of(restart), jobs::parents).stream()
                        .anyMatch(running::contains))
                .findFirst()
                .map(job -> "A later run of " + job + ", or of a job above it, is running for this instant.")
                .or(() -> restarts.stream()
                        .flatMap(job -> facts.jobs().apply(job).stream())
                        .flatMap(job -> advisor
                                .insteadOfRepeating(verdicts.of(job, run))
                                .map(advice -> "A later run of " + job.name()
                                        + " has succeeded for this instant, but a job above it is undone (" + advice
                                        + ").")
                                .stream())
                        .findFirst());
    }

    /** Whether it did not succeed, and all that it left undone has succeeded for its instant since. */
    private boolean isRepaired(ChainRun run, Collection<ChainStep> steps) {
        return isBroken(run) && new ResumePreparer(verdicts).isRepaired(new ChainRunRecords(run, List.copyOf(steps)));
    }

    /** Whether this caller's resume would get to the step. It reads no store, and so ignores whether the work was repeated. */
    public boolean resumeReaches(ChainRun run, Map<JobName, ChainStep> steps, ChainStep step) {
        ResumePlan plan = plan(run, steps.values());
        Set<JobName> again = Stream.concat(plan.restart().stream(), plan.reset().stream())
                .map(ChainStep::job)
                .collect(Collectors.toSet());
        return again.contains(step.job())
                && (!BlockerRule.isBlocked(step) || again.containsAll(new BlockerRule(steps).blockers(step)));
    }

    private ResumePlan plan(ChainRun run, Collection<ChainStep> steps) {
        if (!isBroken(run) || run.steps() != steps.size()) {
            return new ResumePlan(List.of(), List.of());
        }
        return plans.computeIfAbsent(run, any -> plan(new ChainRunRecords(run, List.copyOf(steps))));
    }

    private ResumePlan plan(ChainRunRecords records) {
        return ResumePlan.of(records, ResumePlan.completion(records, jobs), jobs, facts.caller());
    }

    /** The visible jobs that a resume leaves out until their suspension is lifted. */
    public List<JobName> suspended(ChainRun run, Collection<ChainStep> steps) {
        return isBroken(run)
                ? ResumePlan.suspended(new ChainRunRecords(run, List.copyOf(steps)), Optional.empty(), jobs).stream()
                        .map(Job::name)
                        .filter(facts::isVisible)
                        .toList()
                : List.of();
    }

    /** Whether it did not succeed, and later runs have taken up all of its work for the same instant and values. */
    public boolean isRepeated(ChainRun run, Collection<ChainStep> steps) {
        return isBroken(run)
                && repeated.computeIfAbsent(
                        run,
                        any -> facts.jobs()
                                        .apply(run.root())
                                        .filter(root -> verdicts.hasSuccessor(root, run) || isMadeUp(root, run))
                                        .isPresent()
                                || isRepaired(run, steps));
    }

    /** That of a task has no day to repair. Only a retry of the task continues it. */
    private static boolean isBroken(ChainRun run) {
        return run.finishedAt().isPresent() && run.state() != ChainRun.State.SUCCESS && !run.isForTask();
    }

    /** A failed chain run is kept longer than the successful one that repeated it. */
    private boolean isMadeUp(Job root, ChainRun run) {
        BackfillHistory history = facts.backfillsOf(root);
        return history.earlier().stream()
                .filter(backfill -> run.backfill().equals(Optional.of(backfill.id())))
                .anyMatch(backfill -> history.madeUp(backfill).contains(run.at()));
    }

    /** Such a run counts as failed for its job and as cancelled for its followers, as when a retry is cancelled. */
    public boolean failedBeforeCancel(ChainStep step) {
        return step.state() == StepState.CANCELLED
                && jobs.of(step).stream()
                        .flatMap(job -> job.state().lastGroups().stream())
                        .anyMatch(group -> step.run()
                                        .filter(run -> run.group() == group.group())
                                        .isPresent()
                                && Set.of(JobStatus.FAILED, JobStatus.PARTIALLY_FAILED)
                                        .contains(group.status()));
    }
}
