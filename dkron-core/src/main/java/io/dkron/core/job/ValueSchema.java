package io.dkron.core.job;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the JSON values that a job field takes, for the OpenAPI document, the editor and the manual. It enforces
 * nothing. Immutable.
 *
 * @param format what the value means, such as {@code duration} or {@code calendar}, so that a form can offer a fitting
 *     control; empty if the type says it all
 * @param limits by their keywords in JSON Schema, such as {@code maximum}
 * @param choices all valid values; empty if the value is not one of a fixed set
 * @param keys of an object with fixed keys
 * @param items the elements of an array, or the values of an object with free keys
 */
public record ValueSchema(
        Type type,
        String format,
        Map<String, Number> limits,
        List<Choice> choices,
        List<Key> keys,
        Optional<ValueSchema> items) {
    public static final ValueSchema TEXT = of(Type.STRING);
    public static final ValueSchema DURATION = TEXT.format("duration");
    public static final ValueSchema TIME = TEXT.format("date-time");

    /** A string, a number or a boolean, of which the text counts. */
    public static final ValueSchema SCALAR = TEXT.format("scalar");

    /** The format of an array that may also be written as a single element, and as either under the key {@code not}. */
    public static final String CONDITION_VALUES = "one-or-many";

    /** The types of JSON Schema. */
    public enum Type {
        STRING,
        BOOLEAN,
        INTEGER,
        NUMBER,
        OBJECT,
        ARRAY;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A valid value, and what a form shows for it. The empty value stands for the default and is not offered. */
    public record Choice(String value, String label) {}

    /** A key of an object. */
    public record Key(String name, ValueSchema schema, String label, String help) {}

    public ValueSchema {
        limits = Collections.unmodifiableMap(new LinkedHashMap<>(limits));
        choices = List.copyOf(choices);
        keys = List.copyOf(keys);
    }

    public static ValueSchema of(Type type) {
        return new ValueSchema(type, "", Map.of(), List.of(), List.of(), Optional.empty());
    }

    static ValueSchema oneOf(List<Choice> choices) {
        return new ValueSchema(Type.STRING, "", Map.of(), choices, List.of(), Optional.empty());
    }

    static ValueSchema object(Key... keys) {
        return new ValueSchema(Type.OBJECT, "", Map.of(), List.of(), List.of(keys), Optional.empty());
    }

    static ValueSchema mapOf(ValueSchema values) {
        return new ValueSchema(Type.OBJECT, "", Map.of(), List.of(), List.of(), Optional.of(values));
    }

    static ValueSchema arrayOf(ValueSchema elements) {
        return new ValueSchema(Type.ARRAY, "", Map.of(), List.of(), List.of(), Optional.of(elements));
    }

    ValueSchema format(String meaning) {
        return new ValueSchema(type, meaning, limits, choices, keys, items);
    }

    ValueSchema limit(String keyword, Number value) {
        Map<String, Number> more = new LinkedHashMap<>(limits);
        more.put(keyword, value);
        return new ValueSchema(type, format, more, choices, keys, items);
    }

    List<String> keyNames() {
        return keys.stream().map(Key::name).toList();
    }
}
