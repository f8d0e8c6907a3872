package io.dkron.core.job;

import io.dkron.core.job.ValueSchema.Choice;
import io.dkron.core.job.ValueSchema.Type;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The types of job fields that have a single value. Lists of jobs can be sorted by all of them. */
final class ScalarTypes {
    private static final int BOX = 24; // a boxed number
    private static final int OPTIONAL = 40; // an Optional and the small object in it

    private ScalarTypes() {}

    static FieldType<String> text() {
        return new Text(ValueSchema.TEXT);
    }

    /** @param format see {@link ValueSchema#format()} */
    static FieldType<String> text(String format) {
        return new Text(ValueSchema.TEXT.format(format));
    }

    /** A text that may have several lines. */
    static FieldType<String> multilineText(int maxLength) {
        return new Text(ValueSchema.TEXT.format("multiline").limit("maxLength", maxLength)) {
            @Override
            void check(String name, String value, Problems problems) {
                checkLength(name, value, maxLength, problems);
            }
        };
    }

    /** A Go duration of zero or more, kept as the user wrote it except for days; may be empty. */
    static FieldType<String> duration() {
        return new DurationText(Duration.ZERO);
    }

    /** As {@link #duration}, but above zero. */
    static FieldType<String> positiveDuration() {
        return new DurationText(Duration.ofNanos(1));
    }

    /** As {@link #duration}, or this word. */
    static FieldType<String> durationOr(String word) {
        return new DurationText(Duration.ZERO) {
            @Override
            void check(String name, String value, Problems problems) {
                if (!value.equals(word)) {
                    super.check(name, value, problems);
                }
            }
        };
    }

    static FieldType<Boolean> flag() {
        return new FieldType<>(ValueSchema.of(Type.BOOLEAN), false) {
            @Override
            Boolean read(Input in, String name, Boolean fallback) {
                return in.fields().bool(name, fallback);
            }

            @Override
            void write(JsonOut json, Boolean value, Profile profile) {
                json.bool(value);
            }

            @Override
            long footprint(Boolean value) {
                return 0;
            }

            @Override
            Optional<Comparator<Boolean>> order() {
                return Optional.of(Comparator.naturalOrder());
            }
        };
    }

    /** An integer whose default is {@code min}, unless the field declares another. */
    static FieldType<Integer> integer(int min, int max) {
        ValueSchema open = ValueSchema.of(Type.INTEGER).format("int32").limit("minimum", min);
        return new FieldType<>(max == Integer.MAX_VALUE ? open : open.limit("maximum", max), min) {
            @Override
            Integer read(Input in, String name, Integer fallback) {
                return (int) in.fields().integer(name, min, max, fallback);
            }

            @Override
            void write(JsonOut json, Integer value, Profile profile) {
                json.number(value.longValue());
            }

            @Override
            long footprint(Integer value) {
                return BOX;
            }

            @Override
            Optional<Comparator<Integer>> order() {
                return Optional.of(Comparator.naturalOrder());
            }
        };
    }

    /** A number that may have a fraction. */
    static FieldType<Double> number(int min, int max) {
        return new FieldType<>(ValueSchema.of(Type.NUMBER).limit("minimum", min).limit("maximum", max), (double) min) {
            @Override
            Double read(Input in, String name, Double fallback) {
                return in.fields().number(name, fallback);
            }

            @Override
            void check(String name, Double value, Problems problems) {
                problems.unless(value >= min && value <= max, name, "must be a number from " + min + " to " + max);
            }

            @Override
            void write(JsonOut json, Double value, Profile profile) {
                json.decimal(value);
            }

            @Override
            long footprint(Double value) {
                return BOX;
            }

            @Override
            Optional<Comparator<Double>> order() {
                return Optional.of(Comparator.naturalOrder());
            }
        };
    }

    static FieldType<Optional<Instant>> time() {
        return new FieldType<>(ValueSchema.TIME, Optional.empty()) {
            @Override
            Optional<Instant> read(Input in, String name, Optional<Instant> fallback) {
                return in.fields().time(name);
            }

            @Override
            void write(JsonOut json, Optional<Instant> value, Profile profile) {
                if (value.isPresent()) {
                    json.time(value.get());
                } else {
                    json.nothing();
                }
            }

            @Override
            long footprint(Optional<Instant> value) {
                return OPTIONAL;
            }

            @Override
            Optional<Comparator<Optional<Instant>>> order() {
                return Optional.of(Comparator.comparing(time -> time.orElse(Instant.MIN)));
            }
        };
    }

    /** The name of another job; the empty string for none. */
    static FieldType<Optional<JobName>> jobName() {
        return new FieldType<>(ValueSchema.TEXT.format("job"), Optional.empty()) {
            @Override
            Optional<JobName> read(Input in, String name, Optional<JobName> fallback) {
                String text = in.fields().text(name, "");
                return text.isEmpty() ? Optional.empty() : Optional.of(new JobName(text));
            }

            @Override
            void write(JsonOut json, Optional<JobName> value, Profile profile) {
                json.text(text(value));
            }

            @Override
            long footprint(Optional<JobName> value) {
                return OPTIONAL + Footprint.text(text(value));
            }

            @Override
            Optional<Comparator<Optional<JobName>>> order() {
                return Optional.of(Comparator.comparing(this::text));
            }

            private String text(Optional<JobName> value) {
                return value.isPresent() ? value.get().value() : "";
            }
        };
    }

    /**
     * A constant of an enumeration, in any case. The first one is the default, unless the field declares another.
     *
     * @param labels one for each constant, in their order
     */
    static <E> FieldType<E> choice(E[] constants, Function<E, String> text, String... labels) {
        return new ChoiceType<>(constants, text, labels);
    }

    /** Reports a text of more than {@code max} Unicode characters. */
    static void checkLength(String name, String text, int max, Problems problems) {
        int length = text.codePointCount(0, text.length());
        problems.unless(length <= max, name, "must have at most " + max + " characters, not " + length);
    }

    /** Reports a text that is neither empty nor a Go duration of at least {@code min}. */
    static void checkDuration(String name, String text, Duration min, Problems problems) {
        if (!text.isEmpty()) {
            GoDuration.parse(text, why -> problems.add(name, why))
                    .filter(duration -> duration.compareTo(min) < 0)
                    .ifPresent(low -> problems.add(name, describeMinimum(min)));
        }
    }

    private static String describeMinimum(Duration min) {
        if (min.isZero()) {
            return "must not be negative";
        }
        return min.equals(Duration.ofNanos(1))
                ? "must be above zero"
                : "must be at least " + GoDuration.format(min).replace("h0m0s", "h");
    }

    static class Text extends FieldType<String> {
        Text(ValueSchema schema) {
            super(schema, "");
        }

        @Override
        String read(Input in, String name, String fallback) {
            return in.fields().text(name, fallback);
        }

        @Override
        void write(JsonOut json, String value, Profile profile) {
            json.text(value);
        }

        @Override
        long footprint(String value) {
            return Footprint.text(value);
        }

        @Override
        String intern(String value) {
            return Interner.text(value);
        }

        @Override
        Optional<Comparator<String>> order() {
            return Optional.of(Comparator.naturalOrder());
        }
    }

    private static class DurationText extends Text {
        private final Duration min;

        DurationText(Duration min) {
            super(ValueSchema.DURATION);
            this.min = min;
        }

        @Override
        String read(Input in, String name, String fallback) {
            return GoDuration.daysAsHours(super.read(in, name, fallback));
        }

        @Override
        void check(String name, String value, Problems problems) {
            checkDuration(name, value, min, problems);
        }
    }

    static class ChoiceType<E> extends FieldType<E> {
        private final E[] constants;
        private final Function<E, String> text;

        ChoiceType(E[] constants, Function<E, String> text, String... labels) {
            super(describe(constants, text, labels), constants[0]);
            this.constants = constants;
            this.text = text;
        }

        private static <E> ValueSchema describe(E[] constants, Function<E, String> text, String[] labels) {
            if (labels.length != constants.length) {
                throw new IllegalArgumentException("one label is needed for each of " + List.of(constants));
            }
            List<Choice> choices = new ArrayList<>();
            for (int i = 0; i < constants.length; i++) {
                choices.add(new Choice(text.apply(constants[i]), labels[i]));
            }
            return ValueSchema.oneOf(choices);
        }

        @Override
        E read(Input in, String name, E fallback) {
            String word = in.fields().text(name, text.apply(fallback));
            Optional<E> found = EnumLookup.find(constants, text, word);
            if (found.isEmpty()) {
                unknown(in, name, word);
            }
            return found.orElse(fallback);
        }

        /** Reports a word that is none of the choices. */
        void unknown(Input in, String name, String word) {
            in.invalid().add(in.prefix() + name, expected());
        }

        /** Such as {@code must be skip, once or all}. */
        final String expected() {
            List<String> words = schema().choices().stream()
                    .map(Choice::value)
                    .map(word -> word.isEmpty() ? "empty" : word)
                    .toList();
            int last = words.size() - 1;
            return "must be " + String.join(", ", words.subList(0, last)) + " or " + words.get(last);
        }

        @Override
        void write(JsonOut json, E value, Profile profile) {
            json.text(text.apply(value));
        }

        @Override
        long footprint(E value) {
            return 0;
        }

        @Override
        Optional<Comparator<E>> order() {
            return Optional.of(Comparator.comparing(text));
        }
    }
}
