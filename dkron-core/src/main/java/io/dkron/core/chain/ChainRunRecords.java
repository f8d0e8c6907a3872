package io.dkron.core.chain;

import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A chain run with its steps, as they were read from the store. */
public record ChainRunRecords(ChainRun run, List<ChainStep> steps) {
    public ChainRunRecords {
        Objects.requireNonNull(run, "run");
        steps = List.copyOf(steps);
    }

    /** The form between servers. */
    public Map<String, Object> fields() {
        return Map.of(
                "run",
                Json.read(ChainRunJson.write(run)),
                "steps",
                steps.stream().map(step -> Json.read(ChainRunJson.write(step))).toList());
    }

    /** Reads what {@link #fields} wrote. */
    public static ChainRunRecords of(Map<String, Object> fields) {
        return new ChainRunRecords(
                ChainRunJson.readRun(Json.write(fields.get("run"))),
                ((List<?>) fields.get("steps"))
                        .stream()
                                .map(step -> ChainRunJson.readStep(Json.write(step)))
                                .toList());
    }
}
