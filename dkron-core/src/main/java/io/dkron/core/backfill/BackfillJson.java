package io.dkron.core.backfill;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The forms of a {@link Backfill} in the API and in the store. The stored one has the job's uid too. */
public final class BackfillJson {
    private static final Set<String> STORED = Set.of(
            "id",
            "job",
            "uid",
            "created_at",
            "created_by",
            "from",
            "to",
            "parallel",
            "only",
            "chain",
            "params",
            "total",
            "started",
            "running",
            "failed",
            "reason",
            "inactive",
            "origin",
            "taken_over",
            "taken_over_count");

    private BackfillJson() {}

    public static Map<String, Object> shown(Backfill backfill) {
        BackfillRequest request = backfill.request();
        Backfill.Cursor cursor = backfill.cursor();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", backfill.id());
        json.put("job", backfill.job().value());
        json.put("state", backfill.state().text());
        cursor.stopped().ifPresent(reason -> json.put("reason", reason));
        json.put("from", request.from());
        json.put("to", request.to());
        json.put("parallel", request.parallel());
        json.put("only", request.only().text());
        json.put("chain", request.chain());
        json.put("params", backfill.params());
        json.put("created_at", Rfc3339.format(backfill.createdAt()));
        json.put("created_by", backfill.createdBy());
        json.put("total", backfill.total());
        json.put("started", cursor.next());
        json.put("succeeded", cursor.succeeded());
        json.put("running", texts(cursor.open()));
        json.put("failed", texts(cursor.failed()));
        if (backfill.takenOver().count() > 0) {
            json.put("taken_over", texts(backfill.takenOver().first()));
            json.put("taken_over_count", backfill.takenOver().count());
        }
        return json;
    }

    public static List<String> texts(List<Instant> instants) {
        return instants.stream().map(Rfc3339::format).toList();
    }

    public static byte[] write(Backfill backfill) {
        Map<String, Object> json = shown(backfill);
        json.put("uid", backfill.jobUid());
        if (backfill.origin() != Backfill.Origin.REQUEST) {
            json.put("origin", backfill.origin().text());
        }
        backfill.inactive()
                .ifPresent(jobs ->
                        json.put("inactive", jobs.stream().map(JobName::value).toList()));
        json.keySet().retainAll(STORED);
        return Json.write(json);
    }

    /** Ignores fields of later versions, and throws if the record is damaged. */
    public static Backfill read(byte[] bytes) {
        Map<String, Object> json = Json.readObject(bytes);
        Problems problems = new Problems();
        JsonFields in = new JsonFields(json, STORED, "", problems);
        int total = (int) in.integer("total", 0, BackfillPlan.MAX_INSTANTS, 0);
        Backfill backfill = new Backfill(
                Json.text(json, "id"),
                new JobName(Json.text(json, "job")),
                Json.text(json, "uid"),
                Instant.parse(Json.text(json, "created_at")),
                in.text("created_by", ""),
                new BackfillRequest(
                        in.text("from", ""),
                        in.text("to", ""),
                        (int) in.integer("parallel", 1, Integer.MAX_VALUE, 1),
                        BackfillRequest.Only.named(in.text("only", "")).orElse(BackfillRequest.Only.ALL),
                        in.bool("chain", false),
                        Map.of()),
                in.texts("params"),
                total,
                new Backfill.Cursor(
                        (int) in.integer("started", 0, total, 0),
                        instants(in, "running"),
                        instants(in, "failed"),
                        in.raw("reason").map(Object::toString)),
                in.raw("inactive")
                        .map(any -> in.list("inactive").stream()
                                .map(job -> new JobName(job.toString()))
                                .toList()),
                Backfill.Origin.named(in.text("origin", "")),
                new Backfill.TakenOver(
                        (int) in.integer("taken_over_count", 0, BackfillPlan.MAX_INSTANTS, 0),
                        instants(in, "taken_over")));
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        return backfill;
    }

    private static List<Instant> instants(JsonFields in, String name) {
        return in.list(name).stream()
                .map(text -> Instant.parse(text.toString()))
                .toList();
    }
}
