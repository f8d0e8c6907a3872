package io.dkron.core.chain;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.Need;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.job.ValueCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Judges {@code when} for a job that is about to start (protocol P52). Pure.
 *
 * @param ends of the parents that it would start with
 */
public record BranchRule(JobDefinition job, Map<JobName, ParentEnd> ends) {
    private static final int MAX_SHOWN = 100;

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
            return byParameters(params);
        }
        for (Need need : unmet) {
            Optional<String> key = need.when().missingKey(ends.get(need.job()).result());
            if (key.isPresent()) {
                return Optional.of(new StepReason(StepReason.MISSING_KEY, List.of(need.job()), key.get()));
            }
        }
        Need first = unmet.get(0);
        return firstDiffering(first.when(), ends.get(first.job()).result(), List.of(first.job()));
    }

    /** As {@link #whyNot}, with the values that the job inherits from these of its chain run. */
    public Optional<StepReason> whyNotAfter(Map<String, String> chainParams) {
        return whyNot(inherited(chainParams));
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
    private Optional<StepReason> byParameters(Map<String, String> params) {
        if (!job.isSet(JobFields.WHEN)) {
            return Optional.empty();
        }
        return ParameterValues.forAttempt(job, params)
                .match(
                        values -> firstDiffering(job.get(JobFields.WHEN), values, List.of()),
                        problems -> Optional.empty());
    }

    /** @param source the parent whose result has the values; empty for parameters */
    private static Optional<StepReason> firstDiffering(
            ValueCondition when, Map<String, String> values, List<JobName> source) {
        return when.differingKey(values)
                .map(key -> new StepReason(StepReason.WHEN, source, key + "=" + quoted(values.get(key))));
    }

    /** In quotes, so that a stray space can be seen. */
    private static String quoted(String value) {
        boolean fits = value.codePointCount(0, value.length()) <= MAX_SHOWN;
        String shown = fits ? value : value.substring(0, value.offsetByCodePoints(0, MAX_SHOWN)) + "…";
        return '"' + shown.replaceAll("\\p{Cntrl}", "?") + '"';
    }
}
