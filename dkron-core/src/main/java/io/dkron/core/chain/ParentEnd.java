package io.dkron.core.chain;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ItemSummary;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Need;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a follower needs to know about the end of a parent.
 *
 * @param exitCodes of the last attempt on each node, ascending and distinct
 * @param omitted why {@code result} is empty although it wrote one; no run may start without it
 * @param at the instant of its chain run, if it is kept for another one; older versions stored none
 * @param params those values of its chain run that the follower, or a job below that, inherits, and its {@link #variant}
 * @param group of its run, if it is kept for another chain run; 0 if that is not known
 * @param excused it is no success, but leaves nothing undone: a tolerated failure, or a step that was not needed
 * @param items how they have ended, for a job with {@code for_each}
 */
public record ParentEnd(
        StepState state,
        List<Integer> exitCodes,
        SortedMap<String, String> result,
        Omitted omitted,
        Optional<Instant> at,
        SortedMap<String, String> params,
        long group,
        boolean excused,
        Optional<ItemSummary> items) {
    /** No parameter can have such a name, so older versions keep the entry and pass it to no job. */
    private static final String VARIANT_OF = "variant of ";

    /** Why a result is not passed on. */
    public enum Omitted {
        NO,
        /** It was too large to keep beside those of other parents. */
        TOO_LARGE,
        /** The nodes of the run wrote different results, and to choose one would be a guess. */
        CONFLICT
    }

    public ParentEnd(StepState state, List<Integer> exitCodes, SortedMap<String, String> result, Omitted omitted) {
        this(
                state,
                exitCodes,
                result,
                omitted,
                Optional.empty(),
                Collections.emptySortedMap(),
                0,
                false,
                Optional.empty());
    }

    public ParentEnd {
        exitCodes = List.copyOf(exitCodes);
        params = params.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(params));
        result = result.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(result));
    }

    public static ParentEnd of(StepState state) {
        return new ParentEnd(state, List.of(), Collections.emptySortedMap(), Omitted.NO);
    }

    /** @param lastAttempts of each node, by its name */
    public static ParentEnd of(StepState state, Collection<Execution> lastAttempts) {
        Optional<ParentEnd> ofItems = lastAttempts.stream()
                .findFirst()
                .flatMap(run -> ItemSummary.of(run).map(items -> ofItems(state, run, items)));
        if (ofItems.isPresent()) {
            return ofItems.get();
        }
        List<Integer> exitCodes = lastAttempts.stream()
                .flatMap(
                        execution -> execution.termination().exitCode().stream().boxed())
                .distinct()
                .sorted()
                .toList();
        List<SortedMap<String, String>> results = lastAttempts.stream()
                .map(Execution::result)
                .filter(values -> !values.isEmpty())
                .distinct()
                .toList();
        return new ParentEnd(
                state,
                exitCodes,
                results.size() == 1 ? results.get(0) : Collections.emptySortedMap(),
                results.size() > 1 ? Omitted.CONFLICT : Omitted.NO);
    }

    private static ParentEnd ofItems(StepState state, Execution run, ItemSummary items) {
        SortedMap<String, String> result = new TreeMap<>(run.result());
        result.keySet().retainAll(List.of(ItemSummary.RESULTS));
        Omitted omitted = result.isEmpty() ? Omitted.TOO_LARGE : Omitted.NO;
        return new ParentEnd(
                state, List.of(), result, omitted, Optional.empty(), new TreeMap<>(), 0, false, Optional.of(items));
    }

    public boolean isResultOmitted() {
        return omitted != Omitted.NO;
    }

    public boolean meets(Need.Condition on) {
        if (state == StepState.CANCELLED) {
            return false;
        } else if (on == Need.Outcome.SUCCESS) {
            return countsAsSuccess();
        } else if (on instanceof Need.ExitCode exit) {
            return exitCodes.contains(exit.code());
        }
        return on == Need.Outcome.ALWAYS || state == StepState.FAILED;
    }

    /** It failed, and its job has {@code allow_failure}. */
    public boolean isTolerated() {
        return excused && state == StepState.FAILED;
    }

    /** It did not start, and no failure is the cause. */
    public boolean isNotNeeded() {
        return excused && state == StepState.NOT_REACHED;
    }

    public boolean countsAsSuccess() {
        return state == StepState.SUCCESS || isTolerated();
    }

    public ParentEnd asExcused() {
        return new ParentEnd(state, exitCodes, result, omitted, at, params, group, true, items);
    }

    /** With the result that was too large to keep. */
    public ParentEnd withResult(SortedMap<String, String> values) {
        return new ParentEnd(state, exitCodes, values, Omitted.NO, at, params, group, excused, items);
    }

    /** The state as a follower's run learns it. */
    public String text() {
        return isTolerated() ? "tolerated" : isNotNeeded() ? "not_needed" : state.text();
    }

    public ParentEnd withoutResult() {
        return result.isEmpty() && params.isEmpty()
                ? this
                : new ParentEnd(
                        state,
                        exitCodes,
                        new TreeMap<>(),
                        Omitted.TOO_LARGE,
                        at,
                        new TreeMap<>(),
                        group,
                        excused,
                        items);
    }

    /** Whether it was computed for another value of an inherited parameter. */
    public boolean contradicts(Map<String, String> values) {
        return params.entrySet().stream()
                .anyMatch(own ->
                        !values.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()));
    }

    /** With what another chain run needs to know about its own. */
    public ParentEnd from(Instant instant, SortedMap<String, String> values) {
        return new ParentEnd(state, exitCodes, result, omitted, Optional.of(instant), values, group, excused, items);
    }

    /** Marks it as part of a chain run with other parameters than the defaults. */
    public ParentEnd asVariant(ChainRun chain) {
        SortedMap<String, String> marked = new TreeMap<>(params);
        marked.put(
                VARIANT_OF + chain.root(), Digests.hex(Json.write(chain.origin().params()), 8));
        return new ParentEnd(state, exitCodes, result, omitted, at, marked, group, excused, items);
    }

    /** A digest of the parameters of its chain run; empty for the defaults, or if an older version stored it. */
    public Optional<String> variant() {
        return params.keySet().stream()
                .filter(name -> name.startsWith(VARIANT_OF))
                .findFirst()
                .map(params::get);
    }

    /** Whether its chain run began at this root, with other parameters than the defaults. */
    public boolean isVariantOf(JobName root) {
        return params.containsKey(VARIANT_OF + root);
    }

    /** Without the values of results and parameters. */
    ParentEnd summary() {
        SortedMap<String, String> marks = new TreeMap<>(params);
        marks.keySet().removeIf(name -> !name.startsWith(VARIANT_OF));
        return new ParentEnd(
                state, exitCodes, Collections.emptySortedMap(), Omitted.NO, at, marks, group, excused, items);
    }

    public ParentEnd withGroup(long number) {
        return new ParentEnd(state, exitCodes, result, omitted, at, params, number, excused, items);
    }

    /** Whether the other run did the same work and started later, although it has ended first. */
    public boolean isOvertakenBy(ParentEnd other) {
        return group != 0 && other.group > group && params.equals(other.params);
    }

    @Override
    public String toString() {
        return "ParentEnd[" + state + " " + exitCodes + "]";
    }
}
