package io.dkron.core.backfill;

import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The instants and parameters of a requested backfill, or what is wrong with them.
 *
 * @param jobVersion the {@link io.dkron.core.job.Job#version} for which they were computed
 * @param covered instants that {@code only} would select, but that have been repaired in another way or are under way
 */
public record BackfillDraft(
        String jobVersion,
        Validated<BackfillPlan> plan,
        Validated<SortedMap<String, String>> params,
        Set<Instant> covered) {
    public BackfillDraft(String jobVersion, Validated<BackfillPlan> plan, Validated<SortedMap<String, String>> params) {
        this(jobVersion, plan, params, Set.of());
    }

    public BackfillDraft without(Set<Instant> instants) {
        return new BackfillDraft(jobVersion, plan, params, instants);
    }

    public BackfillDraft refused(String field, String why) {
        return new BackfillDraft(
                jobVersion, new Problems().unless(false, field, why).orValue(plan::orThrow), params);
    }

    public List<Problem> problems() {
        return Stream.concat(plan.problems().stream(), params.problems().stream())
                .toList();
    }

    @Override
    public String toString() {
        return "BackfillDraft[" + jobVersion + "]";
    }
}
