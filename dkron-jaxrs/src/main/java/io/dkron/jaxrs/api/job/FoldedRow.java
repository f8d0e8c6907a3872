package io.dkron.jaxrs.api.job;

import io.dkron.core.job.Job;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.json.JsonOut;
import io.dkron.core.situation.SituationState;
import io.dkron.server.service.model.CatalogJob;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A row of the folded list of jobs: a single job, or the matching jobs of one pipeline.
 *
 * @param members at least one, each after its parents
 */
record FoldedRow(List<CatalogJob> members) {

    /** The worst comes last, and causes rank above their effects. The states that are not listed rank below success. */
    private static final List<SituationState> SEVERITY = List.of(
            SituationState.SUCCESS,
            SituationState.RETIRED,
            SituationState.EXPIRED,
            SituationState.DISABLED,
            SituationState.WAITING,
            SituationState.QUEUED,
            SituationState.RUNNING,
            SituationState.RETRYING,
            SituationState.UNKNOWN,
            SituationState.NOT_REACHED,
            SituationState.SUSPENDED,
            SituationState.CANCELLED,
            SituationState.MISSED,
            SituationState.PARTIALLY_FAILED,
            SituationState.FAILED,
            SituationState.QUARANTINED);

    FoldedRow {
        members = List.copyOf(members);
    }

    /** The job that stands for the row. */
    CatalogJob first() {
        return members.get(0);
    }

    boolean isPipeline() {
        return members.size() > 1;
    }

    /** Writes the value of the field {@code pipeline}. */
    void writeSummary(JsonOut json, Function<Job, SituationState> stateOf) {
        Job first = first().job();
        Map.Entry<String, SituationState> worst = members.stream()
                .map(member -> Map.entry(member.job().name().value(), stateOf.apply(member.job())))
                .max(Comparator.comparingInt(entry -> SEVERITY.indexOf(entry.getValue())))
                .orElseThrow();
        json.startObject()
                .text(
                        "name",
                        first.definition()
                                .metadata()
                                .getOrDefault(PipelineHead.KEY, first.name().value()))
                .number("jobs", members.size())
                .text("state", worst.getValue().text())
                .text("worst_job", worst.getKey())
                .endObject();
    }
}
