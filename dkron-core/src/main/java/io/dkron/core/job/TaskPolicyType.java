package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.util.List;
import java.util.Optional;

/** The type of the job field {@code tasks}. */
final class TaskPolicyType extends FieldType<Optional<TaskPolicy>> {
    private static final ValueSchema COUNT =
            ValueSchema.of(ValueSchema.Type.INTEGER).format("int32").limit("minimum", 1);
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("parallel", COUNT, "Tasks at once", "In the whole cluster, up to 500. Empty: 10."),
            new Key("rate", ValueSchema.TEXT, "Starts at most", "Such as 100/s, 30/m or 500/h. Empty: no limit."),
            new Key("limit", COUNT, "Open tasks at most", "Scheduled, running and failed ones. Empty: 1000000."),
            new Key(
                    "remember",
                    ValueSchema.DURATION,
                    "Remember keys for",
                    "After a task has ended, such as 30d. Empty: 24h."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    TaskPolicyType() {
        super(SCHEMA, Optional.empty());
    }

    @Override
    Optional<TaskPolicy> read(Input in, String name, Optional<TaskPolicy> fallback) {
        return in.fields().object(name).map(object -> {
            JsonFields fields = new JsonFields(object, KEYS, in.prefix() + name + ".", in.invalid());
            TaskPolicy policy = new TaskPolicy(
                    (int) fields.integer("parallel", 1, TaskPolicy.MAX_PARALLEL, TaskPolicy.DEFAULT.parallel()),
                    fields.text("rate", ""),
                    (int) fields.integer("limit", 1, Integer.MAX_VALUE, TaskPolicy.DEFAULT.limit()),
                    GoDuration.daysAsHours(fields.text("remember", "")));
            fields.unknown()
                    .forEach(key ->
                            in.invalid().add(key, "is unknown; " + name + " has parallel, rate, limit and remember"));
            return policy;
        });
    }

    @Override
    void check(String name, Optional<TaskPolicy> value, Problems problems) {
        value.ifPresent(policy -> problems.unless(
                policy.rate().isEmpty() || policy.interval().isPresent(),
                name + ".rate",
                "must be 1 to 999999 starts a second, minute or hour, such as 100/s, 30/m or 500/h"));
        value.ifPresent(policy ->
                ScalarTypes.checkDuration(name + ".remember", policy.remember(), TaskPolicy.MIN_RETENTION, problems));
    }

    /** The rules that involve other fields. */
    static void checkJob(JobDefinition job, Problems problems) {
        if (job.taskPolicy().isPresent()) {
            String field = job.isSet(JobFields.FOR_EACH) ? "for_each" : "tasks";
            problems.unless(
                            !job.isExclusive(),
                            field,
                            "is not allowed with overlap, concurrency forbid or @after; set tasks.parallel to 1")
                    .unless(!job.isSet(JobFields.WAVE), field, "is not allowed with wave: a task runs on one node")
                    .unless(!job.isSet(JobFields.EPHEMERAL), field, "is not allowed with ephemeral");
        }
    }

    @Override
    void write(JsonOut json, Optional<TaskPolicy> value, Profile profile) {
        value.ifPresentOrElse(
                policy -> {
                    json.startObject()
                            .number("parallel", policy.parallel())
                            .text("rate", policy.rate())
                            .number("limit", policy.limit());
                    if (!policy.remember().isEmpty()) {
                        json.text("remember", policy.remember());
                    }
                    json.endObject();
                },
                json::nothing);
    }

    @Override
    long footprint(Optional<TaskPolicy> value) {
        return value.map(policy -> Footprint.ENTRY + Footprint.text(policy.rate()) + Footprint.text(policy.remember()))
                .orElse(0L);
    }
}
