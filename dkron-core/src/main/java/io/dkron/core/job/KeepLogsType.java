package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The type of the job field {@code keep_logs}. */
final class KeepLogsType extends FieldType<Optional<KeepLogs>> {
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key(
                    "size",
                    ValueSchema.TEXT.format("size"),
                    "Maximum size",
                    "For all outputs of the job on one node, such as 200MB. Empty: no limit."),
            new Key("age", ValueSchema.DURATION, "Maximum age", "Such as 168h for a week. Empty: no limit."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    KeepLogsType() {
        super(SCHEMA, Optional.empty());
    }

    @Override
    Optional<KeepLogs> read(Input in, String name, Optional<KeepLogs> fallback) {
        return in.fields().object(name).map(object -> {
            JsonFields fields = new JsonFields(object, KEYS, in.prefix() + name + ".", in.invalid());
            KeepLogs keep = new KeepLogs(fields.text("size", ""), GoDuration.daysAsHours(fields.text("age", "")));
            fields.unknown().forEach(key -> in.invalid().add(key, "is unknown; " + name + " has size and age"));
            return keep;
        });
    }

    @Override
    void check(String name, Optional<KeepLogs> value, Problems problems) {
        value.ifPresent(keep -> {
            if (!keep.size().isEmpty()) {
                ByteSize.parse(keep.size(), why -> problems.add(name + ".size", "must be a size such as 500MB"));
            }
            ScalarTypes.checkDuration(name + ".age", keep.age(), Duration.ofNanos(1), problems);
        });
    }

    @Override
    void write(JsonOut json, Optional<KeepLogs> value, Profile profile) {
        if (value.isPresent()) {
            json.startObject()
                    .text("size", value.get().size())
                    .text("age", value.get().age())
                    .endObject();
        } else {
            json.nothing();
        }
    }

    @Override
    long footprint(Optional<KeepLogs> value) {
        return value.map(keep -> Footprint.ENTRY + Footprint.text(keep.size()) + Footprint.text(keep.age()))
                .orElse(0L);
    }
}
