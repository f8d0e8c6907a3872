package io.dkron.core.backfill;

import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The instants and parameters of a requested backfill, or what is wrong with them.
 *
 * @param jobVersion the {@link io.dkron.core.job.Job#version} for which they were computed
 */
public record BackfillDraft(
        String jobVersion, Validated<BackfillPlan> plan, Validated<SortedMap<String, String>> params) {
    public List<Problem> problems() {
        return Stream.concat(plan.problems().stream(), params.problems().stream())
                .toList();
    }

    @Override
    public String toString() {
        return "BackfillDraft[" + jobVersion + "]";
    }
}
