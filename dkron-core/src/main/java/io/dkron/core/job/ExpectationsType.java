package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Key;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.util.List;

/** The type of the job field {@code expect}. It has one key for each {@link Alert.Kind}. */
final class ExpectationsType extends FieldType<Expectations> {
    private static final int MAX_UNUSUAL = 1_000;
    private static final ValueSchema SCHEMA = ValueSchema.object(
            new Key("start_within", ValueSchema.DURATION, "Starts within", "Alerts if a due run starts later."),
            new Key(
                    "done_by",
                    ValueSchema.TEXT.format("time-of-day"),
                    "Succeeds by",
                    "Alerts if a due run has not succeeded by this time of day, in the job's time zone."),
            new Key(
                    "longest",
                    ValueSchema.DURATION,
                    "Takes at most",
                    "Alerts if an attempt takes longer. Unlike a timeout, this does not end it."),
            new Key(
                    "unusual",
                    ValueSchema.of(ValueSchema.Type.NUMBER).limit("maximum", MAX_UNUSUAL),
                    "Unusual by a factor of",
                    "Alerts if a run is this many times slower or faster than the last 20 successes. Above 1."));
    private static final List<String> KEYS = SCHEMA.keyNames();

    ExpectationsType() {
        super(SCHEMA, Expectations.NONE);
    }

    @Override
    Expectations read(Input in, String name, Expectations fallback) {
        return in.fields()
                .object(name)
                .map(object -> {
                    String prefix = in.prefix() + name + ".";
                    return read(new JsonFields(object, KEYS, prefix, in.invalid()), prefix, in.invalid());
                })
                .orElse(fallback);
    }

    private static Expectations read(JsonFields in, String prefix, Problems problems) {
        in.unknown().forEach(key -> problems.add(key, "is unknown; expect has " + String.join(", ", KEYS)));
        Expectations read = new Expectations(
                GoDuration.daysAsHours(in.text("start_within", "").strip()),
                in.text("done_by", "").strip(),
                GoDuration.daysAsHours(in.text("longest", "").strip()),
                in.number("unusual", 0));
        String duration = "must be a duration of 1s or more, such as 5m or 1h30m";
        problems.unless(
                        read.startWithin().isEmpty() || read.startLimit().isPresent(),
                        prefix + "start_within",
                        duration)
                .unless(read.longest().isEmpty() || read.runLimit().isPresent(), prefix + "longest", duration)
                .unless(
                        read.doneBy().isEmpty() || read.timeOfDay().isPresent(),
                        prefix + "done_by",
                        "must be a time of day from 00:00 to 23:59")
                .unless(
                        read.unusual() == 0 || read.unusual() > 1 && read.unusual() <= MAX_UNUSUAL,
                        prefix + "unusual",
                        "must be a number above 1, up to " + MAX_UNUSUAL);
        return read.any() ? read : Expectations.NONE;
    }

    @Override
    void write(JsonOut json, Expectations value, Profile profile) {
        if (!value.any()) {
            json.nothing();
            return;
        }
        json.startObject();
        textIfSet(json, "done_by", value.doneBy());
        textIfSet(json, "longest", value.longest());
        textIfSet(json, "start_within", value.startWithin());
        if (value.unusual() > 0) {
            json.number("unusual", value.unusual());
        }
        json.endObject();
    }

    private static void textIfSet(JsonOut json, String key, String text) {
        if (!text.isEmpty()) {
            json.text(key, text);
        }
    }

    @Override
    long footprint(Expectations value) {
        return Footprint.ENTRY
                + Footprint.text(value.startWithin())
                + Footprint.text(value.doneBy())
                + Footprint.text(value.longest());
    }

    @Override
    Expectations intern(Expectations value) {
        return Interner.value(value);
    }
}
