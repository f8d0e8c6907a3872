package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.job.Job;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.InstantRun;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The form of verdicts in the API. It names no other job, so it shows nothing that a reader of this one may not see. */
final class VerdictJson {
    private VerdictJson() {}

    static Map<String, Object> of(Verdict verdict, ZoneId zone) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("at", Rfc3339.format(verdict.at()));
        json.put("day", LocalDate.ofInstant(verdict.at(), zone).toString());
        json.put("state", verdict.state().text());
        if (!verdict.reason().isEmpty()) {
            json.put("reason", verdict.reason());
        }
        verdict.chainRun().ifPresent(id -> json.put("chain_run", id));
        json.put("groups", verdict.runs().stream().map(InstantRun::group).toList());
        verdict.run().ifPresent(run -> {
            run.execution().ifPresent(id -> json.put("execution", id.toString()));
            json.put("started_at", Rfc3339.format(run.times().startedAt()));
            run.times().finishedAt().ifPresent(at -> json.put("finished_at", Rfc3339.format(at)));
            run.mark().ifPresent(note -> json.put("marked", note));
        });
        return json;
    }

    static List<Map<String, Object>> of(VerdictReader verdicts, Job job, List<Instant> instants) {
        ZoneId zone = verdicts.zoneOf(job);
        return instants.stream()
                .map(at -> of(verdicts.ofInstant(job, at), zone))
                .toList();
    }
}
