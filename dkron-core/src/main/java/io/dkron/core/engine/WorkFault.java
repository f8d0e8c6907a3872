package io.dkron.core.engine;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * How often the work of one owner has thrown. With each failure the engine does less for it (protocol P36).
 *
 * @param jobVersion it applies to this {@link io.dkron.core.job.Job#version} only; empty if there is no such job
 * @param error the class of the last exception; its message may hold what readers must not see
 * @param at the time of the last failure
 */
public record WorkFault(WorkOwner owner, String jobVersion, int failures, String error, Instant at) {
    /** From so many failures on, the owner starts no new run. */
    public static final int QUARANTINED = 2;

    /** Its unfinished runs are left as they are too, and agents keep their results. */
    public static final int FROZEN = 3;

    /** Not even its missed runs and alerts are recorded. */
    public static final int IGNORED = 4;

    public byte[] write() {
        Map<String, Object> json = new TreeMap<>();
        json.put("kind", owner.kind().name());
        json.put("id", owner.id());
        json.put("job", owner.job().value());
        json.put("job_version", jobVersion);
        json.put("failures", failures);
        json.put("error", error);
        json.put("at", at.toString());
        return Json.write(json);
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static WorkFault read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        return new WorkFault(
                new WorkOwner(
                        WorkOwner.Kind.valueOf(Json.text(in, "kind")),
                        Json.text(in, "id"),
                        new JobName(Json.text(in, "job"))),
                Json.text(in, "job_version"),
                Integer.parseInt(String.valueOf(in.get("failures"))),
                Json.text(in, "error"),
                Instant.parse(Json.text(in, "at")));
    }
}
