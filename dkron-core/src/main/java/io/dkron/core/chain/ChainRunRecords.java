package io.dkron.core.chain;

import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A chain run with its steps, as they were read from the store.
 *
 * @param updated the jobs whose steps differ from the stored ones, since the reader has taken later runs into account, or
 *     whose results are to replace those in a period or round
 * @param seen the version of each job's newest outcome that the reader saw for its step, or 0
 * @param readAt from before the reader saw these; empty if it is an older server
 * @param repair they were read for a repair, not for a resume by hand
 */
public record ChainRunRecords(
        ChainRun run,
        List<ChainStep> steps,
        Set<JobName> updated,
        Map<JobName, Long> seen,
        Optional<OutcomePosition> readAt,
        boolean repair) {
    public ChainRunRecords {
        Objects.requireNonNull(run, "run");
        steps = List.copyOf(steps);
        updated = Set.copyOf(updated);
        seen = Map.copyOf(seen);
    }

    public ChainRunRecords(ChainRun run, List<ChainStep> steps) {
        this(run, steps, Set.of(), Map.of(), Optional.empty(), false);
    }

    public Optional<ChainStep> step(JobName job) {
        return steps.stream().filter(step -> step.job().equals(job)).findFirst();
    }

    /** The form between servers. */
    public Map<String, Object> fields() {
        return Map.of(
                "run",
                Json.read(ChainRunJson.write(run)),
                "steps",
                steps.stream().map(step -> Json.read(ChainRunJson.write(step))).toList(),
                "updated",
                updated.stream().map(JobName::value).sorted().toList(),
                "seen",
                seen.entrySet().stream()
                        .collect(Collectors.toMap(each -> each.getKey().value(), Map.Entry::getValue)),
                "read_at",
                readAt.map(at -> List.of(at.term(), at.written())).orElse(List.of()),
                "repair",
                repair);
    }

    /** Reads what {@link #fields} wrote. */
    public static ChainRunRecords of(Map<String, Object> fields) {
        return new ChainRunRecords(
                ChainRunJson.readRun(Json.write(fields.get("run"))),
                ((List<?>) fields.get("steps"))
                        .stream()
                                .map(step -> ChainRunJson.readStep(Json.write(step)))
                                .toList(),
                ((List<?>) fields.getOrDefault("updated", List.of()))
                        .stream().map(job -> new JobName(job.toString())).collect(Collectors.toSet()),
                Json.object(fields.getOrDefault("seen", Map.of())).entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> new JobName(each.getKey()),
                                each -> Long.valueOf(each.getValue().toString()))),
                Optional.of((List<?>) fields.getOrDefault("read_at", List.of()))
                        .filter(at -> !at.isEmpty())
                        .map(at -> new OutcomePosition(
                                Long.parseLong(at.get(0).toString()),
                                Long.parseLong(at.get(1).toString()))),
                Boolean.TRUE.equals(fields.get("repair")));
    }
}
