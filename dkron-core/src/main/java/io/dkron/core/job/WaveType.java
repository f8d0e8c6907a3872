package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The type of the job field {@code wave}. */
final class WaveType extends FieldType<Optional<Wave>> {
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("size", ValueSchema.TEXT, "Nodes at a time", "A number, or a share such as 10%. Empty: 1."),
            new Key("pause", ValueSchema.DURATION, "Pause", "Between two waves, such as 30s. Empty: none."),
            new Key(
                    "max_failures",
                    ValueSchema.of(ValueSchema.Type.INTEGER).format("int32").limit("minimum", 0),
                    "Tolerated failures",
                    "If more nodes fail, the remaining ones are not started. Empty: 0."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    WaveType() {
        super(SCHEMA, Optional.empty());
    }

    @Override
    Optional<Wave> read(Input in, String name, Optional<Wave> fallback) {
        return in.fields().object(name).map(object -> {
            JsonFields fields = new JsonFields(object, KEYS, in.prefix() + name + ".", in.invalid());
            String size = fields.raw("size").orElse("") instanceof JsonNumber number
                    ? number.text()
                    : fields.text("size", "");
            Wave wave = new Wave(
                    size.isEmpty() ? Wave.DEFAULT.size() : size, GoDuration.daysAsHours(fields.text("pause", "")), (int)
                            fields.integer("max_failures", 0, Integer.MAX_VALUE, 0));
            fields.unknown()
                    .forEach(key -> in.invalid().add(key, "is unknown; " + name + " has size, pause and max_failures"));
            return wave;
        });
    }

    @Override
    void check(String name, Optional<Wave> value, Problems problems) {
        value.ifPresent(wave -> {
            problems.unless(
                    wave.hasValidSize(),
                    name + ".size",
                    "must be a number of nodes from 1 to 999999, or a share from 1% to 100%");
            ScalarTypes.checkDuration(name + ".pause", wave.pause(), Duration.ZERO, problems);
        });
    }

    @Override
    void write(JsonOut json, Optional<Wave> value, Profile profile) {
        if (value.isPresent()) {
            json.startObject()
                    .text("size", value.get().size())
                    .text("pause", value.get().pause())
                    .number("max_failures", value.get().maxFailures())
                    .endObject();
        } else {
            json.nothing();
        }
    }

    @Override
    long footprint(Optional<Wave> value) {
        return value.map(wave -> Footprint.ENTRY + Footprint.text(wave.size()) + Footprint.text(wave.pause()))
                .orElse(0L);
    }
}
