package io.dkron.core.situation;

import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.chain.AddedJobRule;
import io.dkron.core.chain.BlockerRule;
import io.dkron.core.chain.BranchReviewer;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Validated;
import io.dkron.core.verdict.RerunAdvisor;
import io.dkron.core.verdict.ResumePreparer;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import java.util.ArrayList;
import java.util.Collection;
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
    private final VerdictReader verdicts;
    private final RerunAdvisor advisor;
    private final ResumePlan.JobLookup jobs;
    private final Map<ChainRun, ResumePlan> plans = new HashMap<>();
    private final Map<ChainRun, Boolean> repeated = new HashMap<>();

    public ChainRunExplainer(JobFacts facts, JobArchive archive) {
        this.facts = facts;
        verdicts = facts.verdicts(archive, List.of()).reader();
        advisor = new RerunAdvisor(verdicts, facts.caller());
        jobs = new ResumePlan.JobLookup(
                facts.jobs(),
                facts.dependents()::apply,
                job -> !facts.suspensionsOf(job).isEmpty());
    }

    /** The jobs that this caller's resume would start. Empty if none would, or if the work was repeated since. */
    public List<JobName> restarts(ChainRun run, Collection<ChainStep> steps) {
        return run.steps() != steps.size() || isRepeated(run, steps) ? List.of() : plannedRestarts(run, steps);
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
     * What today's conditions change in this caller's resume.
     *
     * @param records prepared, and with their results
     */
    public List<String> branchWarnings(ChainRunRecords records, Optional<JobName> from) {
        return unstarted(records, plan(records, from)).stream()
                .filter(each -> facts.isVisible(each.step().job()))
                .map(each -> branchWarning(records.run(), each))
                .toList();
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

    /** A step that a resume will not start. @param taken the branches that run instead */
    private record Unstarted(ChainStep step, StepReason why, List<ChainStep> taken) {
        boolean isDeadEnd() {
            return taken.isEmpty() && why.code().equals(StepReason.WHEN);
        }
    }

    private List<Unstarted> unstarted(ChainRunRecords records, ResumePlan plan) {
        List<ChainStep> again =
                Stream.concat(plan.restart().stream(), plan.reset().stream()).toList();
        Map<JobName, ChainStep> kept = new HashMap<>();
        records.steps().forEach(step -> kept.put(step.job(), step));
        again.forEach(step -> kept.put(step.job(), step.become(StepState.WAITING, StepReason.NONE)));
        BranchReviewer reviewer =
                new BranchReviewer(records.run(), job -> Optional.ofNullable(kept.get(job)), jobs::of);
        List<Unstarted> found = new ArrayList<>();
        for (ChainStep step : again) {
            Optional<StepReason> why = reviewer.whyNot(step);
            List<ChainStep> taken = why.filter(reason -> reason.code().equals(StepReason.WHEN))
                    .map(reason -> reviewer.takenInsteadOf(step, reason, kept.values()))
                    .orElse(List.of());
            if (why.isPresent() && (!taken.isEmpty() || plan.restart().contains(step))) {
                boolean isLeftOut = taken.isEmpty() && why.get().code().equals(StepReason.WHEN);
                Optional<StepReason> lost =
                        isLeftOut ? reviewer.lostBranch(step.notNeeded(why.get(), 0)) : Optional.empty();
                found.add(new Unstarted(step, lost.orElse(why.get()), taken));
            }
        }
        return found;
    }

    /**
     * Why this caller's resume is refused: after an edit it would start no branch, and the undone work would count as done, or it
     * would skip an inserted job.
     *
     * @param records prepared, and with their results
     */
    public Optional<String> droppedWork(ChainRunRecords records, Optional<JobName> from) {
        ResumePlan plan = plan(records, from);
        // If the failed branch was deleted, nothing is left to restart, and the advice is needed all the same.
        List<ChainStep> restarted = from.isEmpty() && plan.restart().isEmpty()
                ? records.steps().stream()
                        .filter(step -> !step.status().countsAsSuccess())
                        .toList()
                : plan.restart();
        return adviceAgainst(records.run(), restarted)
                .map(advice -> "The resume would leave out undone work: " + advice)
                .or(() -> unstarted(records, plan).stream()
                        .filter(each -> each.isDeadEnd() && each.step().status().countsAsSuccess())
                        .findFirst()
                        .map(each -> each.step().job() + " would not run again, and nor would another branch: "
                                + describe(each.why()) + ". Resume from a job above it."))
                .or(() -> from.isPresent() ? Optional.empty() : refusalForAddedJob(records, plan))
                .or(() -> from.isEmpty() && plan.restart().isEmpty()
                        ? adviceAfterDeletion(records.run(), restarted)
                        : Optional.empty());
    }

    private Optional<String> refusalForAddedJob(ChainRunRecords records, ResumePlan plan) {
        AddedJobRule added = new AddedJobRule(records.steps(), jobs);
        return plan.restart().stream()
                .flatMap(step -> jobs.of(step).flatMap(job -> refusalToStart(job, step, records.run(), added)).stream())
                .findFirst();
    }

    private Optional<String> refusalToStart(Job job, ChainStep step, ChainRun run, AddedJobRule added) {
        Verdict work = verdicts.of(job, run);
        if (step.reason().code().equals(StepReason.ADDED) && added.mayBeRenamed(job)) {
            return Optional.of("The resume would start " + step.job()
                    + ", which may be a renamed step whose work is done; " + advisor.howToRepair(work, true));
        }
        return advisor.insteadOfSkippingParent(work, added.newParents(step), added.deletedAbove(step))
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

    /** A resume finds nothing to start if the failed step was renamed or removed. */
    private Optional<String> adviceAfterDeletion(ChainRun run, List<ChainStep> undone) {
        if (undone.stream().allMatch(step -> jobs.of(step).isPresent())) {
            return Optional.empty();
        }
        return undone.stream()
                .filter(step -> step.state() == StepState.NOT_REACHED && facts.isVisible(step.job()))
                .flatMap(step -> jobs.of(step).stream()
                        .flatMap(job -> advisor.howToRepairOverdue(verdicts.of(job, run)).stream()))
                .findFirst()
                .map(advice -> "The step at which it stopped was renamed or deleted; " + advice);
    }

    /** The same for marking this job as done. */
    public Optional<String> droppedByMark(ChainRunRecords records, JobName job) {
        return adviceAgainst(records.run(), ResumePlan.below(records, job, jobs))
                .or(() -> records.step(job)
                        .flatMap(step -> jobs.of(step)
                                .flatMap(marked ->
                                        advisor.insteadOfUsing(verdicts.of(marked, records.run()), step.status()))))
                .map(advice -> "The mark would leave out undone work: " + advice);
    }

    private Optional<String> adviceAgainst(ChainRun run, List<ChainStep> restarted) {
        return advisor.insteadOf(restarted.stream()
                .flatMap(step -> jobs.of(step).stream())
                .map(job -> verdicts.of(job, run))
                .toList());
    }

    private ResumePlan plan(ChainRunRecords records, Optional<JobName> from) {
        return from.isPresent() ? ResumePlan.of(records, from, jobs, facts.caller()) : plan(records);
    }

    private String branchWarning(ChainRun run, Unstarted unstarted) {
        List<JobName> taken = unstarted.taken().stream().map(ChainStep::job).toList();
        return unstarted.step().job()
                + (unstarted.why().code().equals(StepReason.WHEN) ? " is left out" : " fails without a start")
                + " in the chain run " + run.id()
                + (taken.isEmpty() ? "" : ", which takes the branch of " + facts.names(taken) + " instead") + ": "
                + describe(unstarted.why())
                + (unstarted.isDeadEnd()
                        ? "; it will not run, and will count as not needed unless you resume from a job above it"
                        : "");
    }

    private String describe(StepReason why) {
        return why.visibleTo(facts::isVisible).describe(facts.names(why.parents()));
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

    private static boolean isBroken(ChainRun run) {
        return run.finishedAt().isPresent() && run.state() != ChainRun.State.SUCCESS;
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
