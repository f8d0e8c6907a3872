package io.dkron.core.engine.chain;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.OutcomeRecorder;
import io.dkron.core.engine.run.RunLifecycle;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.OpenChainLookup;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.execution.Workspace;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.PipelineHead;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Takes chain runs from the start of their root to their end (protocol P31).
 *
 * <p>The followers of a success are judged in the step of the result, with a {@link RemainingWork.Follow} if it is large,
 * which a leader without chain runs can finish too. Any other end only marks its step, and {@link #advance} goes on from the
 * mark. Such ends occur in the middle of other work, such as a deletion, and one can cause the next down a chain of any depth.
 */
public final class ChainRunner implements OpenChainLookup, RunListener, LeaderTask {
    /** A group may have no node at all, and what its executions have in common does not depend on one. */
    private static final RemainingWork.Start.Target ANY_NODE = new RemainingWork.Start.Target("any", "");

    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;
    private final OpenChainRuns chains;
    private final JoinHoldRegistry holds;
    private final JoinCoordinator joins;
    private final ResultCorrector corrector;
    private final ParentLocator parents;
    private final FollowerStarter followers;
    private final ChainResumer resumer;
    private final DuplicateResumeRemover duplicates;
    private final LateResultHandler lateResults;
    private final RunLifecycle lifecycle;
    private final BackfillOutlook backfills;
    private final TaskChainRuns taskChains;

    /** As when the held steps were last judged. */
    private List<Backfill> repairing = List.of();

    public ChainRunner(
            Takeover takeover,
            Jobs jobs,
            Writes writes,
            SizeLimits sizes,
            RunAdmission admission,
            RunLifecycle lifecycle,
            PeriodRegistry periods,
            BackfillOutlook backfills,
            OutcomeRecorder outcomes) {
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
        this.lifecycle = lifecycle;
        this.backfills = backfills;
        chains = new OpenChainRuns(jobs, writes, admission.locks(), outcomes);
        InputResolver inputs = new InputResolver(jobs, sizes);
        holds = new JoinHoldRegistry(takeover.records(StoredKinds.JOIN_HOLDS).values(), jobs, writes, chains);
        joins = new JoinCoordinator(
                jobs,
                new PendingJoins(takeover.records(StoredKinds.PENDING_JOINS).values(), writes),
                periods,
                inputs,
                chains,
                holds,
                backfills);
        corrector = joins.newCorrector(writes);
        corrector.load(takeover.records(StoredKinds.PENDING_RESULTS).values());
        parents = new ParentLocator(jobs);
        followers = new FollowerStarter(chains, joins, parents, inputs, admission, writes);
        resumer = new ChainResumer(jobs, writes, chains, joins, outcomes);
        lateResults = new LateResultHandler(jobs, chains);
        taskChains = new TaskChainRuns(jobs, writes, chains, inputs);
        takeover.chainRuns().forEach(chains::load);
        duplicates = new DuplicateResumeRemover(jobs, chains, admission);
    }

    public LeaderTask duplicateRemover() {
        return duplicates;
    }

    public JoinHoldRegistry joinHolds() {
        return holds;
    }

    public boolean isOpen(String id) {
        return chains.find(id).isPresent();
    }

    @Override
    public Optional<ChainRun> findOpen(String id) {
        return chains.find(id).map(OpenChainRun::run);
    }

    @Override
    public List<ChainStep> openSteps(String id) {
        return chains.find(id)
                .filter(chain -> chain.run().finishedAt().isEmpty())
                .map(chain -> List.copyOf(chain.steps()))
                .orElse(List.of());
    }

    @Override
    public boolean isInOpenChainRun(JobName job, long group) {
        return chains.all().stream()
                .filter(chain -> chain.run().finishedAt().isEmpty())
                .flatMap(chain -> chain.step(job).flatMap(ChainStep::run).stream())
                .anyMatch(run -> run.group() == group);
    }

    @Override
    public Optional<JobName> observedOpener(Job join) {
        return jobs.find(join.name()).flatMap(joins::observedOpener);
    }

    @Override
    public WorkUnit unitOf(JobEntry entry, RunGroup group) {
        return group.input()
                .unit()
                .orElseGet(() -> chains.waitingFor(entry.state().uid(), group.number())
                        .or(() -> chains.find(group.input().chain()))
                        .map(chain -> chains.unitOf(chain, entry))
                        .orElseGet(() -> jobs.namer()
                                .ofRun(
                                        entry.job(),
                                        UnitNamer.Cause.of(
                                                group.executions().iterator().next()))));
    }

    @Override
    public boolean isPeriodOf(JobEntry join, Instant from, WorkUnit unit) {
        return joins.isPeriodOf(join, from, unit);
    }

    /** The chain runs of the job with this uid that have been resumed, and now repeat all that they had left undone. */
    public Stream<ChainRun> beingRepaired(String rootUid) {
        return chains.ofRoot(rootUid).stream()
                .filter(chain -> chain.run().resumes() > 0
                        && chain.run().finishedAt().isEmpty()
                        && !chain.run().resetting()
                        && chain.steps().stream()
                                .noneMatch(step -> ResumePlan.isResumable(step) && step.state() != StepState.READY))
                .map(OpenChainRun::run);
    }

    /** Cancels a step of an open chain run that has no run yet. */
    public void cancelStep(String id, ChainStep step) {
        chains.record(chains.find(id).orElseThrow(), step.become(StepState.CANCELLED, StepReason.NONE));
    }

    public TaskChainRuns taskChains() {
        return taskChains;
    }

    public ChainResumer resumer() {
        return resumer;
    }

    @Override
    public void queued(PendingRun run) {
        duplicates.review(run.job());
    }

    @Override
    public RunInput starting(JobEntry entry, RemainingWork.Start group) {
        if (group.input().alone() && !group.input().chain().isEmpty()) { // an item, whose step has started already
            return group.input();
        } else if (entry.definition().isHead() && !group.input().runClass().servesSchedule()) {
            return beginForTask(entry, group);
        }
        duplicates.review(entry.name());
        Optional<OpenChainRun> own = queuedIn(group.input(), entry.name());
        RunInput input = withWork(entry, group, own);
        if (own.isPresent()) {
            if (own.get().run().resume().waiting()) {
                chains.put(own.get(), own.get().run().underWay());
            }
            chains.put(own.get(), own.get().step(entry.name()).orElseThrow().running(group.group(), group.at()));
            input.context().workspace().ifPresent(workspace -> noteWorkspace(own.get(), entry, workspace));
            return own.get().run().isForTask() ? input : joins.withNewestResults(own.get(), entry, input);
        }
        if (entry.definition().hasParents() && input.backfill().isEmpty() && !input.rerun()) {
            joins.startedAlone(entry);
        }
        if (!leadsChain(entry, input)) {
            return input;
        }
        Execution first = group.withInput(input).execution(ANY_NODE);
        OpenChainRun chain = open(ChainRunIds.of(group.uid(), group.group()), entry, first, group.at());
        return input.withChain(chain.id());
    }

    /** The head's run stays open until the chain run has ended, but its step succeeds at once. A retry brings its chain run. */
    private RunInput beginForTask(JobEntry head, RemainingWork.Start group) {
        RunInput input = group.input();
        if (!input.chain().isEmpty()) {
            taskChains.reopen(input.chain(), group.at());
            return input;
        } else if (!leadsChain(head, input)) {
            return input;
        }
        OpenChainRun chain =
                open(ChainRunIds.ofTask(group.uid(), group.group()), head, group.execution(ANY_NODE), group.at());
        chains.record(
                chain,
                chain.step(head.name())
                        .orElseThrow()
                        .ended(ParentEnd.of(StepState.SUCCESS), StepReason.NONE, group.at()));
        return input.withChain(chain.id());
    }

    private void noteWorkspace(OpenChainRun chain, JobEntry step, Workspace workspace) {
        PipelineHead.nameOf(step.definition())
                .flatMap(chain::step)
                .filter(head -> !head.workspace().equals(Optional.of(workspace.place())))
                .ifPresent(head -> chains.put(chain, head.withWorkspace(workspace.place())));
    }

    /** The input with its unit, also if an older leader has queued the run, and with what it has of its parents. */
    private RunInput withWork(JobEntry entry, RemainingWork.Start group, Optional<OpenChainRun> own) {
        RunInput input = group.input();
        if (!input.runClass().servesSchedule()) {
            return input;
        }
        boolean isNamed = input.unit().isPresent();
        WorkUnit unit = input.unit()
                .or(() -> own.map(chain -> chains.unitOf(chain, entry)))
                .orElseGet(() -> jobs.namer().ofRun(entry.job(), UnitNamer.Cause.of(group.execution(ANY_NODE))));
        input = isNamed ? input : input.withUnit(unit);
        if (entry.definition().hasParents()) {
            UsedRunFinder used = new UsedRunFinder(jobs);
            input = input.withUsed(
                    own.isEmpty()
                            ? used.of(entry, unit, Map.of())
                            : isNamed ? used.refreshed(input.used(), unit) : used.current(entry, unit));
        }
        // An older leader that takes the run over drops the unit, but keeps the zone.
        return unit.hasZone(entry.timetable().zone()) ? input : input.withZone(unit.zone());
    }

    private boolean leadsChain(JobEntry entry, RunInput input) {
        return !input.alone() && !jobs.childrenOf(entry.name()).isEmpty();
    }

    private OpenChainRun open(String id, JobEntry root, Execution first, Instant startedAt) {
        RunInput input = first.input();
        ChainRun.Origin origin = new ChainRun.Origin(
                first.trigger(),
                first.startedBy(),
                first.worksFor(),
                input.params(),
                input.backfill(),
                input.rerun(),
                input.unit(),
                input.context().previous(),
                input.servedTask());
        OpenChainRun chain = chains.open(ChainRun.opened(id, root.name(), origin, startedAt));
        chains.put(
                chain,
                ChainStep.of(root.job(), StepState.RUNNING, StepReason.NONE).running(first.group(), startedAt));
        return chain;
    }

    private Optional<OpenChainRun> queuedIn(RunInput input, JobName job) {
        return chains.find(input.chain())
                .filter(chain -> chain.step(job)
                        .filter(step -> step.state() == StepState.QUEUED)
                        .isPresent());
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Succeeded run && isRepetitionAlone(run)) {
            corrector.ranAlone(run);
        }
        if (outcome instanceof RunOutcome.Started started) {
            groupEnded(started, now);
        } else if (outcome instanceof RunOutcome.NotStarted dropped) {
            JobName job = dropped.run().job();
            queuedIn(dropped.run().input(), job)
                    .ifPresent(chain -> chains.record(
                            chain, GroupEnds.notStarted(chain.step(job).orElseThrow(), dropped.reason())));
        }
    }

    private boolean isRepetitionAlone(RunOutcome.Succeeded run) {
        RunInput input = run.group().input();
        return input.alone()
                && (input.unit().filter(WorkUnit::hasDefaults).isPresent()
                        || !input.runClass().isFresh())
                && jobs.graph().hasDefaults(run.entry().job(), input);
    }

    private void groupEnded(RunOutcome.Started outcome, Instant now) {
        if (outcome.group().runClass().retriesAsNewRun()) { // neither an item nor a pipeline's task is a step
            return;
        }
        Optional<OpenChainRun> waiting =
                chains.waitingFor(outcome.entry().state().uid(), outcome.group().number());
        Optional<OpenChainRun> own = chains.find(outcome.group().input().chain());
        if (waiting.isPresent() || own.isEmpty()) {
            waiting.or(() -> openLate(outcome))
                    .ifPresent(chain -> jobs.quarantine().guard(chain.owner(), () -> endStep(chain, outcome, now)));
        } else if (outcome.isFinal()) {
            jobs.quarantine().guard(own.get().owner(), () -> lateResults.record(own.get(), outcome, now));
        }
    }

    private void endStep(OpenChainRun chain, RunOutcome.Started outcome, Instant now) {
        if (outcome instanceof RunOutcome.Lost lost && lost.holdsFollowers()) {
            return;
        }
        JobEntry entry = outcome.entry();
        RunGroup group = outcome.group();
        ParentEnd end = GroupEnds.of(outcome);
        ChainStep step = chain.step(entry.name()).orElseThrow().ended(end, GroupEnds.reason(outcome), now);
        // A head ends in the middle of its own admission.
        if (end.state() == StepState.SUCCESS && !entry.definition().isHead()) {
            chains.put(chain, step);
            follow(new RemainingWork.Follow(entry.name(), step.uid(), group.number(), ""), Optional.of(chain), now);
        } else {
            chains.record(chain, step);
        }
    }

    /**
     * A success that no chain run waits for still starts the followers: an older leader started it, or ended its chain
     * run while it was lost, or the job got its first follower meanwhile. Other ends do not, since a lost run fails twice.
     */
    private Optional<OpenChainRun> openLate(RunOutcome.Started outcome) {
        JobEntry entry = outcome.entry();
        RunGroup group = outcome.group();
        Execution first = group.executions().iterator().next();
        String id = leadsChain(entry, first.input()) && outcome instanceof RunOutcome.Succeeded
                ? ChainRunIds.late(entry.state().uid(), group.number())
                : "";
        return id.isEmpty() || chains.find(id).isPresent()
                ? Optional.empty()
                : Optional.of(open(id, entry, first, group.at()));
    }

    /** Judges the followers that an earlier leader left. */
    public void follow(RemainingWork.Follow work, Instant now) {
        Optional<OpenChainRun> chain = chains.all().stream()
                .filter(each -> each.step(work.job())
                        .filter(step -> step.state() == StepState.SUCCESS)
                        .flatMap(ChainStep::run)
                        .filter(run -> run.group() == work.group())
                        .isPresent())
                .findFirst();
        follow(work, chain, now);
    }

    /** @param chain empty if a leader without chain runs recorded the success, so that all followers are plain ones */
    private void follow(RemainingWork.Follow work, Optional<OpenChainRun> chain, Instant now) {
        RemainingWork.Follow left = work;
        for (JobName name : List.copyOf(jobs.childrenOf(work.job()))) {
            Optional<JobEntry> child = jobs.find(name).filter(c -> name.value().compareTo(work.after()) > 0);
            if (child.isPresent()) {
                RemainingWork.Follow before = left;
                writes.part(() -> before);
                left = new RemainingWork.Follow(work.job(), work.uid(), work.group(), name.value());
                writes.within(List.of(left), () -> {
                    if (chain.isPresent()) {
                        judge(chain.get(), child.get(), false, now);
                    } else {
                        admission.submit(
                                child.get(),
                                PendingRun.dependent(child.get().job(), work.uid(), work.group(), now),
                                now);
                    }
                });
            }
        }
    }

    /** Its running steps are written by {@link #advance}, since they may be too many for a part. */
    @Override
    public void jobDeleted(JobEntry entry) {
        joins.jobDeleted(entry.name());
        entry.groups()
                .values()
                .forEach(group -> chains.waitingFor(entry.state().uid(), group.number())
                        .or(() -> chains.find(group.input().chain()))
                        .ifPresent(chains::recheck));
    }

    /** Makes one decision that an end has left open, or ends a chain run that is done. */
    @Override
    public boolean advance(Instant now) {
        if (corrector.advance()) {
            return true;
        }
        // A backfill can stop or lose an instant without a change of any chain run.
        if (chains.hasHeldSteps() && !backfills.repairing(now).equals(repairing)) {
            chains.wakeHolding();
        }
        Optional<OpenChainRun> changed = chains.firstChanged();
        changed.ifPresent(chain -> {
            if (jobs.quarantine().isFrozen(chain.owner())) {
                chains.settled(chain);
            } else {
                chain.owner().run(() -> advance(chain, now));
            }
        });
        return changed.isPresent();
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }

    private void advance(OpenChainRun chain, Instant now) {
        Optional<ChainStep> ended = chain.firstWithFollowersDue();
        Optional<ChainStep> ready = chain.firstReady();
        if (chains.takeRecheck(chain)) {
            endOrphans(chain, now);
        } else if (chain.run().resetting()) {
            resumer.reset(chain);
        } else if (ended.isPresent()) {
            judgeFollowers(chain, ended.get(), now);
        } else if (ready.isPresent()) {
            withJob(
                    chain,
                    ready.get(),
                    entry -> unlessQuarantined(chain, entry, () -> followers.restart(chain, entry, ready.get(), now)));
            duplicates.review(ready.get().job());
        } else if (chains.takeHeld(chain)) {
            judgeHeld(chain, now);
        } else if (chain.isActive() || !chain.held().isEmpty()) {
            chains.settled(chain);
        } else if (!chain.waiting().isEmpty()) {
            withJob(chain, topmostWaiting(chain), entry -> judge(chain, entry, true, now));
        } else {
            close(chain, now);
        }
    }

    private void judgeHeld(OpenChainRun chain, Instant now) {
        repairing = backfills.repairing(now);
        for (JobName job : List.copyOf(chain.held())) {
            withJob(chain, chain.step(job).orElseThrow(), entry -> judge(chain, entry, false, now));
            writes.endStep();
        }
    }

    private void close(OpenChainRun chain, Instant now) {
        if (chain.run().finishedAt().isEmpty()) {
            if (!jobs.quarantine().contains(chain.owner())) {
                followers.recordAdded(chain);
                followers.recordEdited(chain);
            }
            lifecycle.chainEnding(chain.run(), chain.steps(), now);
            lifecycle.chainEnded(chains.end(chain, now), chain.steps());
        }
        if (lateResults.isExpected(chain)) {
            chains.settled(chain);
        } else {
            chains.remove(chain);
            lifecycle.chainClosed(chain.run(), chain.steps(), now);
        }
    }

    private void judge(OpenChainRun chain, JobEntry follower, boolean stalled, Instant now) {
        unlessQuarantined(chain, follower, () -> followers.judge(chain, follower, stalled, now));
    }

    /** A quarantined chain run skips the jobs that have no verdict yet, so it ends and can be resumed (protocol P36). */
    private void unlessQuarantined(OpenChainRun chain, JobEntry entry, Runnable decision) {
        jobs.quarantine().guard(chain.owner(), () -> {
            ChainStep step = chain.step(entry.name())
                    .orElseGet(() -> ChainStep.of(entry.job(), StepState.WAITING, StepReason.NONE));
            if (!jobs.quarantine().contains(chain.owner()) && !jobs.quarantine().isFrozen(entry.name())) {
                WorkOwner.of(entry.name()).run(decision); // or one team's follower could stop another team's chain
            } else if (step.state() == StepState.WAITING || step.state() == StepState.READY) {
                chains.record(chain, step.become(StepState.SKIPPED, StepReason.of(StepReason.NOT_JUDGED)));
            }
        });
    }

    private void judgeFollowers(OpenChainRun chain, ChainStep ended, Instant now) {
        // A success is here only if it was late or a head's, since others judge their followers with the result.
        for (ChainStep step : lateResults.unreached(chain, ended)) {
            chains.put(chain, step.become(StepState.WAITING, StepReason.NONE));
            writes.endStep();
        }
        for (JobName name : List.copyOf(jobs.childrenOf(ended.job()))) {
            jobs.find(name).ifPresent(child -> judge(chain, child, false, now));
            writes.endStep();
        }
        // A follower may have given the step a workspace meanwhile.
        chains.put(chain, chain.step(ended.job()).orElseThrow().withFollowersDue(false));
    }

    /** Steps wait although nothing runs only if jobs were changed meanwhile. Those below this one may still be reached. */
    private ChainStep topmostWaiting(OpenChainRun chain) {
        JobName topmost = chain.waiting().stream()
                .filter(job -> parents.withAncestors(job).stream()
                        .noneMatch(
                                above -> !above.equals(job) && chain.waiting().contains(above)))
                .findFirst()
                .orElseGet(() -> chain.waiting().iterator().next()); // others may have written a cycle into the store
        return chain.step(topmost).orElseThrow();
    }

    private void withJob(OpenChainRun chain, ChainStep step, Consumer<JobEntry> action) {
        jobs.find(step.job())
                .ifPresentOrElse(
                        action,
                        () -> chains.record(
                                chain, step.become(StepState.NOT_REACHED, StepReason.of(StepReason.DELETED))));
    }

    /** Ends the steps whose run no longer exists: its job was deleted, or a leader without chain runs saw it end. */
    private void endOrphans(OpenChainRun chain, Instant now) {
        for (ChainStep step : List.copyOf(chain.steps())) {
            Optional<JobEntry> entry = jobs.find(step);
            if (step.state().isActive() && entry.isEmpty()) {
                chains.record(
                        chain, step.ended(ParentEnd.of(StepState.CANCELLED), StepReason.of(StepReason.DELETED), now));
            } else if (step.state().isActive() && !hasRun(chain, step, entry.get())) {
                chains.record(chain, step.ended(ParentEnd.of(StepState.UNKNOWN), StepReason.NONE, now));
            }
            writes.endStep();
        }
    }

    private boolean hasRun(OpenChainRun chain, ChainStep step, JobEntry entry) {
        if (step.state() == StepState.QUEUED) {
            return admission.queued(entry.name()).stream()
                    .anyMatch(run -> run.input().chain().equals(chain.id()));
        }
        return step.run().map(run -> entry.groups().get(run.group())).isPresent();
    }
}
