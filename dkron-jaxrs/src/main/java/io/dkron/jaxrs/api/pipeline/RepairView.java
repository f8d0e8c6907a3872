package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.engine.Outcome;
import io.dkron.core.json.Json;
import io.dkron.core.verdict.RepairPlan;
import io.dkron.core.verdict.Verdict;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.pipeline.RepairService;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The response to a repair or its dry run. @param added how many verdicts of inserted steps it leaves out */
record RepairView(RepairPlan plan, long added, List<Map<String, Object>> changed, List<String> warnings) {
    Map<String, Object> planned() {
        Stream<Map<String, Object>> resumes = plan.resumes().stream()
                .flatMap(resume -> rows(
                        resume.verdicts(),
                        Map.of("by", "resume", "chain_run", resume.chain().run().id())));
        Stream<Map<String, Object>> backfills =
                plan.backfills().stream().flatMap(range -> rows(range.verdicts(), Map.of("by", "backfill")));
        return json(Stream.concat(resumes, backfills).toList(), List.of());
    }

    /** @param results those of the plan's resumes, then those of its backfills */
    Map<String, Object> started(Call call, List<RepairService.Result> results) {
        List<Map<String, Object>> starts = new ArrayList<>();
        List<Map<String, Object>> refused = new ArrayList<>();
        List<RepairPlan.Resume> resumes = plan.resumes();
        for (int i = 0; i < results.size(); i++) {
            RepairService.Result result = results.get(i);
            if (result.outcome() instanceof Outcome.BackfillStored stored) {
                rows(
                                result.verdicts(),
                                Map.of(
                                        "by",
                                        "backfill",
                                        "backfill",
                                        stored.backfill().id()))
                        .forEach(starts::add);
            } else if (result.outcome().done()) {
                rows(
                                result.verdicts(),
                                Map.of(
                                        "by",
                                        "resume",
                                        "chain_run",
                                        resumes.get(i).chain().run().id()))
                        .forEach(starts::add);
            } else {
                rows(result.verdicts(), Map.of("message", detail(call, result.outcome())))
                        .forEach(refused::add);
            }
        }
        return json(starts, refused);
    }

    private static String detail(Call call, Outcome refusal) {
        Response problem = OutcomeMapper.of(call, refusal);
        return problem.getEntity() instanceof byte[] body && !call.wantsText()
                ? Json.text(Json.readObject(body), "detail")
                : "refused with status " + problem.getStatus();
    }

    private Map<String, Object> json(List<Map<String, Object>> starts, List<Map<String, Object>> refused) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("starts", starts);
        json.put(
                "follows",
                starts.isEmpty() ? List.of() : rows(plan.follows(), Map.of()).toList());
        json.put(
                "left",
                plan.left().stream()
                        .flatMap(left -> rows(List.of(left.verdict()), Map.of("message", left.why())))
                        .toList());
        json.put("refused", refused);
        json.put("changed", changed);
        json.put("added", added);
        json.put("warnings", warnings);
        return json;
    }

    private Stream<Map<String, Object>> rows(List<Verdict> verdicts, Map<String, String> more) {
        return verdicts.stream().map(verdict -> {
            Map<String, Object> row =
                    new LinkedHashMap<>(Map.of("job", verdict.job().value()));
            row.putAll(VerdictJson.of(verdict));
            row.keySet().retainAll(Set.of("job", "at", "day", "unit", "state", "reason"));
            row.putAll(new TreeMap<>(more));
            if (plan.conditional().contains(verdict)) {
                row.put("conditional", true);
            }
            return row;
        });
    }
}
