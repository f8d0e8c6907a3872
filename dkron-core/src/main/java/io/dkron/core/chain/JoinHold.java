package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps reruns from starting the joins below these first jobs while a repair is being stored (protocol P31).
 *
 * @param until when it ends by itself, since the server that stores the repair may fail
 */
public record JoinHold(String id, List<JobName> roots, Instant until) {
    /** A longer repair renews it. */
    public static final Duration LENGTH = Duration.ofMinutes(1);

    public JoinHold {
        roots = List.copyOf(roots);
    }

    public byte[] write() {
        return Json.write(new TreeMap<>(
                Map.of("id", id, "roots", roots.stream().map(JobName::value).toList(), "until", until.toString())));
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static JoinHold read(byte[] stored) {
        Map<String, Object> in = Json.readObject(stored);
        return new JoinHold(
                Json.text(in, "id"),
                ((List<?>) in.get("roots"))
                        .stream().map(root -> new JobName((String) root)).toList(),
                Instant.parse(Json.text(in, "until")));
    }
}
