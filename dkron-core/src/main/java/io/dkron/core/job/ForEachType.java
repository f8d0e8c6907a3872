package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Optional;

/** The type of the job field {@code for_each}. */
final class ForEachType extends FieldType<Optional<ForEach>> {
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("job", ValueSchema.TEXT.format("job"), "Parent", "The parent whose result has the list."),
            new Key("key", ValueSchema.TEXT, "Key", "The key of that result. Its value is a JSON array."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    ForEachType() {
        super(SCHEMA, Optional.empty());
    }

    @Override
    Optional<ForEach> read(Input in, String name, Optional<ForEach> fallback) {
        return in.fields().object(name).flatMap(object -> {
            JsonFields fields = new JsonFields(object, KEYS, in.prefix() + name + ".", in.invalid());
            String job = fields.text("job", "");
            String key = fields.text("key", "");
            fields.unknown().forEach(unknown -> in.invalid().add(unknown, "is unknown; " + name + " has job and key"));
            in.invalid()
                    .unless(
                            !job.isEmpty(),
                            in.prefix() + name + ".job",
                            "must name the parent whose result has the list");
            return job.isEmpty() ? Optional.empty() : Optional.of(new ForEach(new JobName(job), key));
        });
    }

    @Override
    void check(String name, Optional<ForEach> value, Problems problems) {
        value.ifPresent(list -> problems.unless(
                list.key().matches("[A-Za-z_][A-Za-z0-9_]{0,127}"),
                name + ".key",
                "must be the key of a result: up to 128 letters, digits and _, and no digit first"));
    }

    /** The rules that involve other fields. */
    static void checkJob(JobDefinition job, Problems problems) {
        job.get(JobFields.FOR_EACH)
                .ifPresent(list -> problems.unless(
                                job.parents().contains(list.job()), "for_each.job", "must be one of the job's parents")
                        .unless(
                                job.get(JobFields.JOIN) == Join.ALL,
                                "for_each",
                                "waits for all parents, so join must be all"));
    }

    @Override
    void write(JsonOut json, Optional<ForEach> value, Profile profile) {
        value.ifPresentOrElse(
                list -> json.startObject()
                        .text("job", list.job().value())
                        .text("key", list.key())
                        .endObject(),
                json::nothing);
    }

    @Override
    long footprint(Optional<ForEach> value) {
        return value.map(list -> Footprint.ENTRY + Footprint.text(list.job().value()) + Footprint.text(list.key()))
                .orElse(0L);
    }
}
