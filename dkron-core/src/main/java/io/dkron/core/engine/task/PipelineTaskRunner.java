package io.dkron.core.engine.task;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ResumePlan;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.chain.StepCanceller;
import io.dkron.core.engine.chain.TaskChainRuns;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.Outputs;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskResult;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Connects the task of a pipeline with its chain run (protocol P57). The task's attempt is a {@link CompositeRun} of the head, which this
 * class ends with the state and the result of the steps. Cancelling the attempt cancels them, and the next attempt continues them.
 */
final class PipelineTaskRunner implements RunListener {
    /** More than a pipeline can have. */
    private static final int MAX_STEPS = 1_000;

    private final Jobs jobs;
    private final Writes writes;
    private final RecordWindow window;
    private final Runs runs;
    private final TaskChainRuns chains;
    private final StepCanceller canceller;

    /** The attempts that were cancelled, or that an earlier leader has started. */
    private final Deque<Execution> toReview = new ArrayDeque<>();

    PipelineTaskRunner(Jobs jobs, Writes writes, RecordWindow window, Runs runs, StepCanceller canceller) {
        this.jobs = jobs;
        this.writes = writes;
        this.window = window;
        this.runs = runs;
        this.canceller = canceller;
        chains = canceller.chains().taskChains();
    }

    /** The chain run that the task's next attempt continues; empty if it begins a new one. */
    static Optional<String> chainRunOf(JobEntry entry, Task task) {
        return entry.definition().isHead()
                ? task.attempts().last().map(TaskResult::chainRun).filter(id -> !id.isEmpty())
                : Optional.empty();
    }

    RecordWindow.Query withRecords(RecordWindow.Query query, String id) {
        return query.record(StoredKinds.CHAIN_RUNS, id)
                .first(StoredKinds.CHAIN_STEPS, ChainRunIds.steps(id), MAX_STEPS);
    }

    private Optional<ChainRunRecords> loaded(String id) {
        return window.get(StoredKinds.CHAIN_RUNS, id)
                .map(run -> new ChainRunRecords(
                        run,
                        window.first(StoredKinds.CHAIN_STEPS, ChainRunIds.steps(id))
                                .flatMap(step -> step.value().stream())
                                .toList()));
    }

    /** The task's error if it cannot simply continue. That error names no chain run, so a further retry begins a new one. */
    Optional<String> whyNotResumable(String id) {
        return loaded(id)
                .map(chains::whyChanged)
                .orElse(Optional.of("its chain run is no longer stored"))
                .map(why -> "not continued: " + why
                        + ". Retry the task once more to run the whole pipeline again, or cancel it.");
    }

    /** Prepares the chain run for the attempt that starts next. */
    void reset(String id) {
        ChainRunRecords records = loaded(id).orElseThrow();
        window.forgetRecord(StoredKinds.CHAIN_RUNS, id);
        window.forget(StoredKinds.CHAIN_STEPS, ChainRunIds.steps(id));
        chains.reset(records);
    }

    void review(Execution attempt) {
        if (CompositeRun.STEPS.matches(attempt)) {
            toReview.add(attempt);
        }
    }

    /** Looks at one attempt, if there is any. It must come after the chain runs have made their decisions. */
    boolean advance(Instant now) {
        if (toReview.isEmpty()) {
            return false;
        }
        Execution known = toReview.remove();
        jobs.find(known.job())
                .ifPresent(head -> head.find(known.id())
                        .filter(attempt -> !attempt.state().ended())
                        .ifPresent(attempt -> jobs.quarantine().guard(head.name(), () -> review(attempt, now))));
        return true;
    }

    private void review(Execution attempt, Instant now) {
        String id = attempt.input().chain();
        Optional<List<ChainStep>> steps = chains.stepsOf(id);
        if (steps.isEmpty()) {
            runs.results()
                    .end(
                            attempt,
                            ExecutionState.FAILED,
                            Reason.OUTCOME_UNKNOWN,
                            "outcome unknown: the record of its chain run is missing or damaged",
                            false,
                            now);
        } else if (attempt.cancelAsked()) {
            for (ChainStep step : steps.get()) {
                jobs.find(step)
                        .filter(entry -> !entry.name().equals(attempt.job()))
                        .ifPresent(entry -> jobs.quarantine()
                                .guard(
                                        entry.name(),
                                        () -> canceller.cancel(id, entry, step, attempt.cancelledBy(), now)));
                writes.endStep();
            }
        }
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {}

    @Override
    public void chainClosed(ChainRun chain, Collection<ChainStep> steps, Instant now) {
        if (chain.isForTask()) {
            jobs.find(chain.root())
                    .ifPresent(head -> head.groups().values().stream()
                            .filter(group -> group.input().chain().equals(chain.id()))
                            .findFirst()
                            .map(group -> group.executions().iterator().next())
                            .ifPresent(attempt ->
                                    runs.results().finish(head, ended(attempt, chain, steps, now), false, now)));
        }
    }

    private Execution ended(Execution attempt, ChainRun chain, Collection<ChainStep> steps, Instant now) {
        Instant start = attempt.startedAt();
        Instant end = now.isBefore(start) ? start : now;
        if (chain.state() != ChainRun.State.SUCCESS) {
            // A step is also cancelled by an edit, and a cancelled task would be forgotten without a word.
            return attempt.ended(
                    attempt.cancelAsked() ? ExecutionState.CANCELLED : ExecutionState.FAILED,
                    start,
                    end,
                    Outputs.reason(describeUndone(chain, steps)));
        }
        ResultValues result = TaskResult.checked(attempt, resultOf(steps));
        return result.fault().isEmpty()
                ? attempt.ended(
                                ExecutionState.SUCCESS,
                                start,
                                end,
                                Outputs.reason("the chain run " + chain.id() + " succeeded"))
                        .with()
                        .result(result.values())
                        .build()
                : attempt.ended(ExecutionState.FAILED, start, end, Outputs.reason("invalid result: " + result.fault()))
                        .with()
                        .processorErrors(result.note().stream().toList())
                        .build();
    }

    /** Without the names of the steps, which the task's reader may not see. */
    private static String describeUndone(ChainRun chain, Collection<ChainStep> steps) {
        return steps.stream()
                .filter(step -> ResumePlan.isResumable(step) || step.isGap())
                .map(step -> step.state().text()
                        + (step.reason().code().isEmpty()
                                ? ""
                                : " (" + step.reason().code() + ")"))
                .distinct()
                .collect(Collectors.joining(", ", "steps are undone: ", ". See: dkron chain get " + chain.id()));
    }

    /** The values of the steps that succeeded, and below which no step has run. Handlers do not count, nor the results of items. */
    private ResultValues resultOf(Collection<ChainStep> steps) {
        List<ChainStep> work = steps.stream()
                .filter(step -> step.status().countsAsSuccess()
                        && step.needs().stream().allMatch(need -> need.on() == Need.Outcome.SUCCESS))
                .toList();
        Map<JobName, List<JobName>> parents = steps.stream()
                .collect(Collectors.toMap(
                        ChainStep::job,
                        step -> step.needs().stream().map(Need::job).toList()));
        Set<JobName> followed = Lineage.reachable(
                work.stream().flatMap(step -> parents.get(step.job()).stream()).toList(),
                job -> parents.getOrDefault(job, List.of()));
        SortedMap<String, String> values = new TreeMap<>();
        for (ChainStep last : work) {
            if (followed.contains(last.job())
                    || last.state() != StepState.SUCCESS
                    || last.status().items().isPresent()) {
                continue;
            } else if (last.status().isResultOmitted()) {
                return ResultValues.invalid("the nodes of a last step wrote different results");
            }
            for (Map.Entry<String, String> value : last.status().result().entrySet()) {
                if (!values.computeIfAbsent(value.getKey(), key -> value.getValue())
                        .equals(value.getValue())) {
                    return ResultValues.invalid("two last steps wrote different values for " + value.getKey());
                }
            }
        }
        return ResultValues.of(values);
    }
}
