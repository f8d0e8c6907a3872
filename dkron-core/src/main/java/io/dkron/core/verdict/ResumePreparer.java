package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import io.dkron.core.job.ParameterValues;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Updates the steps of a chain run for a resume, with what has happened for its instant outside of it. So the resume repeats
 * no work that is done, and its jobs get the newest results.
 *
 * @param verdicts for the parameters of the chain run
 */
public record ResumePreparer(VerdictReader verdicts) {
    /** Whether the jobs that the chain run left undone have all been done for its instant since. */
    public boolean isRepaired(ChainRunRecords chain) {
        List<Verdict> open = chain.steps().stream()
                .filter(step -> step.state() != StepState.SUCCESS)
                .filter(step -> step.state() != StepState.DEFERRED || isOverdue(step, verdictOf(step, chain.run())))
                .flatMap(step -> verdictOf(step, chain.run()).stream())
                .toList();
        return open.stream().anyMatch(verdict -> verdict.state() == VerdictState.SUCCESS)
                && open.stream().allMatch(verdict -> verdict.state().isDone());
    }

    public ChainRunRecords prepare(ChainRunRecords chain) {
        return chain.run().finishedAt().isEmpty()
                ? chain
                : prepare(chain, Set.of(), step -> verdictOf(step, chain.run()));
    }

    /** @param stored reads the steps of a chain run with their results */
    public ChainRunRecords prepare(RepairPlan.Resume resume, Function<ChainRun, ChainRunRecords> stored) {
        ChainRun run = resume.chain().run();
        if (!resume.isNew()) {
            return prepare(stored.apply(run), resume.jobs(), step -> verdictOf(step, run));
        }
        ChainRunRecords created = prepare(
                new ChainRunRecords(run, List.copyOf(resume.chain().steps().values())),
                resume.jobs(),
                step -> jobOf(step).map(job -> verdicts.of(job, run.at())));
        return new ChainRunRecords(run, created.steps(), resume.chain().steps().keySet());
    }

    /** @param outdated jobs that the resume is to start even though their steps did not fail */
    private ChainRunRecords prepare(
            ChainRunRecords chain, Set<JobName> outdated, Function<ChainStep, Optional<Verdict>> verdictOf) {
        Map<JobName, ChainStep> steps = new LinkedHashMap<>();
        chain.steps().forEach(step -> steps.put(step.job(), adopted(step, verdictOf.apply(step))));
        List<ChainStep> prepared = new ArrayList<>();
        Set<JobName> updated = new HashSet<>();
        for (ChainStep stored : chain.steps()) {
            ChainStep step = steps.get(stored.job());
            boolean restarts = outdated.contains(step.job())
                    || (hasAdoptedParent(step, steps) && isOverdue(step, verdictOf.apply(step)));
            step = withNewestJoined(step, verdictOf.apply(step), steps);
            if (restarts && step.state() != StepState.FAILED) {
                step = step.become(StepState.SKIPPED, StepReason.of(StepReason.OUTDATED));
            }
            prepared.add(step);
            if (!step.equals(stored)) {
                updated.add(step.job());
            }
            if (restarts) { // its period or round has the result that came last, which may be an older run's
                step.needs().stream()
                        .flatMap(need -> Stream.ofNullable(steps.get(need.job())))
                        .filter(parent -> isNewestSuccess(parent, verdictOf.apply(parent)))
                        .forEach(parent -> updated.add(parent.job()));
            }
        }
        return new ChainRunRecords(chain.run(), prepared, updated);
    }

    private Optional<Job> jobOf(ChainStep step) {
        return verdicts.source()
                .graph()
                .jobs()
                .apply(step.job())
                .filter(job -> job.state().uid().equals(step.uid()));
    }

    private Optional<Verdict> verdictOf(ChainStep step, ChainRun chain) {
        return jobOf(step).flatMap(job -> verdicts.of(job, chain));
    }

    /** The step with a later success in place of its own outcome. */
    private static ChainStep adopted(ChainStep step, Optional<Verdict> verdict) {
        return verdict.filter(any -> step.state() != StepState.DEFERRED)
                .flatMap(ResumePreparer::success)
                .filter(run ->
                        step.run().filter(own -> own.group() >= run.group()).isEmpty())
                .map(run -> step.adopting(run.times(), run.end()))
                .orElse(step);
    }

    private static boolean isNewestSuccess(ChainStep step, Optional<Verdict> verdict) {
        return verdict.flatMap(ResumePreparer::success)
                .filter(run ->
                        step.run().filter(own -> own.group() == run.group()).isPresent())
                .isPresent();
    }

    /** Only executions have the results. */
    static Optional<InstantRun> success(Verdict verdict) {
        return verdict.run()
                .filter(run -> verdict.state() == VerdictState.SUCCESS
                        && run.execution().isPresent()
                        && run.mark().isEmpty());
    }

    /** The step with the newest successes of those parents that have not ended in the chain run. */
    private ChainStep withNewestJoined(ChainStep step, Optional<Verdict> verdict, Map<JobName, ChainStep> steps) {
        Map<JobName, ParentEnd> joined = new TreeMap<>(step.joined());
        for (Need need : step.needs()) {
            ChainStep own = steps.get(need.job());
            if (own == null || own.state() == StepState.DEFERRED) {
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
    private SortedMap<String, String> paramsInPlaceOf(ParentEnd replaced, Verdict parent, InstantRun run) {
        if (replaced.variant().isEmpty() || parent.runs().stream().anyMatch(each -> each.group() == replaced.group())) {
            return replaced.params();
        }
        PipelineGraph graph = verdicts.source().graph();
        SortedMap<String, String> values = new TreeMap<>();
        graph.roots(parent.job())
                .forEach(root -> values.putAll(ParameterValues.withDefaults(root.definition(), new TreeMap<>())));
        graph.jobs().apply(parent.job()).stream()
                .flatMap(job -> verdicts.chainsOf(job, parent.at()).stream())
                .map(ChainRunSteps::run)
                .filter(chain -> chain.id().equals(run.chain()))
                .forEach(chain -> values.putAll(chain.origin().params()));
        values.keySet().retainAll(replaced.params().keySet());
        return values;
    }

    /** @param joinedAt the parent's instant that the step started with; a join of the newest runs has no other link to it */
    private Optional<Verdict> parentVerdict(
            ChainStep step, Optional<Verdict> verdict, JobName parent, Optional<Instant> joinedAt) {
        return jobOf(step)
                .flatMap(job ->
                        verdict.flatMap(own -> verdicts.parentsOf(job, own.at()).last(parent)))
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
                .flatMap(verdict -> jobOf(step).map(job -> verdicts.parentsOf(job, verdict.at())))
                .filter(parents -> parents.fulfilment() == ParentVerdicts.Fulfilment.MET && !parents.hasStale())
                .isPresent();
    }
}
