package io.dkron.core.execution;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a run works for. It is fixed when the run is requested, and is the same for all its nodes and attempts.
 *
 * @param at the instant that the run works for; empty if that is its own due time
 * @param params values of the job's parameters, by name
 * @param chain id of the chain run that it belongs to; empty if there is none
 * @param alone it starts no followers
 * @param backfill id of the backfill that asked for it or for the root of its chain run
 * @param upstream results of its parents, by job name and key
 * @param ticket set by the admission when the run starts, whatever it was before
 * @param zone of its date; empty if that is the zone of its job
 * @param rerun a caller chose its instant, by {@code at} or by a resume, so it may work for the past
 * @param task the task that it is an attempt of
 * @param unit the work that it does; empty for a task, and if an older version accepted it
 * @param used what it has of its parents
 */
public record RunInput(
        Optional<Instant> at,
        SortedMap<String, String> params,
        String chain,
        boolean alone,
        Optional<String> backfill,
        SortedMap<String, SortedMap<String, String>> upstream,
        RunTicket ticket,
        Optional<ZoneId> zone,
        boolean rerun,
        Optional<TaskInput> task,
        Optional<WorkUnit> unit,
        List<UsedRun> used,
        ChainContext context) {
    public static final RunInput NONE = new RunInput(
            Optional.empty(),
            new TreeMap<>(),
            "",
            false,
            Optional.empty(),
            new TreeMap<>(),
            RunTicket.NONE,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            ChainContext.NONE);

    public RunInput {
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(chain, "chain");
        Objects.requireNonNull(backfill, "backfill");
        Objects.requireNonNull(ticket, "ticket");
        params = SortedMaps.copyOf(params);
        used = List.copyOf(used);
        SortedMap<String, SortedMap<String, String>> results = new TreeMap<>();
        upstream.forEach((job, result) -> results.put(job, SortedMaps.copyOf(result)));
        upstream = SortedMaps.copyOf(results);
    }

    /** Whether nothing was given to it. The leader adds the unit and the context. */
    public boolean isNone() {
        return withWork(Optional.empty(), List.of())
                .withContext(ChainContext.NONE)
                .equals(NONE);
    }

    public RunInput withAt(Instant value) {
        return new RunInput(
                Optional.of(value),
                params,
                chain,
                alone,
                backfill,
                upstream,
                ticket,
                zone,
                rerun,
                task,
                unit,
                used,
                context);
    }

    public RunInput withParams(SortedMap<String, String> value) {
        return new RunInput(
                at, value, chain, alone, backfill, upstream, ticket, zone, rerun, task, unit, used, context);
    }

    public RunInput withChain(String value) {
        return new RunInput(
                at, params, value, alone, backfill, upstream, ticket, zone, rerun, task, unit, used, context);
    }

    public RunInput withAlone(boolean value) {
        return new RunInput(
                at, params, chain, value, backfill, upstream, ticket, zone, rerun, task, unit, used, context);
    }

    public RunInput withBackfill(String value) {
        return new RunInput(
                at, params, chain, alone, Optional.of(value), upstream, ticket, zone, rerun, task, unit, used, context);
    }

    public RunInput withUpstream(SortedMap<String, SortedMap<String, String>> value) {
        return new RunInput(at, params, chain, alone, backfill, value, ticket, zone, rerun, task, unit, used, context);
    }

    public RunInput withTicket(RunTicket value) {
        return new RunInput(
                at, params, chain, alone, backfill, upstream, value, zone, rerun, task, unit, used, context);
    }

    public RunInput withZone(ZoneId value) {
        return new RunInput(
                at,
                params,
                chain,
                alone,
                backfill,
                upstream,
                ticket,
                Optional.of(value),
                rerun,
                task,
                unit,
                used,
                context);
    }

    public RunClass runClass() {
        if (backfill.isPresent()) {
            return RunClass.BACKFILL;
        }
        if (task.isPresent()) {
            return RunClass.TASK;
        }
        return context.task().isPresent() ? RunClass.TASK_STEP : rerun ? RunClass.RERUN : RunClass.REGULAR;
    }

    /** The item that it is an attempt of. */
    public Optional<TaskInput> item() {
        return task.filter(TaskInput::isItem);
    }

    /** The task whose key and payload it gets: that of its chain run, or else its own. */
    public Optional<TaskInput> servedTask() {
        return context.task().or(() -> task);
    }

    /** Only what decides its {@link #runClass}, and names its task. */
    public RunInput summary() {
        RunInput kept = backfill.map(NONE::withBackfill)
                .orElse(NONE)
                .withContext(ChainContext.NONE.withTask(context.task().map(TaskInput::withoutPayload)));
        return task.map(TaskInput::withoutPayload).map(kept::withTask).orElse(kept);
    }

    public RunInput withRerun(boolean value) {
        return new RunInput(
                at, params, chain, alone, backfill, upstream, ticket, zone, value, task, unit, used, context);
    }

    public RunInput withTask(TaskInput value) {
        return new RunInput(
                at,
                params,
                chain,
                alone,
                backfill,
                upstream,
                ticket,
                zone,
                rerun,
                Optional.of(value),
                unit,
                used,
                context);
    }

    public RunInput withUnit(WorkUnit value) {
        return withWork(Optional.of(value), used);
    }

    public RunInput withUsed(List<UsedRun> value) {
        return withWork(unit, value);
    }

    public RunInput withContext(ChainContext value) {
        return new RunInput(at, params, chain, alone, backfill, upstream, ticket, zone, rerun, task, unit, used, value);
    }

    private RunInput withWork(Optional<WorkUnit> work, List<UsedRun> runs) {
        return new RunInput(
                at, params, chain, alone, backfill, upstream, ticket, zone, rerun, task, work, runs, context);
    }

    @Override
    public String toString() {
        return "RunInput[at=" + at + ", chain=" + chain + ", backfill=" + backfill + "]";
    }
}
