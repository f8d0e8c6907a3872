package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.ValueSchema;
import java.util.List;
import java.util.stream.Stream;

/** The keys that each part of a pipeline file may have. The expansion and the JSON Schema both follow these lists. */
final class PipelineKeys {
    /** Job fields that say when a pipeline starts. They mean nothing in a follower, so a step cannot have them. */
    private static final List<String> START = List.of(
            "schedule",
            "hook",
            "overlap_scope",
            "jitter",
            "exclude",
            "only",
            "on_excluded",
            "every_weeks",
            "misfire",
            "misfire_limit",
            "misfire_grace",
            "after_previous");

    /** The keys that a pipeline with {@code after} cannot have, since it runs in the chain runs of others. */
    static final List<String> OWN_START = join(START, "cron", "overlap", "concurrency");

    /** The job fields at the top of a file that go to the head. */
    static final List<String> HEAD = join(
            START,
            "overlap",
            "concurrency",
            "starts_at",
            "expires_at",
            "disabled",
            "description",
            "links",
            "timezone",
            "params",
            "tasks",
            "join_period",
            "join_newest",
            "round_starts_with");

    static final List<String> PIPELINE = join(
            HEAD,
            "kind",
            "name",
            "after",
            "cron",
            "chain_timeout",
            "workspace",
            "on_failure",
            "vars",
            "defaults",
            "steps");
    static final List<String> STEPS_FILE = List.of("kind", "vars", "defaults", "steps");

    static final List<String> DEFAULTS = join(
            JobFields.names().stream()
                    .filter(field -> !START.contains(field))
                    .filter(field -> !List.of("name", "needs", "parent_job", "ephemeral", "for_each", "on_failure")
                            .contains(field))
                    .toList(),
            "run",
            "all_nodes",
            "last_command_decides");
    static final List<String> STEP = join(DEFAULTS, "name", "needs", "for_each", "repeat");
    static final List<String> USE = List.of("use", "name", "needs", "repeat", "vars");
    static final List<String> NEED = JobFields.NEEDS.schema().items().orElseThrow().keys().stream()
            .map(ValueSchema.Key::name)
            .toList();

    private PipelineKeys() {}

    /** Refuses an unknown key, and says where one belongs that is known elsewhere in the file. */
    static void check(SourceValue part, List<String> known, String owner) {
        part.map().forEach((key, value) -> {
            if (!known.contains(key) && STEP.contains(key)) {
                throw value.error("is not a key of " + owner + "; it belongs in a step"
                        + (DEFAULTS.contains(key) ? " or in defaults" : ""));
            }
            if (!known.contains(key) && PIPELINE.contains(key)) {
                throw value.error("is not a key of " + owner + "; it belongs at the top of the pipeline");
            }
        });
        part.checkKeys(known, owner);
    }

    private static List<String> join(List<String> keys, String... more) {
        return Stream.concat(keys.stream(), Stream.of(more)).toList();
    }
}
