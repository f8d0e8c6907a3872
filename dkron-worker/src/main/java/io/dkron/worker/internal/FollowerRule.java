package io.dkron.worker.internal;

import io.dkron.client.JsonMap;
import io.dkron.worker.JobDeclaration;
import io.dkron.worker.JobNeed;
import io.dkron.worker.internal.StepEnd.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Judges {@code on}, {@code optional} and {@code when} as a server does for {@code join: all}. Pure.
 *
 * @param ends of all the job's parents, and with {@code on_failure} of the failed steps above them
 */
record FollowerRule(JobDeclaration job, Map<String, StepEnd> ends) {
    static List<JobNeed> needsOf(JobDeclaration job) {
        return Stream.concat(job.parents().stream().map(JobNeed::of), job.needs().stream())
                .toList();
    }

    /** The state of the job's step if its parents keep it from starting. */
    Optional<State> blocked() {
        if (job.fields().isTrue("on_failure")) {
            boolean failed = ends.values().stream().anyMatch(end -> end.state() == State.FAILED);
            return failed ? Optional.empty() : Optional.of(State.NOT_NEEDED);
        }
        List<JobNeed> required = needsOf(job).stream()
                .filter(need ->
                        !(need.fields().isTrue("optional") && endOf(need).isNotNeeded()))
                .toList();
        List<StepEnd> unmet =
                required.stream().filter(need -> !isMet(need)).map(this::endOf).toList();
        if (unmet.isEmpty() && !required.isEmpty()) {
            return Optional.empty();
        }
        boolean nothingBroke = unmet.stream().allMatch(end -> end.countsAsSuccess() || end.isNotNeeded());
        return Optional.of(nothingBroke ? State.NOT_NEEDED : State.NOT_REACHED);
    }

    /** Why the job fails without a start. */
    Optional<String> missingKey() {
        return conditions()
                .flatMap(need -> when(need).asMap().keySet().stream()
                        .filter(key -> !endOf(need).result().containsKey(key))
                        .map(key ->
                                "the result of " + need.job() + " lacks the key " + key + " that its condition needs"))
                .findFirst();
    }

    /** Whether the results and the job's own parameters have the values that it asks for. */
    boolean isNeeded(Map<String, String> params) {
        return conditions().allMatch(need -> holds(when(need), endOf(need).result()))
                && holds(job.fields().object("when"), params);
    }

    private Stream<JobNeed> conditions() {
        return job.needs().stream().filter(this::isMet);
    }

    /** A parent that failed without a result meets no {@code when}. */
    private boolean isMet(JobNeed need) {
        StepEnd end = endOf(need);
        return end.meets(need.fields().string("on").orElse("success"))
                && (when(need).asMap().isEmpty()
                        || end.countsAsSuccess()
                        || !end.result().isEmpty());
    }

    private StepEnd endOf(JobNeed need) {
        return ends.get(need.job());
    }

    private static JsonMap when(JobNeed need) {
        return need.fields().object("when");
    }

    private static boolean holds(JsonMap when, Map<String, String> values) {
        return when.asMap().entrySet().stream().allMatch(entry -> {
            Object not = when.object(entry.getKey()).asMap().get("not");
            Object named = not == null ? entry.getValue() : not;
            List<?> listed = named instanceof List<?> list ? list : List.of(named);
            return !values.containsKey(entry.getKey())
                    || listed.stream().map(String::valueOf).anyMatch(values.get(entry.getKey())::equals)
                            == (not == null);
        });
    }
}
