package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.OutcomePosition;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Updates the steps of a chain run for a resume, with what has happened for its instant outside of it. So the resume repeats
 * no work that is done, and its jobs get the newest results.
 */
public record ResumePreparer(VerdictReader verdicts) {
    /** Whether the jobs that the chain run left undone have all been done for its instant since. */
    public boolean isRepaired(ChainRunRecords chain) {
        List<Verdict> open = chain.steps().stream()
                .filter(step -> !step.status().countsAsSuccess())
                .filter(step -> step.state() != StepState.DEFERRED || isOverdue(step, verdictOf(step, chain.run())))
                .flatMap(step -> verdictOf(step, chain.run()).stream())
                .toList();
        return open.stream().anyMatch(verdict -> verdict.state() == VerdictState.SUCCESS)
                && open.stream().allMatch(verdict -> verdict.state().isDone());
    }

    public ChainRunRecords prepare(ChainRunRecords chain) {
        return chain.run().finishedAt().isEmpty() ? chain : relyingOnFiles(preview(chain));
    }

    /** The steps alone, which is enough to tell what a resume would start. */
    public ChainRunRecords preview(ChainRunRecords chain) {
        return prepare(chain, Set.of(), any -> false);
    }

    /** A resume can wait in the queue, and must not start once a later run of a first job with a scope has overwritten its files. */
    private ChainRunRecords relyingOnFiles(ChainRunRecords chain) {
        return chain.step(chain.run().root())
                .filter(first -> first.status().countsAsSuccess())
                .flatMap(this::jobOf)
                .filter(root -> root.definition().isSet(JobFields.OVERLAP_SCOPE))
                .map(root -> new ChainRunRecords(
                        chain.run().relyingOnFiles(root.state().lastNumber()),
                        chain.steps(),
                        chain.updated(),
                        chain.seen(),
                        chain.readAt(),
                        chain.repair()))
                .orElse(chain);
    }

    /**
     * For a mark, which is about the job's newest failure for that work, through whichever chain run it comes.
     *
     * @return or why it cannot be marked
     */
    public Validated<ChainRunRecords> prepareMark(ChainRunRecords stored, JobName job) {
        ChainRunRecords chain = stored.run().finishedAt().isEmpty() ? stored : preview(stored);
        Optional<ChainStep> step = chain.step(job).filter(own -> own.state() == StepState.FAILED);
        Optional<Verdict> verdict = step.flatMap(own -> verdictOf(own, chain.run()));
        Optional<OutcomeRecord> later = verdict.flatMap(its -> its.run()
                        .filter(run -> its.end().isPresent() || !run.end().countsAsSuccess()))
                .filter(run -> step.get()
                        .run()
                        .filter(own -> own.group() >= run.version())
                        .isEmpty());
        Problems problems = new Problems();
        problems.unless(
                verdict.filter(its -> its.state().isUnderWay()).isEmpty()
                        || chain.run().finishedAt().isEmpty(),
                "",
                "Another run of " + job + " is under way for the same instant. Wait for its end.");
        later.filter(run -> run.state().ended() && (run.state() != StepState.FAILED || run.isLost()))
                .ifPresent(run -> problems.add(
                        "",
                        "A later run of " + job + " for the same instant is "
                                + verdict.get().state().text() + ", and only a failure can be marked as done."));
        return problems.orValue(() -> new ChainRunRecords(
                chain.run(),
                chain.steps().stream()
                        .map(each -> each.job().equals(job)
                                        && later.flatMap(OutcomeRecord::run).isPresent()
                                ? each.failedIn(
                                        later.get().run().orElseThrow().times(),
                                        later.get().end())
                                : each)
                        .toList(),
                chain.updated(),
                chain.seen(),
                chain.readAt(),
                false));
    }

    /** @param stored reads the steps of a chain run with their results */
    public ChainRunRecords prepare(
            RepairPlan plan, RepairPlan.Resume resume, Function<ChainRun, ChainRunRecords> stored) {
        ChainRun run = resume.chain().run();
        ChainRunRecords records = resume.isNew()
                ? new ChainRunRecords(run, List.copyOf(resume.chain().steps().values()))
                : stored.apply(run);
        Set<JobName> own = Lineage.reachable(resume.jobs(), verdicts.source().dependents());
        ChainRunRecords prepared = relyingOnFiles(prepare(
                records,
                resume.jobs(),
                work -> !own.contains(work.job()) && resume.planned().contains(work)));
        return new ChainRunRecords(
                prepared.run().inTurn(plan.hasOtherDays(resume)),
                prepared.steps(),
                resume.isNew() ? resume.chain().steps().keySet() : prepared.updated(),
                prepared.seen(),
                prepared.readAt(),
                true);
    }

    /**
     * For records that another reader has prepared, and of which the leader cannot tell whether they still hold.
     *
     * @return them as read now; empty if the work of one of their steps has had another run or mark since
     */
    public Optional<ChainRunRecords> confirm(ChainRunRecords prepared) {
        boolean unchanged = prepared.steps().stream()
                .allMatch(step -> verdictOf(step, prepared.run())
                        .map(ResumePreparer::versionOf)
                        .equals(Optional.ofNullable(prepared.seen().get(step.job()))));
        return unchanged
                ? Optional.of(new ChainRunRecords(
                        prepared.run(),
                        prepared.steps(),
                        prepared.updated(),
                        prepared.seen(),
                        readAt(),
                        prepared.repair()))
                : Optional.empty();
    }

    private Optional<OutcomePosition> readAt() {
        return Optional.of(verdicts.index().marker().position());
    }

    private static long versionOf(Verdict verdict) {
        return verdict.run().map(OutcomeRecord::version).orElse(0L);
    }

    /**
     * @param outdated jobs that the resume is to start even though their steps did not fail
     * @param runsElsewhere whether the same repair runs that work in another chain run, as it can with a join of two first jobs
     */
    private ChainRunRecords prepare(ChainRunRecords chain, Set<JobName> outdated, Predicate<Verdict> runsElsewhere) {
        Function<ChainStep, Optional<Verdict>> verdictOf = step -> verdictOf(step, chain.run());
        Map<JobName, ChainStep> steps = new LinkedHashMap<>();
        chain.steps().stream()
                .map(step -> realigned(step, chain.run()))
                .forEach(step -> steps.put(step.job(), adopted(step, verdictOf.apply(step))));
        List<ChainStep> prepared = new ArrayList<>();
        Set<JobName> updated = new HashSet<>();
        Map<JobName, Long> seen = new HashMap<>();
        for (ChainStep stored : chain.steps()) {
            ChainStep known = steps.get(stored.job());
            Optional<Verdict> verdict = verdictOf.apply(known);
            boolean isDue =
                    outdated.contains(known.job()) || (hasAdoptedParent(known, steps) && isOverdue(known, verdict));
            boolean isDeferred = (isDue || !(known.status().countsAsSuccess() || known.state() == StepState.DEFERRED))
                    && verdict.filter(runsElsewhere).isPresent();
            ChainStep step = isDeferred
                    ? withNewestJoined(
                            known.become(StepState.DEFERRED, StepReason.of(StepReason.PERIOD_JOINED)), verdict, steps)
                    : refreshed(known, verdict, steps, isDue);
            if (!step.equals(stored)) {
                updated.add(step.job());
            }
            verdict.ifPresent(its -> seen.put(stored.job(), versionOf(its)));
            prepared.add(verdict.flatMap(its -> newUnit(step, its, chain.run().at()))
                    .map(step::withUnit)
                    .orElse(step));
            if (isDue && !isDeferred) {
                // Its period or round has the result that came last, which may be an older run's.
                step.needs().stream()
                        .flatMap(need -> Stream.ofNullable(steps.get(need.job())))
                        .filter(parent -> isNewestSuccess(parent, verdictOf.apply(parent)))
                        .forEach(parent -> updated.add(parent.job()));
            }
        }
        return new ChainRunRecords(withUnit(chain.run(), prepared), prepared, updated, seen, readAt(), false);
    }

    /** Under its stored period, the step would not follow the round above it. See {@link OutcomeIndex#laterPeriod}. */
    private ChainStep realigned(ChainStep step, ChainRun run) {
        return jobOf(step)
                .flatMap(job -> verdicts.index().laterPeriod(job, step, run))
                .map(step::withUnit)
                .orElse(step);
    }

    /** The step with the newest results of its parents. @param restarts whether the resume is to start it, whatever its state */
    private ChainStep refreshed(
            ChainStep step, Optional<Verdict> verdict, Map<JobName, ChainStep> steps, boolean restarts) {
        ChainStep fresh = withNewestJoined(
                restarts || !step.status().countsAsSuccess() ? withNewParents(step, verdict) : step, verdict, steps);
        return restarts && (step.state() != StepState.FAILED || step.status().isTolerated())
                ? fresh.become(StepState.SKIPPED, StepReason.of(StepReason.OUTDATED))
                : fresh;
    }

    /** The steps of an older version have no unit, and that of another may have been mapped since an edit. */
    private Optional<WorkUnit> newUnit(ChainStep step, Verdict verdict, Instant at) {
        JoinUnitMapper mapper = verdicts.index().of(verdicts.jobOf(verdict)).mapper;
        if (step.unit().filter(unit -> mapper.map(unit).equals(unit)).isPresent()) {
            return Optional.empty();
        }
        return verdicts.joinEdits().wouldChangeDate(verdict, at) ? Optional.of(verdict.unit()) : verdict.unitFor(at);
    }

    /** A chain run of an older version has no unit, and gets that of its first job. */
    private static ChainRun withUnit(ChainRun run, List<ChainStep> steps) {
        return steps.stream()
                .filter(step -> run.unit().isEmpty() && step.job().equals(run.root()))
                .flatMap(step -> step.unit().stream())
                .findFirst()
                .map(run::withUnit)
                .orElse(run);
    }

    private Optional<Job> jobOf(ChainStep step) {
        return verdicts.source()
                .graph()
                .jobs()
                .apply(step.job())
                .filter(job -> job.state().uid().equals(step.uid()));
    }

    private Optional<Verdict> verdictOf(ChainStep step, ChainRun chain) {
        return jobOf(step)
                .map(job -> step.unit().map(unit -> verdicts.of(job, unit)).orElseGet(() -> verdicts.of(job, chain)));
    }

    /** The step with a later success, or a later decision that it is not needed, in place of its own outcome. */
    private ChainStep adopted(ChainStep step, Optional<Verdict> verdict) {
        if (step.state() != StepState.DEFERRED
                && !step.status().isNotNeeded()
                && verdict.filter(this::isWaived).isPresent()) {
            boolean byOwnValue = verdicts.index()
                    .of(verdicts.jobOf(verdict.get()))
                    .find(verdict.get().unit())
                    .flatMap(JobOutcomes.UnitRecords::decision)
                    .filter(decision -> decision.reason().code().equals(StepReason.WHEN))
                    .isPresent();
            return step.notNeeded(StepReason.of(byOwnValue ? StepReason.WHEN : StepReason.CONDITION), 0);
        }
        return verdict.filter(any -> step.state() != StepState.DEFERRED)
                .flatMap(ResumePreparer::success)
                .filter(run -> step.run()
                        .filter(own -> own.group() > run.version()
                                || (own.group() == run.group() && step.status().countsAsSuccess()))
                        .isEmpty())
                .map(run ->
                        withWorkspace(step.adopting(run.run().orElseThrow().times(), run.end()), verdict.orElseThrow()))
                .orElseGet(() -> withItemsOfLastRun(step, verdict));
    }

    /** A head brings its workspace, whose place is in the chain runs of its steps, and in their executions, which outlast a restore. */
    private ChainStep withWorkspace(ChainStep head, Verdict verdict) {
        Job job = verdicts.jobOf(verdict);
        if (!job.definition().isHead()) {
            return head;
        }
        OutcomeIndex index = verdicts.index();
        String own = ChainRunIds.workspace(head);
        Stream<String> ofExecutions = verdicts.source().withDescendants(job.name()).stream()
                .filter(step -> step.definition().isSet(JobFields.WORKSPACE))
                .flatMap(step -> index.executions(step).stream())
                .flatMap(run -> run.input().context().workspace().stream())
                .filter(workspace -> workspace.id().equals(own))
                .map(Workspace::place);
        Stream<String> ofChainRuns = verdicts.withAllBelow(job, verdict.unit())
                .flatMap(step -> step.runs().stream())
                .map(OutcomeRecord::chain)
                .distinct()
                .flatMap(id -> index.chainRun(id).stream())
                .flatMap(chain -> index.withSteps(chain).stepOf(job).stream())
                .filter(other ->
                        other.run().map(ChainStep.Run::group).equals(head.run().map(ChainStep.Run::group)))
                .flatMap(other -> other.workspace().stream());
        return ofChainRuns
                .findFirst()
                .or(ofExecutions::findFirst)
                .map(head::withWorkspace)
                .orElse(head);
    }

    /** A chain run that stands in for an expired one goes on with the items that the outcome has as done. */
    private static ChainStep withItemsOfLastRun(ChainStep step, Optional<Verdict> verdict) {
        return verdict.flatMap(Verdict::run)
                .map(OutcomeRecord::end)
                .filter(end -> end.items().isPresent()
                        && end.state() != StepState.SUCCESS
                        && step.run().isEmpty()
                        && step.earlier().isEmpty())
                .map(end -> step.withEarlier(Optional.of(end)))
                .orElse(step);
    }

    /** Whether a join must know that the job is not needed. The step of a handler stays as it is if no join asks. */
    private boolean isWaived(Verdict verdict) {
        return verdict.isUntaken()
                || (verdicts.source().dependents().apply(verdict.job()).stream()
                                .flatMap(name -> verdicts.source().graph().jobs().apply(name).stream())
                                .flatMap(follower -> follower.definition().needs().stream())
                                .anyMatch(need -> need.optional() && need.job().equals(verdict.job()))
                        && verdicts.isExcused(verdict));
    }

    private static boolean isNewestSuccess(ChainStep step, Optional<Verdict> verdict) {
        return verdict.flatMap(ResumePreparer::success)
                .filter(run ->
                        step.run().filter(own -> own.group() == run.group()).isPresent())
                .isPresent();
    }

    /** Empty also if its result is not kept. */
    private static Optional<OutcomeRecord> success(Verdict verdict) {
        return verdict.run()
                .filter(run -> verdict.state() == VerdictState.SUCCESS
                        && run.run().isPresent()
                        && !run.end().isResultOmitted());
    }

    /** The step with the parents that it has been given since and that have succeeded, so that it starts with their results. */
    private ChainStep withNewParents(ChainStep step, Optional<Verdict> verdict) {
        if (verdict.isEmpty()) {
            return step;
        }
        Job job = verdicts.jobOf(verdict.get());
        if (step.needs().stream()
                .map(Need::job)
                .toList()
                .containsAll(job.definition().parents())) {
            return step;
        }
        Set<JobName> gained = verdicts.parentsOf(job, verdict.get().unit())
                .met()
                .filter(parent -> success(parent).isPresent())
                .map(Verdict::job)
                .collect(Collectors.toCollection(HashSet::new));
        step.needs().forEach(need -> gained.remove(need.job()));
        return step.withNeeds(Stream.concat(
                        step.needs().stream(),
                        ChainStep.needsOf(job).stream().filter(need -> gained.contains(need.job())))
                .toList());
    }

    /**
     * The step with the newest successes of those parents that have not ended in the chain run for its work,
     * or whose end it has stored itself. A stored end takes precedence over the parent's step.
     */
    private ChainStep withNewestJoined(ChainStep step, Optional<Verdict> verdict, Map<JobName, ChainStep> steps) {
        Map<JobName, ParentEnd> joined = new TreeMap<>(step.joined());
        for (Need need : step.needs()) {
            ChainStep own = steps.get(need.job());
            if (own == null
                    || own.state() == StepState.DEFERRED
                    || joined.containsKey(need.job())
                    || own.isTooLateFor(step)) {
                Optional<ParentEnd> before = Optional.ofNullable(joined.get(need.job()));
                parentVerdict(step, verdict, need.job(), before.flatMap(ParentEnd::at))
                        .ifPresent(parent -> success(parent)
                                .ifPresent(run -> joined.put(
                                        need.job(),
                                        run.end()
                                                .withGroup(run.group())
                                                .from(
                                                        before.flatMap(ParentEnd::at)
                                                                .orElse(parent.at()),
                                                        before.map(end -> paramsInPlaceOf(end, parent, run))
                                                                .orElseGet(TreeMap::new)))));
            }
        }
        return step.withJoined(joined);
    }

    /** A run that replaces one with other parameters must not hand those on. */
    private SortedMap<String, String> paramsInPlaceOf(ParentEnd replaced, Verdict parent, OutcomeRecord run) {
        if (replaced.variant().isEmpty() || parent.runs().stream().anyMatch(each -> each.group() == replaced.group())) {
            return replaced.params();
        }
        PipelineGraph graph = verdicts.source().graph();
        SortedMap<String, String> values = new TreeMap<>();
        graph.roots(parent.job())
                .forEach(root -> values.putAll(ParameterValues.withDefaults(root.definition(), new TreeMap<>())));
        verdicts.index()
                .chainRun(run.chain())
                .ifPresent(chain -> values.putAll(chain.origin().params()));
        values.keySet().retainAll(replaced.params().keySet());
        return values;
    }

    /** @param joinedAt the parent's instant that the step started with; a join of the newest runs has no other link to it */
    private Optional<Verdict> parentVerdict(
            ChainStep step, Optional<Verdict> verdict, JobName parent, Optional<Instant> joinedAt) {
        return jobOf(step)
                .flatMap(job -> verdict.flatMap(
                        own -> verdicts.parentsOf(job, own.unit()).last(parent)))
                .or(() -> joinedAt.flatMap(
                        at -> verdicts.source().graph().jobs().apply(parent).map(job -> verdicts.of(job, at))));
    }

    /** Whether it has not run, and the chain run has taken over the later success of a parent. */
    private static boolean hasAdoptedParent(ChainStep step, Map<JobName, ChainStep> steps) {
        return (step.state() == StepState.NOT_REACHED || step.state() == StepState.DEFERRED)
                && step.needs().stream()
                        .flatMap(need -> Stream.ofNullable(steps.get(need.job())))
                        .anyMatch(parent -> parent.reason().code().equals(StepReason.RAN_ELSEWHERE));
    }

    /** Whether its work is missing although all that it needs is there. */
    private boolean isOverdue(ChainStep step, Optional<Verdict> own) {
        return own.filter(verdict -> verdict.state().needsRepair())
                .flatMap(verdict -> jobOf(step).map(job -> verdicts.parentsOf(job, verdict.unit())))
                .filter(parents -> parents.fulfilment() == ParentVerdicts.Fulfilment.MET
                        && !parents.hasStale()
                        && parents.added().findAny().isEmpty())
                .isPresent();
    }
}
