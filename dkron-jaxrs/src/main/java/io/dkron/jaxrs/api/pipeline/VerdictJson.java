package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.core.verdict.VerdictState;
import io.dkron.server.situation.SituationService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The form of verdicts in the API. It names no other job, so it shows nothing that a reader of this one may not see. */
final class VerdictJson {
    /** The success of a head says only that the chain run has begun. */
    static final String STARTED = "started";

    private VerdictJson() {}

    static Map<String, Object> of(Verdict verdict) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("at", Rfc3339.format(verdict.at()));
        json.put("day", verdict.day().toString());
        json.put("unit", verdict.unit().name());
        json.put("state", verdict.state().text());
        if (!verdict.reason().isEmpty()) {
            json.put("reason", verdict.reason());
        }
        verdict.chainRun().ifPresent(id -> json.put("chain_run", id));
        json.put("groups", verdict.groups());
        verdict.run().flatMap(OutcomeRecord::run).ifPresent(run -> {
            run.execution().ifPresent(id -> json.put("execution", id.toString()));
            json.put("started_at", Rfc3339.format(run.times().startedAt()));
            run.times().finishedAt().ifPresent(at -> json.put("finished_at", Rfc3339.format(at)));
        });
        verdict.run().flatMap(OutcomeRecord::mark).ifPresent(note -> json.put("marked", note));
        return json;
    }

    static List<Map<String, Object>> of(
            VerdictReader verdicts, Job job, List<WorkUnit> units, SituationService situations) {
        return units.stream()
                .map(unit -> verdicts.of(job, unit))
                .map(verdict -> {
                    Map<String, Object> json = of(verdict);
                    if (job.definition().isHead() && verdict.state() == VerdictState.SUCCESS) {
                        json.put("reason", STARTED);
                    }
                    verdict.run()
                            .flatMap(run -> ItemsView.counts(run.end(), situations.items(job.name(), run.group())))
                            .ifPresent(items -> json.put("items", items));
                    return json;
                })
                .toList();
    }
}
