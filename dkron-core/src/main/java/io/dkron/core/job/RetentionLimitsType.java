package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** The type of the job field {@code keep}. */
final class RetentionLimitsType extends FieldType<RetentionLimits> {
    private static final int MAX_COUNT = 10_000;
    private static final Duration MIN_AGE = Duration.ofMinutes(1);
    private static final Duration MAX_AGE = Duration.ofHours(87_600);
    private static final ValueSchema COUNT = ValueSchema.of(ValueSchema.Type.INTEGER)
            .format("int32")
            .limit("minimum", 1)
            .limit("maximum", MAX_COUNT);
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("runs", COUNT, "Newest runs", "Kept whatever their outcome. Empty: the server's limit."),
            new Key("failures", COUNT, "Newest failures", "Kept even if they are older. Empty: the server's limit."),
            new Key(
                    "age",
                    ValueSchema.DURATION,
                    "Delete after",
                    "From the end of a run: 1m to 87600h. Empty: no limit."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    RetentionLimitsType() {
        super(SCHEMA, RetentionLimits.DEFAULT);
    }

    @Override
    RetentionLimits read(Input in, String name, RetentionLimits fallback) {
        return in.fields()
                .object(name)
                .map(object -> {
                    JsonFields fields = new JsonFields(object, KEYS, in.prefix() + name + ".", in.invalid());
                    fields.unknown()
                            .forEach(key ->
                                    in.invalid().add(key, "is unknown; " + name + " has runs, failures and age"));
                    return new RetentionLimits(
                            count(fields, "runs"),
                            count(fields, "failures"),
                            GoDuration.daysAsHours(fields.text("age", "")));
                })
                .orElse(fallback);
    }

    private static OptionalInt count(JsonFields fields, String key) {
        return fields.has(key)
                ? OptionalInt.of((int) fields.integer(key, Integer.MIN_VALUE, Integer.MAX_VALUE, 1))
                : OptionalInt.empty();
    }

    @Override
    void check(String name, RetentionLimits value, Problems problems) {
        value.runs().ifPresent(count -> checkCount(name + ".runs", count, problems));
        value.failures().ifPresent(count -> checkCount(name + ".failures", count, problems));
        if (!value.ageText().isEmpty()) {
            GoDuration.parse(value.ageText(), why -> problems.add(name + ".age", why))
                    .filter(age -> age.compareTo(MIN_AGE) < 0 || age.compareTo(MAX_AGE) > 0)
                    .ifPresent(age -> problems.add(name + ".age", "must be from 1m to 87600h"));
        }
    }

    private static void checkCount(String name, int count, Problems problems) {
        problems.unless(count >= 1 && count <= MAX_COUNT, name, "must be from 1 to " + MAX_COUNT + ", not " + count);
    }

    @Override
    void write(JsonOut json, RetentionLimits value, Profile profile) {
        if (value.equals(RetentionLimits.DEFAULT)) {
            json.nothing();
            return;
        }
        json.startObject();
        value.runs().ifPresent(count -> json.number("runs", count));
        value.failures().ifPresent(count -> json.number("failures", count));
        if (!value.ageText().isEmpty()) {
            json.text("age", value.ageText());
        }
        json.endObject();
    }

    @Override
    long footprint(RetentionLimits value) {
        return Footprint.ENTRY + Footprint.text(value.ageText());
    }
}
