package io.dkron.cli.file;

import io.dkron.core.job.JobField;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.ValueSchema;
import io.dkron.core.job.ValueSchema.Type;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.problem.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the fields of a job in a file to those of the API. In maps of strings, a bare {@code 30} or {@code true}
 * becomes a string, as written. All other checks are left to the server. For one job.
 */
final class FieldValues {
    private static final String NUMBER = "-?(0|[1-9]\\d{0,17})(\\.\\d{1,17})?";
    private static final String NO_BOOLEAN = "(?i)y|n|yes|no|on|off";

    private final List<Problem> problems = new ArrayList<>();
    private final boolean typesBySchema;

    private FieldValues(boolean typesBySchema) {
        this.typesBySchema = typesBySchema;
    }

    static FieldValues forJob() {
        return new FieldValues(false);
    }

    /** A variable yields text, so in a step the field decides whether that is a number or a boolean. */
    static FieldValues forStep() {
        return new FieldValues(true);
    }

    /**
     * A scalar and the text that it was written as.
     *
     * @param value a {@link Problem} if JSON cannot express it
     * @param joinsLines whether it was written on several lines that YAML has joined
     */
    record Written(Object value, String text, boolean joinsLines) {
        Written(Object value, String text) {
            this(value, text, false);
        }
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** @param job its scalars are {@link Written} */
    Map<String, Object> of(Map<String, Object> job) {
        Map<String, Object> named = new LinkedHashMap<>();
        job.forEach((written, value) -> named.put(known(written, job), value));
        Map<String, Object> fields = ScriptFields.expand(named, problems);
        fields.replaceAll(this::field);
        return fields;
    }

    /** Field names are case-insensitive, as in the API; an exact match takes precedence. */
    private static String known(String written, Map<String, Object> job) {
        String lower = written.toLowerCase(Locale.ROOT);
        boolean other = JobFields.names().contains(lower) && !job.containsKey(lower);
        return other ? lower : written;
    }

    private Object field(String name, Object value) {
        Optional<ValueSchema> schema = SafeDefaults.FILE_KEYS.contains(name)
                ? Optional.of(ValueSchema.of(Type.BOOLEAN))
                : JobFields.named(name).map(JobField::schema);
        return schema.isPresent() ? typed(name, schema.get(), retyped(schema.get(), value)) : plain(name, value);
    }

    /** Gives scalars the type that their schema asks for. A condition compares text, so 007 must not become 7. */
    private Object retyped(ValueSchema schema, Object value) {
        if (value instanceof Map) {
            Map<String, Object> entries = new LinkedHashMap<>(Json.object(value));
            entries.replaceAll((key, each) ->
                    schemaOf(key, schema).map(part -> retyped(part, each)).orElse(each));
            return entries;
        }
        if (schema.type() == Type.ARRAY) {
            ValueSchema items = schema.items().orElseThrow();
            return value instanceof List<?> list
                    ? list.stream().map(each -> retyped(items, each)).toList()
                    : retyped(items, value);
        }
        boolean retype = typesBySchema || schema.equals(ValueSchema.SCALAR);
        return retype && value instanceof Written written && written.value() != Json.NULL
                ? new Written(as(schema.type(), written), written.text())
                : value;
    }

    private static Optional<ValueSchema> schemaOf(String key, ValueSchema object) {
        if (object.format().equals(ValueSchema.CONDITION_VALUES)) {
            return Optional.of(object); // under not
        }
        return object.keys().stream()
                .filter(each -> each.name().equals(key))
                .map(ValueSchema.Key::schema)
                .findFirst()
                .or(object::items);
    }

    private static Object as(Type type, Written written) {
        String text = written.text();
        return switch (type) {
            case STRING -> text;
            case BOOLEAN -> text.matches("true|false") ? Boolean.valueOf(text) : written.value();
            case INTEGER, NUMBER -> text.matches(NUMBER) ? new JsonNumber(text) : written.value();
            case OBJECT, ARRAY -> written.value();
        };
    }

    private Object typed(String path, ValueSchema schema, Object value) {
        if (schema.format().equals("parameters")) {
            return asWritten(path, value);
        }
        if (schema.type() == Type.OBJECT && schema.items().isPresent() && value instanceof Map) {
            ValueSchema items = schema.items().get();
            if (items.type() == Type.STRING) {
                return texts(path, value);
            }
            Map<String, Object> entries = new LinkedHashMap<>();
            Json.object(value).forEach((key, each) -> entries.put(key, typed(path + "." + key, items, each)));
            return entries;
        }
        Object plain = plain(path, value);
        if (schema.type() == Type.BOOLEAN && plain instanceof String text && text.matches(NO_BOOLEAN)) {
            problems.add(new Problem(path, "must be true or false; \"" + text + "\" is a string"));
        }
        return plain;
    }

    /** The type of a parameter decides what a scalar means, so that the default 1.10 of a string does not become 1.1. */
    private Object asWritten(String path, Object value) {
        if (value instanceof Map) {
            Map<String, Object> entries = new LinkedHashMap<>();
            Json.object(value).forEach((key, each) -> entries.put(key, asWritten(path + "." + key, each)));
            return entries;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(each -> asWritten(path, each)).toList();
        }
        return value instanceof Written written && written.value() != Json.NULL && !path.endsWith(".inherit")
                ? written.text()
                : plain(path, value);
    }

    private Object texts(String path, Object value) {
        Map<String, Object> texts = new LinkedHashMap<>();
        Json.object(value).forEach((key, each) -> {
            String at = path + "." + key;
            if (at.equals("executor_config.env") && each instanceof Map) {
                texts.put(key, texts(at, each));
            } else if (each instanceof Written written && written.value() == Json.NULL) {
                problems.add(new Problem(at, "has no value; write \"\" for an empty string"));
            } else {
                texts.put(key, each instanceof Written written ? written.text() : plain(at, each));
            }
        });
        return texts;
    }

    private Object plain(String path, Object value) {
        if (value instanceof Written written) {
            if (written.value() instanceof Problem problem) {
                problems.add(new Problem(path, problem.message()));
                return written.text();
            }
            return written.value();
        }
        if (value instanceof Map) {
            Map<String, Object> fields = new LinkedHashMap<>();
            Json.object(value).forEach((key, each) -> fields.put(key, plain(path + "." + key, each)));
            return fields;
        }
        if (value instanceof List<?> list) {
            List<Object> values = new ArrayList<>();
            for (Object each : list) {
                values.add(plain(path + "[" + values.size() + "]", each));
            }
            return values;
        }
        throw new IllegalStateException("neither scalar, map nor list: " + value);
    }

    /** The JSON value with its scalars as {@link Written}. */
    static Object written(Object value) {
        if (value instanceof Map) {
            Map<String, Object> fields = new LinkedHashMap<>();
            Json.object(value).forEach((key, each) -> fields.put(key, written(each)));
            return fields;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(FieldValues::written).toList();
        }
        String text = value instanceof JsonNumber number ? number.text() : String.valueOf(value);
        return new Written(value, text);
    }
}
