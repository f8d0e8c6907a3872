package io.dkron.core.chain;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.job.ValueCondition;
import io.dkron.core.json.Json;
import io.dkron.core.text.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Judges {@code when} for a job that is about to start (protocol P52). Pure.
 *
 * @param ends of the parents that it would start with
 */
public record BranchRule(JobDefinition job, Map<JobName, ParentEnd> ends) {
    private static final int MAX_SHOWN = 100;
    private static final int KEY_BYTES = 4;

    /**
     * A value that {@code when} tests.
     *
     * @param source the parent whose result has it; empty for a parameter
     */
    public record TestedValue(List<JobName> source, String key, String value, boolean allowed) {
        /** The same whichever job tests the value. It begins with {@link #keyDigest}. */
        public String digest() {
            return keyDigest() + Digests.hex(Json.write(value), 6);
        }

        public String keyDigest() {
            return Digests.hex(
                    Json.write(List.of(source.stream().map(JobName::value).toList(), key)), KEY_BYTES);
        }

        /** The {@link #keyDigest} that belongs to a {@link #digest}. */
        public static String keyOf(String digest) {
            return digest.substring(0, 2 * KEY_BYTES);
        }

        StepReason asReason(String code) {
            return new StepReason(code, source, key + "=" + quoted(value));
        }

        @Override
        public String toString() {
            return "TestedValue[" + source + " " + key + "]";
        }
    }

    /**
     * Whether the end meets {@code on}, and has what {@code when} needs to be judged. A parent that was lost, or never started,
     * has no result, which is not the same as a result without the key.
     */
    public static boolean isJudged(Need need, ParentEnd end) {
        boolean hasReported = end.countsAsSuccess()
                || !end.exitCodes().isEmpty()
                || !end.result().isEmpty()
                || end.isResultOmitted();
        return end.meets(need.on()) && (need.when().isEmpty() || hasReported);
    }

    /** Whether it depends on {@code when} whether the job starts after its parents. */
    public static boolean appliesTo(JobDefinition job) {
        return job.isSet(JobFields.WHEN)
                || job.needs().stream().anyMatch(need -> !need.when().isEmpty());
    }

    /** An omitted result fails the job later, for that reason. */
    public static boolean holds(Need need, ParentEnd end) {
        return end.isResultOmitted()
                || (need.when().missingKey(end.result()).isEmpty()
                        && need.when().differingKey(end.result()).isEmpty());
    }

    /**
     * Why the job does not start: {@link StepReason#MISSING_KEY}, which comes first, or {@link StepReason#WHEN}.
     *
     * @param params the values that its run would get
     */
    public Optional<StepReason> whyNot(Map<String, String> params) {
        List<Need> judged = job.needs().stream()
                .filter(need -> ends.containsKey(need.job()) && isJudged(need, ends.get(need.job())))
                .toList();
        List<Need> unmet = judged.stream()
                .filter(need -> !holds(need, ends.get(need.job())))
                .toList();
        if (unmet.isEmpty() || (job.get(JobFields.JOIN) == Join.ANY && unmet.size() < judged.size())) {
            return firstDiffering(testedParameters(params));
        }
        for (Need need : unmet) {
            Optional<String> key = need.when().missingKey(ends.get(need.job()).result());
            if (key.isPresent()) {
                return Optional.of(new StepReason(StepReason.MISSING_KEY, List.of(need.job()), key.get()));
            }
        }
        Need first = unmet.get(0);
        return firstDiffering(tested(first.when(), ends.get(first.job()).result(), List.of(first.job())));
    }

    /** As {@link #whyNot}, with the values that the job inherits from these of its chain run. */
    public Optional<StepReason> whyNotAfter(Map<String, String> chainParams) {
        return whyNot(inherited(chainParams));
    }

    /** All values that its conditions test, with those that it inherits from these of its chain run. */
    public List<TestedValue> testedValues(Map<String, String> chainParams) {
        Stream<TestedValue> results = job.needs().stream()
                .filter(need -> ends.containsKey(need.job()))
                .flatMap(need -> tested(need.when(), ends.get(need.job()).result(), List.of(need.job())));
        return Stream.concat(results, testedParameters(inherited(chainParams))).toList();
    }

    /** All values that the job's conditions list. */
    public static Stream<TestedValue> listedValues(JobDefinition job) {
        Stream<TestedValue> results = job.needs().stream().flatMap(need -> listed(need.when(), List.of(need.job())));
        return job.isSet(JobFields.WHEN) ? Stream.concat(results, listed(job.get(JobFields.WHEN), List.of())) : results;
    }

    private static Stream<TestedValue> listed(ValueCondition when, List<JobName> source) {
        return when.allowed().entrySet().stream()
                .flatMap(key ->
                        key.getValue().stream().map(value -> new TestedValue(source, key.getKey(), value, true)));
    }

    /** Whether the values that it inherits from these break its own rules, so that its run fails whatever {@code when} says. */
    public boolean rejects(Map<String, String> chainParams) {
        return !ParameterValues.forAttempt(job, inherited(chainParams))
                .problems()
                .isEmpty();
    }

    private Map<String, String> inherited(Map<String, String> chainParams) {
        Map<String, String> inherited = new TreeMap<>(chainParams);
        inherited
                .keySet()
                .removeIf(name -> job.get(JobFields.PARAMS).stream()
                        .noneMatch(own -> own.inherit() && own.name().equals(name)));
        return inherited;
    }

    /** A value that breaks the job's rules must fail its run, and not pass for another branch. */
    private Stream<TestedValue> testedParameters(Map<String, String> params) {
        if (!job.isSet(JobFields.WHEN)) {
            return Stream.empty();
        }
        return ParameterValues.forAttempt(job, params)
                .match(values -> tested(job.get(JobFields.WHEN), values, List.of()), problems -> Stream.empty());
    }

    private static Stream<TestedValue> tested(ValueCondition when, Map<String, String> values, List<JobName> source) {
        return when.allowed().keySet().stream()
                .filter(values::containsKey)
                .map(key -> new TestedValue(
                        source, key, values.get(key), when.allowed().get(key).contains(values.get(key))));
    }

    private static Optional<StepReason> firstDiffering(Stream<TestedValue> values) {
        return values.filter(value -> !value.allowed()).findFirst().map(value -> value.asReason(StepReason.WHEN));
    }

    /** In quotes, so that a stray space can be seen. */
    private static String quoted(String value) {
        boolean fits = value.codePointCount(0, value.length()) <= MAX_SHOWN;
        String shown = fits ? value : value.substring(0, value.offsetByCodePoints(0, MAX_SHOWN)) + "…";
        return '"' + shown.replaceAll("\\p{Cntrl}", "?") + '"';
    }
}
