package io.dkron.core.engine.chain;

import io.dkron.core.chain.AddedJobRule;
import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.admission.AdmissionDecision;
import io.dkron.core.engine.admission.AdmissionResult;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.DropReason;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Judges one job of a chain run by its parents, and submits its run if it is to start (protocol P31). */
record FollowerStarter(
        OpenChainRuns chains,
        JoinCoordinator joins,
        ParentLocator parents,
        InputResolver inputs,
        RunAdmission admission,
        Writes writes) {

    /**
     * Starts nothing if the job has its verdict in this chain run already, so it can be repeated after a crash.
     *
     * @param stalled see {@link ParentLocator#rule}
     */
    void judge(OpenChainRun chain, JobEntry follower, boolean stalled, Instant now) {
        if (!takesPart(chain, follower)) {
            return;
        }
        Optional<ChainStep> known = chain.step(follower.name());
        if (known.filter(step -> step.state() != StepState.WAITING).isPresent()) {
            if (!ParentLocator.tooLateFor(chain, follower).isEmpty()) {
                joins.keepForLaterPeriod(chain, follower); // a resume repeats such a parent without the job
            }
            return;
        }
        Map<JobName, ParentEnd> joined = known.map(ChainStep::joined).orElseGet(TreeMap::new);
        JoinRule rule = parents.rule(chain, awaited(follower.definition()), stalled);
        JoinDecision decision = chain.run().isForTask()
                ? withinChainRun(rule.judge(follower.definition().get(JobFields.JOIN), joined))
                : joins.judge(chain, follower, rule, joined, now);
        JoinRule.Verdict verdict = decision.verdict();
        ChainStep step = ChainStep.of(follower.job(), verdict.state(), verdict.reason())
                .withEarlier(known.flatMap(ChainStep::earlier));
        if (verdict.state() == StepState.READY
                && follower.definition().isSet(JobFields.ON_FAILURE)
                && failedAbove(chain, follower).isEmpty()) {
            leaveOut(
                    chain,
                    follower,
                    step.notNeeded(
                            new StepReason(
                                    StepReason.CONDITION, follower.definition().parents()),
                            0),
                    now);
        } else if (verdict.state() == StepState.READY) {
            Map<JobName, ParentEnd> independent = new TreeMap<>(verdict.ends());
            ParentLocator.ended(chain, step.needs()).forEach(independent::remove);
            if (!start(chain, follower, step.withJoined(independent), firstRun(chain, follower, now), now)) {
                decision.undo().run();
            }
        } else if (verdict.isNotNeeded()) {
            leaveOut(chain, follower, step.withJoined(joined).notNeeded(verdict.reason(), 0), now);
        } else if (verdict.state() != StepState.WAITING
                || known.filter(old -> old.isHeld() == step.isHeld()).isEmpty()) {
            // No gap. Not skipped either, or a resume would start it without its parents once it is enabled.
            boolean off = step.isUnjudged() && follower.definition().disabledOrRetired();
            chains.record(
                    chain,
                    (off ? step.become(StepState.NOT_REACHED, StepReason.of(StepReason.INACTIVE)) : step)
                            .withJoined(joined));
        }
    }

    /** A task starts no job outside its pipeline, and needs no step that a deployment has removed from it. */
    private boolean takesPart(OpenChainRun chain, JobEntry job) {
        if (!chain.run().isForTask()) {
            return true;
        }
        JobName head = chain.run().root();
        boolean removed = WorkerTarget.isRetired(job.definition())
                && parents.jobs()
                        .find(head)
                        .filter(entry -> !WorkerTarget.isRetired(entry.definition()))
                        .isPresent();
        return !removed && PipelineHead.isStepOf(job.definition(), head);
    }

    /** A step with {@code on_failure} waits for its parents however they end. */
    private static List<Need> awaited(JobDefinition job) {
        return job.isSet(JobFields.ON_FAILURE)
                ? job.parents().stream()
                        .map(parent -> new Need(parent, Need.Outcome.ALWAYS))
                        .toList()
                : job.needs();
    }

    /** A task has no day by which the run of an independent parent could belong to it, so such a join is a gap. */
    private static JoinDecision withinChainRun(JoinRule.Verdict verdict) {
        return verdict.state() == StepState.DEFERRED
                ? new JoinDecision(
                        StepState.SKIPPED,
                        new StepReason(
                                StepReason.INDEPENDENT_PARENT, verdict.reason().parents()))
                : new JoinDecision(verdict);
    }

    /** For a step with {@code on_failure}: the steps of its pipeline above it whose failure is not tolerated. */
    private List<JobName> failedAbove(OpenChainRun chain, JobEntry handler) {
        return PipelineHead.nameOf(handler.definition())
                .filter(any -> handler.definition().isSet(JobFields.ON_FAILURE))
                .stream()
                .flatMap(head -> parents.withAncestors(handler.name()).stream()
                        .filter(job ->
                                !job.equals(handler.name()) && PipelineHead.isStepName(job.value(), head.value())))
                .filter(job -> chain.step(job)
                        .filter(step -> step.state() == StepState.FAILED
                                && !step.status().isTolerated())
                        .isPresent())
                .toList();
    }

    private void leaveOut(OpenChainRun chain, JobEntry entry, ChainStep step, Instant now) {
        chain.setMayMixConditions(true);
        chains.record(chain, step);
        if (!chain.run().isForTask()) {
            new RunWatch(parents.jobs(), writes).doneWithoutRun(entry, chain.run(), now);
        }
    }

    /**
     * Gives a step to each job that became a follower too late to be judged, and would have started. A resume runs such a step, so a
     * new job gets none if that would repeat work. Call it once all have ended.
     */
    void recordAdded(OpenChainRun chain) {
        Jobs jobs = parents.jobs();
        List<JobEntry> added = chain.steps().stream()
                .filter(step -> jobs.find(step).isPresent())
                .flatMap(step -> jobs.childrenOf(step.job()).stream())
                .filter(child -> chain.step(child).isEmpty())
                .distinct()
                .flatMap(child -> jobs.find(child).stream())
                .filter(entry -> !entry.definition().disabledOrRetired() && takesPart(chain, entry))
                .filter(entry -> parents.rule(chain, entry.definition().needs(), true)
                                .judge(entry.definition().get(JobFields.JOIN), Map.of())
                                .state()
                        == StepState.READY)
                .filter(entry -> new BranchRule(
                                entry.definition(),
                                ParentLocator.ended(chain, entry.definition().needs()))
                        .whyNot(inputs.inputOf(chain, entry).params())
                        .isEmpty())
                .filter(entry -> wasMoved(chain, entry)
                        || new AddedJobRule(chain.steps(), parents.lookup()).isMissing(entry.job()))
                .toList();
        for (JobEntry entry : added) {
            chains.put(chain, ChainStep.of(entry.job(), StepState.SKIPPED, StepReason.of(StepReason.ADDED)));
            writes.endStep();
        }
    }

    /** A step that its pipeline had from the start is owed, wherever an edit has put it since. */
    private static boolean wasMoved(OpenChainRun chain, JobEntry step) {
        return PipelineHead.nameOf(step.definition())
                .flatMap(chain::step)
                .flatMap(ChainStep::run)
                .filter(head -> step.state().anchor().isBefore(head.startedAt()))
                .isPresent();
    }

    /**
     * Marks the untaken branches that today's conditions would take, so that the chain run ends as incomplete. If two branches swap
     * their values after one of them was judged, both are left out, and it would succeed without its work. Call it once all have ended.
     */
    void recordEdited(OpenChainRun chain) {
        List<ChainStep> edited = chain.steps().stream()
                .filter(step -> chain.mayMixConditions() && step.reason().code().equals(StepReason.WHEN))
                .filter(step -> parents.jobs()
                        .find(step)
                        .filter(entry -> wouldStart(chain, entry, step))
                        .isPresent())
                .toList();
        for (ChainStep step : edited) {
            chains.put(chain, step.become(StepState.SKIPPED, StepReason.of(StepReason.EDITED)));
            writes.endStep();
        }
    }

    private boolean wouldStart(OpenChainRun chain, JobEntry entry, ChainStep step) {
        JobDefinition job = entry.definition();
        Map<JobName, ParentEnd> ends = endsOf(chain, entry, step);
        return !job.disabledOrRetired()
                && JoinRule.elsewhere(job.needs(), ends)
                                .judge(job.get(JobFields.JOIN), Map.of())
                                .state()
                        == StepState.READY
                && new BranchRule(job, ends)
                        .whyNot(inputs.inputOf(chain, entry).params())
                        .isEmpty();
    }

    /** Starts a job again for a resume, however its parents ended. Only {@code when} is judged again. */
    void restart(OpenChainRun chain, JobEntry entry, ChainStep step, Instant now) {
        boolean first =
                entry.name().equals(chain.run().root()) || !entry.definition().hasParents();
        joins.restarted(chain, entry, step);
        start(chain, entry, step, runOf(chain, entry, first ? Trigger.MANUAL : Trigger.DEPENDENT, now), now);
    }

    /** A leader without chain runs could start a job with only a {@code parent_job} too, so both give it one key (protocol P2). */
    private static PendingRun firstRun(OpenChainRun chain, JobEntry entry, Instant now) {
        return entry.definition()
                .parent()
                .filter(parent -> !entry.definition().isSet(JobFields.NEEDS))
                .flatMap(chain::step)
                .flatMap(parent ->
                        parent.run().map(its -> PendingRun.dependent(entry.job(), parent.uid(), its.group(), now)))
                .orElseGet(() -> runOf(chain, entry, Trigger.DEPENDENT, now));
    }

    private static PendingRun runOf(OpenChainRun chain, JobEntry entry, Trigger trigger, Instant now) {
        String cause = "chain:" + chain.id() + ":" + chain.run().resumes();
        return new PendingRun(entry.name(), entry.state().uid(), trigger, cause, now, "");
    }

    /** The ends from other chain runs have their groups already. */
    private static Map<JobName, ParentEnd> withGroups(
            OpenChainRun chain, Map<JobName, ParentEnd> ends, ChainStep step) {
        Map<JobName, ParentEnd> numbered = new TreeMap<>(ends);
        numbered.replaceAll((parent, end) -> step.joined().containsKey(parent)
                ? end
                : end.withGroup(chain.step(parent)
                        .flatMap(ChainStep::run)
                        .map(ChainStep.Run::group)
                        .orElse(0L)));
        return numbered;
    }

    /** Submits the run, with the results of the parents that have ended. Returns false if its work stays undone. */
    private boolean start(OpenChainRun chain, JobEntry entry, ChainStep step, PendingRun run, Instant now) {
        Map<JobName, ParentEnd> ends = endsOf(chain, entry, step);

        String itemSource = itemSource(chain, entry, step, ends);
        // Written before the run: a large group is stored in parts, and the step and the join belong to the first.
        chains.record(
                chain,
                step.become(StepState.QUEUED, StepReason.NONE).withEarlier(itemsToContinue(chain, step, itemSource)));
        RunInput plain = inputs.inputOf(chain, entry); // inherits from the ends that the step has joined
        Optional<StepReason> refusal = whyNot(chain, entry, ends, plain, now);
        if (refusal.filter(why -> why.code().equals(StepReason.WHEN)).isPresent()) {
            Map<JobName, ParentEnd> numbered = withGroups(chain, ends, step);
            long group = refusal.get().parents().stream()
                    .mapToLong(parent -> numbered.get(parent).group())
                    .findFirst()
                    .orElse(0);
            leaveOut(chain, entry, step.notNeeded(refusal.get(), group), now);
            return true;
        } else if (refusal.isPresent() && !isInactive(entry, run.withInput(plain), now)) {
            chains.record(chain, step.become(StepState.FAILED, refusal.get()));
            admission.drop(
                    entry, run.withInput(plain), DropReason.named(refusal.get().code()), now); // so that it is notified
            return false;
        }
        RunInput input = (chain.run().isForTask() ? plain : withWork(chain, entry, step, ends, plain))
                .withContext(plain.context().withItemSource(itemSource));
        if (ends.values().stream().anyMatch(end -> end.omitted() == ParentEnd.Omitted.CONFLICT)) {
            admission.drop(entry, run.withInput(input), DropReason.RESULTS_DIFFER, now);
            return false;
        }
        if (!inputs.fits(ends) || ends.values().stream().anyMatch(ParentEnd::isResultOmitted)) {
            writes.warn("dependent not started: the results of its parents take more than "
                    + inputs.sizes().upstream() + " bytes job=" + entry.name());
            admission.drop(entry, run.withInput(input), DropReason.RESULTS_TOO_LARGE, now);
            return false;
        }
        return !(admission.submit(
                        entry,
                        run.withInput(InputResolver.withParents(input, entry, ends, failedAbove(chain, entry))),
                        now)
                instanceof AdmissionResult.Skipped);
    }

    private RunInput withWork(
            OpenChainRun chain, JobEntry entry, ChainStep step, Map<JobName, ParentEnd> ends, RunInput input) {
        WorkUnit unit = chains.unitOf(chain, entry);
        return input.withUnit(unit)
                .withUsed(
                        new UsedRunFinder(parents.jobs()).of(entry, step.needs(), unit, withGroups(chain, ends, step)));
    }

    /** The items that have succeeded stay done, unless a parent has run again since, or a person has asked to repeat the step. */
    private static Optional<ParentEnd> itemsToContinue(OpenChainRun chain, ChainStep step, String source) {
        return step.itemsToContinue()
                .filter(any -> !source.isEmpty() && !chain.run().resume().from().equals(Optional.of(step.job())))
                .filter(earlier -> earlier.items().orElseThrow().source().startsWith(source));
    }

    /** Empty unless the job has {@code for_each}. */
    private static String itemSource(OpenChainRun chain, JobEntry entry, ChainStep step, Map<JobName, ParentEnd> ends) {
        return entry.definition()
                .get(JobFields.FOR_EACH)
                .map(list -> {
                    SortedMap<JobName, Long> groups = new TreeMap<>();
                    withGroups(chain, ends, step).forEach((parent, end) -> groups.put(parent, end.group()));
                    return ItemSummary.sourceOf(list, groups);
                })
                .orElse("");
    }

    private static Map<JobName, ParentEnd> endsOf(OpenChainRun chain, JobEntry entry, ChainStep step) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(ParentLocator.ended(chain, step.needs()));
        if (chain.step(entry.name())
                .filter(own -> own.state() != StepState.WAITING)
                .isPresent()) {
            // No join has chosen the ends of a restart.
            ends.keySet().removeAll(ParentLocator.tooLateFor(chain, entry));
        }
        ends.putAll(step.joined());
        return ends;
    }

    /** A job that is switched off is skipped, and does not fail. */
    private boolean isInactive(JobEntry entry, PendingRun run, Instant now) {
        return admission.decide(entry, run, now) instanceof AdmissionDecision.Drop drop
                && drop.reason() == DropReason.INACTIVE;
    }

    /** The job that began the chain run was started by hand if it has parents, so it has no conditions. */
    private static Optional<StepReason> whyNot(
            OpenChainRun chain, JobEntry entry, Map<JobName, ParentEnd> ends, RunInput input, Instant now) {
        Optional<StepReason> branch = entry.name().equals(chain.run().root())
                ? Optional.empty()
                : new BranchRule(entry.definition(), ends).whyNot(input.params());
        return branch.isEmpty() && input.context().hasExpired(now)
                ? Optional.of(StepReason.of(StepReason.CHAIN_TIMEOUT))
                : branch;
    }
}
