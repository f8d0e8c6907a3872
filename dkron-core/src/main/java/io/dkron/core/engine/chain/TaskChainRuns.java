package io.dkron.core.engine.chain;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.ItemList;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.job.WorkerTarget;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Continues the chain run of a pipeline's task when that task is retried (protocol P57). Such a chain run has no verdicts, so the rules of a
 * repair are applied to its steps alone: by today's graph, the undone steps run, with new steps above them and all that follows.
 */
public final class TaskChainRuns {
    private final Jobs jobs;
    private final Writes writes;
    private final OpenChainRuns chains;
    private final InputResolver inputs;

    TaskChainRuns(Jobs jobs, Writes writes, OpenChainRuns chains, InputResolver inputs) {
        this.jobs = jobs;
        this.writes = writes;
        this.chains = chains;
        this.inputs = inputs;
    }

    /** The steps of a chain run that is open, or that a lost run may still continue; empty for any other. */
    public Optional<List<ChainStep>> stepsOf(String id) {
        return chains.find(id).map(chain -> List.copyOf(chain.steps()));
    }

    /** Why a person has to choose before this ended chain run goes on; empty if it simply continues. */
    public Optional<String> whyChanged(ChainRunRecords read) {
        List<ChainStep> undone = undone(read);
        if (read.steps().size() < read.run().steps()) {
            return Optional.of("some records of its chain run were deleted");
        } else if (read.steps().stream().anyMatch(step -> jobs.find(step).isEmpty())) {
            return Optional.of("a step that it had was renamed or removed");
        } else if (undone.isEmpty()) {
            return Optional.of("none of its steps is undone");
        } else if (undone.stream().anyMatch(step -> step.reason().code().equals(StepReason.WORKSPACE_GONE))) {
            return Optional.of("its workspace no longer exists");
        }
        OpenChainRun chain = new OpenChainRun(read.run());
        read.steps().forEach(chain::put);
        Set<JobName> again = toRunAgain(read);
        // What lies below another undone step may get any results, and take any branch.
        List<JobEntry> first = undone.stream()
                .map(step -> jobs.find(step).orElseThrow())
                .filter(entry -> entry.definition().parents().stream().noneMatch(again::contains))
                .toList();
        if (first.stream().anyMatch(entry -> isLeftOut(chain, entry))) {
            return Optional.of("today's conditions would leave out an undone step");
        }
        return first.stream().anyMatch(entry -> lacksInput(chain, entry))
                ? Optional.of("an undone step lacks a key or a valid list in the result of a step above it")
                : Optional.empty();
    }

    private boolean lacksInput(OpenChainRun chain, JobEntry entry) {
        Map<JobName, ParentEnd> ends =
                ParentLocator.ended(chain, entry.definition().needs());
        return branchOf(chain, entry, ends).equals(Optional.of(StepReason.MISSING_KEY))
                || entry.definition()
                        .get(JobFields.FOR_EACH)
                        .filter(list -> Optional.ofNullable(ends.get(list.job()))
                                .map(end -> end.result().get(list.key()))
                                .filter(text -> ItemList.parse(text).problems().isEmpty())
                                .isEmpty())
                        .isPresent();
    }

    /** The code of the reason for which its {@code when} keeps it from starting. */
    private Optional<String> branchOf(OpenChainRun chain, JobEntry entry, Map<JobName, ParentEnd> ends) {
        return new BranchRule(entry.definition(), ends)
                .whyNot(inputs.inputOf(chain, entry).params())
                .map(StepReason::code);
    }

    /** A step that waits is from a reset that a change of leader has cut short. */
    private static List<ChainStep> undone(ChainRunRecords read) {
        return read.steps().stream()
                .filter(step -> ResumePlan.isResumable(step) || step.isGap() || step.state() == StepState.WAITING)
                .toList();
    }

    /** Judges a step whose parents all keep their results. */
    private boolean isLeftOut(OpenChainRun chain, JobEntry entry) {
        JobDefinition job = entry.definition();
        Map<JobName, ParentEnd> ends = ParentLocator.ended(chain, job.needs());
        return WorkerTarget.isRetired(job)
                || !PipelineHead.isStepOf(job, chain.run().root())
                || (!job.isSet(JobFields.ON_FAILURE)
                        && JoinRule.elsewhere(job.needs(), ends)
                                        .judge(job.get(JobFields.JOIN), Map.of())
                                        .state()
                                != StepState.READY)
                || branchOf(chain, entry, ends).equals(Optional.of(StepReason.WHEN));
    }

    private Set<JobName> toRunAgain(ChainRunRecords read) {
        Set<JobName> steps = stepsToday(read.run());
        Set<JobName> known = read.steps().stream().map(ChainStep::job).collect(Collectors.toSet());
        Set<JobName> again = Lineage.reachable(
                Stream.concat(undone(read).stream(), read.steps().stream().filter(TaskChainRuns::wasBlocked))
                        .map(ChainStep::job)
                        .toList(),
                job -> Stream.concat(
                                jobs.childrenOf(job).stream(),
                                jobs.parentsOf(job).stream().filter(parent -> !known.contains(parent)))
                        .filter(steps::contains)
                        .toList());
        return new TreeSet<>(again);
    }

    /** An edit may have moved it away from below the step that kept it from running. */
    private static boolean wasBlocked(ChainStep step) {
        return step.state() == StepState.NOT_REACHED && !step.status().isNotNeeded();
    }

    private Set<JobName> stepsToday(ChainRun run) {
        return Lineage.reachable(jobs.childrenOf(run.root()), jobs::childrenOf).stream()
                .filter(job -> jobs.find(job)
                        .filter(entry -> PipelineHead.isStepOf(entry.definition(), run.root()))
                        .isPresent())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Makes the steps that run again wait for their parents, each in a step of the engine. After a crash in between, the chain run has still
     * ended, and the next leader finds the same plan. The run of the head must start next, and {@linkplain #reopen reopens} it.
     */
    public void reset(ChainRunRecords read) {
        Set<JobName> again = toRunAgain(read);
        OpenChainRun chain = chains.load(read);
        chain.setMayMixConditions(false);
        for (JobName job : stepsToday(read.run())) {
            Optional<ChainStep> known = chain.step(job);
            ChainStep waiting = ChainStep.of(jobs.find(job).orElseThrow().job(), StepState.WAITING, StepReason.NONE);
            if (again.contains(job)) {
                chains.put(chain, waiting.withEarlier(known.flatMap(ChainStep::itemsToContinue)));
            } else if (known.isEmpty()) {
                chains.put(chain, waiting.notNeeded(StepReason.of(StepReason.ADDED), 0));
            }
            writes.endStep();
        }
        for (ChainStep step : List.copyOf(chain.steps())) {
            if (!again.contains(step.job())
                    && jobs.childrenOf(step.job()).stream().anyMatch(again::contains)) {
                chains.put(chain, step.withFollowersDue(true));
                writes.endStep();
            }
        }
        jobs.quarantine().lift(WorkOwner.of(read.run()));
    }

    void reopen(String id, Instant now) {
        OpenChainRun chain = chains.find(id).orElseThrow();
        chains.reopen(
                chain,
                chain.run()
                        .resumed(Optional.empty(), Optional.of(now))
                        .afterReset()
                        .underWay());
    }
}
