package io.dkron.core.engine.task;

import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.ChainTimeoutEnforcer;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.Outputs;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.ItemList;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.ForEach;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskState;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes the run of a step with {@code for_each} from its list to its end (protocol P56). The {@link TaskDispatcher} starts the items like
 * tasks. This class stores their states, stops them with their step, and ends the step's {@link CompositeRun} once none is left.
 */
final class ItemRunner implements RunListener {
    private record StepRun(JobName job, long group) {}

    private final Jobs jobs;
    private final Writes writes;
    private final SizeLimits sizes;
    private final TaskLedger ledger;
    private final Runs runs;
    private final TaskAgenda dispatcher;
    private final ExecutionCanceller canceller;

    /** The runs that have started, may be over, or have to stop. */
    private final Set<StepRun> toReview = new LinkedHashSet<>();

    /** The quarantined jobs whose runs are reviewed when that ends. */
    private final Set<JobName> frozen = new HashSet<>();

    /** The names of the records of items whose step has ended. */
    private final Deque<String> obsolete = new ArrayDeque<>();

    ItemRunner(Jobs jobs, Writes writes, SizeLimits sizes, TaskLedger ledger, Runs runs, TaskAgenda dispatcher) {
        this.jobs = jobs;
        this.writes = writes;
        this.sizes = sizes;
        this.ledger = ledger;
        this.runs = runs;
        this.dispatcher = dispatcher;
        canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
    }

    /** Takes over the steps and items of an earlier leader. It writes nothing, and must come before any execution can end. */
    void load(Takeover takeover) {
        Set<String> unused = new TreeSet<>(takeover.records(StoredKinds.ITEMS).keySet());
        for (Execution run : takeover.executions()) {
            if (CompositeRun.ITEMS.matches(run) && !run.state().ended()) {
                toReview.add(new StepRun(run.job(), run.group()));
                jobs.find(run.job()).ifPresent(entry -> load(entry, run, takeover.records(StoredKinds.ITEMS), unused));
            }
        }
        obsolete.addAll(unused);
    }

    private void load(JobEntry entry, Execution run, SortedMap<String, Task> records, Set<String> unused) {
        Validated<ItemList> list = listOf(run);
        if (list.problems().isEmpty()) {
            JobTasks tasks = ledger.of(entry);
            ItemStep step = open(entry, run, list.orThrow());
            String prefix = tasks.names.items(run.group());
            records.subMap(prefix, prefix + Character.MAX_VALUE).forEach((name, item) -> {
                unused.remove(name);
                index(tasks, step, item);
            });
        }
    }

    /** Any item may have run in the time that the store has lost, so a person has to decide about these steps (protocol P14). */
    void cancelAll(Instant now) {
        for (StepRun open : List.copyOf(toReview)) {
            jobs.find(open.job())
                    .ifPresent(entry -> execution(entry, open.group())
                            .ifPresent(run -> jobs.quarantine()
                                    .guard(
                                            entry.name(),
                                            () -> canceller.cancel(entry, run, "a rollback of the store", now))));
            writes.endStep();
        }
    }

    /** The list leaves the results of the parents, so that each item does not store it again, and no edit changes it. */
    @Override
    public RunInput starting(JobEntry entry, RemainingWork.Start group) {
        RunInput input = group.input();
        if (!CompositeRun.of(entry.definition(), input).equals(Optional.of(CompositeRun.ITEMS))) {
            return input;
        }
        toReview.add(new StepRun(entry.name(), group.group()));
        ForEach source = entry.definition().get(JobFields.FOR_EACH).orElseThrow();
        SortedMap<String, SortedMap<String, String>> upstream = new TreeMap<>(input.upstream());
        SortedMap<String, String> values =
                new TreeMap<>(upstream.getOrDefault(source.job().value(), new TreeMap<>()));
        Optional<String> list = Optional.ofNullable(values.remove(source.key()));
        upstream.compute(source.job().value(), (parent, all) -> values.isEmpty() ? null : values);
        return input.withUpstream(upstream).withContext(input.context().withItems(list));
    }

    private static Validated<ItemList> listOf(Execution run) {
        return run.input()
                .context()
                .items()
                .map(ItemList::parse)
                .orElseGet(() -> new Problems()
                        .unless(false, "", "is missing; that job has to run again and write it")
                        .orValue(() -> new ItemList(List.of())));
    }

    private ItemStep open(JobEntry entry, Execution run, ItemList list) {
        Optional<ParentEnd> earlier = jobs.chains().openSteps(run.input().chain()).stream()
                .filter(step -> step.job().equals(entry.name()))
                .findFirst()
                .flatMap(ChainStep::earlier);
        JobTasks tasks = ledger.of(entry);
        ItemStep step = new ItemStep(run, list, entry.timetable().zone(), earlier);
        tasks.steps.put(run.group(), step);
        step.firstUnstarted(tasks.totals.epoch()).ifPresent(tasks.waitingItems::add);
        dispatcher.by(tasks, Instant.EPOCH);
        return step;
    }

    /** Stores a change of an item in the present step. */
    void change(JobTasks tasks, Task item) {
        ItemStep step = tasks.steps.get(item.sequence());
        writes.put(
                StoredKinds.ITEMS, tasks.names.item(item.sequence(), ItemStep.indexOf(item)), index(tasks, step, item));
        dispatcher.by(tasks, Instant.EPOCH);
        if (step.isOver()) {
            toReview.add(new StepRun(tasks.totals.job(), item.sequence()));
        }
    }

    private Task index(JobTasks tasks, ItemStep step, Task item) {
        Optional.ofNullable(step.started.get(ItemStep.indexOf(item))).ifPresent(tasks.waitingItems::remove);
        step.firstUnstarted(item.epoch()).ifPresent(tasks.waitingItems::remove);
        Task kept = step.put(item, sizes.itemResults());
        tasks.running.compute(item.key(), (key, before) -> item.state() == TaskState.RUNNING ? item : null);
        if (!step.isStopped) {
            step.firstUnstarted(item.epoch()).ifPresent(tasks.waitingItems::add);
            if (item.state() == TaskState.SCHEDULED) {
                tasks.waitingItems.add(item);
            }
        }
        return kept;
    }

    /** The step's run was cancelled. */
    void cancelled(Execution run) {
        if (CompositeRun.ITEMS.matches(run)) {
            toReview.add(new StepRun(run.job(), run.group()));
        }
    }

    /** The job may have lost {@code for_each}, or left its quarantine. */
    void jobChanged(JobName job) {
        jobs.find(job)
                .filter(entry -> frozen.remove(job)
                        || (!entry.definition().isSet(JobFields.FOR_EACH)
                                && ledger.find(entry)
                                        .filter(tasks ->
                                                tasks.steps.values().stream().anyMatch(step -> !step.isStopped))
                                        .isPresent()))
                .ifPresent(entry -> entry.unfinished().forEach(this::cancelled));
    }

    /** Without its workspace no other item can run either. */
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Started attempt
                && attempt.last().execution().details().isWorkspaceGone()) {
            JobEntry entry = attempt.entry();
            attempt.group()
                    .input()
                    .item()
                    .flatMap(item -> execution(entry, item.sequence()))
                    .ifPresent(run -> {
                        Execution marked = run.with()
                                .details(run.details().withWorkspaceGone())
                                .build();
                        entry.update(marked);
                        writes.put(marked);
                        cancelled(marked);
                    });
        }
    }

    @Override
    public void jobDeleted(JobEntry entry) {
        ledger.find(entry).ifPresent(tasks -> List.copyOf(tasks.steps.values()).forEach(step -> close(tasks, step)));
    }

    /** Does one piece of work, if there is any. It must come before the dispatcher, so that no item of a stopped step starts. */
    boolean advance(Instant now) {
        if (toReview.isEmpty()) {
            return false;
        }
        StepRun next = toReview.iterator().next();
        toReview.remove(next);
        if (jobs.quarantine().isFrozen(next.job())) {
            frozen.add(next.job());
        } else {
            jobs.find(next.job())
                    .ifPresent(entry -> execution(entry, next.group())
                            .ifPresent(run -> WorkOwner.of(next.job()).run(() -> review(entry, run, now))));
        }
        return true;
    }

    /** Deletes some records of items that are no longer needed, if there are any. */
    boolean sweep() {
        int count = Math.min(obsolete.size(), sizes.deletes());
        IntStream.range(0, count).forEach(any -> writes.delete(StoredKinds.ITEMS, obsolete.remove()));
        return count > 0;
    }

    private static Optional<Execution> execution(JobEntry entry, long group) {
        return entry.find(new ExecutionId(group, CompositeRun.ITEMS.node()))
                .filter(run -> !run.state().ended());
    }

    private void review(JobEntry entry, Execution stored, Instant now) {
        JobTasks tasks = ledger.of(entry);
        Execution run = stored.cancelAsked() || entry.definition().isSet(JobFields.FOR_EACH)
                ? stored
                : canceller.cancel(entry, stored, "an edit that removed for_each", now);
        if (!tasks.steps.containsKey(run.group())) {
            Validated<ItemList> list = listOf(run);
            if (!list.problems().isEmpty()) {
                String source = entry.definition()
                        .get(JobFields.FOR_EACH)
                        .map(its -> " " + its.key() + " in the result of " + its.job())
                        .orElse("");
                runs.results()
                        .end(
                                run,
                                ExecutionState.FAILED,
                                Reason.NOT_STARTED,
                                "the list" + source + " "
                                        + list.problems().getFirst().message(),
                                false,
                                now);
                return;
            }
            open(entry, run, list.orThrow());
        }
        ItemStep step = tasks.steps.get(run.group());
        if (!step.isStopped && (run.cancelAsked() || run.details().isWorkspaceGone())) {
            stop(entry, tasks, step, run, now);
        }
        if (step.isOver()) {
            finish(entry, step, run, now);
            close(tasks, step);
        }
    }

    private void stop(JobEntry entry, JobTasks tasks, ItemStep step, Execution run, Instant now) {
        step.isStopped = true;
        tasks.waitingItems.removeIf(item -> item.sequence() == run.group());
        dispatcher.by(tasks, now);
        for (Execution attempt : entry.unsettled()) {
            if (run.cancelAsked()
                    && !attempt.cancelAsked()
                    && attempt.input()
                            .item()
                            .filter(item -> item.sequence() == run.group())
                            .isPresent()) {
                writes.endStep();
                canceller.cancel(entry, attempt, run.cancelledBy(), now);
            }
        }
        writes.endStep();
    }

    private void finish(JobEntry entry, ItemStep step, Execution run, Instant now) {
        ItemSummary summary = step.summary();
        Instant end = now.isBefore(run.startedAt()) ? run.startedAt() : now;
        Termination how = termination(step, run, summary);
        ExecutionState state = how.reason()
                .map(why -> why == Reason.CANCELLED ? ExecutionState.CANCELLED : ExecutionState.FAILED)
                .orElse(ExecutionState.SUCCESS);
        Execution ended = run.ended(state, run.startedAt(), end, Outputs.reason(step.describe()))
                .with()
                .termination(how)
                .result(summary.asResult(step.gathered(sizes.itemResults())))
                .build();
        runs.results().finish(entry, ended, false, now);
    }

    /** If an item may have been done, or never started, so it is with the step: a plain repair or {@code allow_failure} must know. */
    private static Termination termination(ItemStep step, Execution run, ItemSummary summary) {
        if (summary.undone().isEmpty()) {
            return Termination.NONE;
        } else if (run.cancelAsked()) {
            return Termination.of(ChainTimeoutEnforcer.hasStopped(run) ? Reason.TIMEOUT : Reason.CANCELLED);
        }
        return Termination.of(
                Stream.of(Reason.OUTCOME_UNKNOWN, Reason.NOT_STARTED, Reason.NO_TARGET, Reason.NODE_STOPPED)
                        .filter(reason -> step.failures().anyMatch(end -> end.isAnyOf(reason)))
                        .findFirst()
                        .orElse(Reason.ERROR));
    }

    private void close(JobTasks tasks, ItemStep step) {
        long group = step.run.group();
        tasks.steps.remove(group);
        tasks.waitingItems.removeIf(item -> item.sequence() == group);
        step.started.forEach((index, item) -> {
            tasks.running.remove(item.key());
            obsolete.add(tasks.names.item(group, index));
        });
    }
}
