package io.dkron.core.json;

import io.dkron.core.problem.Problems;
import io.dkron.core.time.Rfc3339;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Reads the fields of a JSON object by name and type. Names match in any case: the exact name wins, then the last one.
 * {@code null} counts as absent. So does a value of a wrong type, which is also recorded as a problem; one pass thus
 * finds all of them. The object must not change meanwhile. Not thread-safe.
 */
public final class JsonFields {
    private final Map<String, Object> values;
    private final List<String> unknown = new ArrayList<>();
    private final String prefix;
    private final Problems wrongTypes;

    /**
     * @param known all valid names, in lower case; {@link #unknown} lists the others
     * @param prefix precedes the names in problems, such as {@code jobs[3].}
     * @param wrongTypes receives the problems
     */
    public JsonFields(Map<String, Object> object, Collection<String> known, String prefix, Problems wrongTypes) {
        this.prefix = prefix;
        this.wrongTypes = wrongTypes;
        values = hasOnlyKnownNames(object, known) ? object : folded(object, known);
    }

    /** As in every record that this version stored. The object then needs no copy. */
    private static boolean hasOnlyKnownNames(Map<String, Object> object, Collection<String> known) {
        return known.containsAll(object.keySet());
    }

    private Map<String, Object> folded(Map<String, Object> object, Collection<String> known) {
        Map<String, Object> byKnownName = new HashMap<>(2 * object.size());
        object.forEach((name, value) -> {
            boolean exact = known.contains(name);
            String folded = exact ? name : name.toLowerCase(Locale.ROOT);
            if (!exact && !known.contains(folded)) {
                unknown.add(prefix + name);
            } else if (value != Json.NULL && (exact || !object.containsKey(folded))) {
                byKnownName.put(folded, value);
            }
        });
        return byKnownName;
    }

    /** Null if the field is absent or {@code null}. */
    private Object value(String name) {
        Object value = values.get(name);
        return value == Json.NULL ? null : value;
    }

    /** The names that are not known, with the prefix, in the order sent. */
    public List<String> unknown() {
        return List.copyOf(unknown);
    }

    public boolean has(String name) {
        return value(name) != null;
    }

    /** The value as it was sent. */
    public Optional<Object> raw(String name) {
        return Optional.ofNullable(value(name));
    }

    public String text(String name, String otherwise) {
        return take(name, String.class, "a string").orElse(otherwise);
    }

    public boolean bool(String name, boolean otherwise) {
        return take(name, Boolean.class, "a boolean").orElse(otherwise);
    }

    /** An integer between the bounds. */
    public long integer(String name, long least, long most, long otherwise) {
        Optional<JsonNumber> number = take(name, JsonNumber.class, "a number");
        if (number.isEmpty()) {
            return otherwise;
        }
        try {
            if (number.get().integral()) {
                long value = Long.parseLong(number.get().text());
                if (value >= least && value <= most) {
                    return value;
                }
            }
        } catch (NumberFormatException beyondLong) {
            // reported below, with the bounds
        }
        wrong(name, "must be an integer from " + least + " to " + most + ", not " + number.get());
        return otherwise;
    }

    public double number(String name, double otherwise) {
        return take(name, JsonNumber.class, "a number")
                .map(n -> Double.parseDouble(n.text()))
                .orElse(otherwise);
    }

    /** A time as {@link Rfc3339#parseLenient} reads it; empty for Go's zero time. */
    public Optional<Instant> time(String name) {
        Optional<String> text = take(name, String.class, "a string");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Optional<Instant> time = Rfc3339.parseLenient(text.get());
        if (time.isEmpty()) {
            wrong(name, "must be a time such as 2006-01-02T15:04:05Z, not \"" + shortened(text.get()) + "\"");
        }
        return time.filter(t -> !t.equals(Rfc3339.ZERO));
    }

    public SortedMap<String, String> texts(String name) {
        return texts(name, (key, value) -> value);
    }

    /** @param before converts each value, given its key; the result must be a string */
    public SortedMap<String, String> texts(String name, BiFunction<String, Object, Object> before) {
        SortedMap<String, String> found = new TreeMap<>();
        object(name)
                .ifPresent(map -> map.forEach((key, sent) -> {
                    Object value = before.apply(key, sent);
                    if (value instanceof String text) {
                        found.put(key, text);
                    } else if (value != Json.NULL) {
                        wrong(name + "." + key, "must be a string, not " + Json.kind(value));
                    }
                }));
        return found;
    }

    /** An object of objects, in the order sent. The inner values can have any type and are returned as text. */
    public Map<String, SortedMap<String, String>> textMaps(String name) {
        Map<String, SortedMap<String, String>> found = new LinkedHashMap<>();
        object(name)
                .ifPresent(map -> map.forEach((key, value) -> {
                    SortedMap<String, String> inner = new TreeMap<>();
                    if (value instanceof Map<?, ?> fields) {
                        fields.forEach((k, v) -> {
                            if (v != Json.NULL) {
                                inner.put(k.toString(), asText(v));
                            }
                        });
                    } else if (value != Json.NULL) {
                        wrong(name + "." + key, "must be an object, not " + Json.kind(value));
                    }
                    found.put(key, inner);
                }));
        return found;
    }

    public Optional<Map<String, Object>> object(String name) {
        Object value = value(name);
        if (value == null) {
            return Optional.empty();
        }
        if (value instanceof Map) {
            return Optional.of(Json.object(value));
        }
        wrong(name, "must be an object, not " + Json.kind(value));
        return Optional.empty();
    }

    public List<Object> list(String name) {
        Object value = value(name);
        if (value instanceof List<?> list) {
            return List.copyOf(list);
        }
        if (value != null) {
            wrong(name, "must be an array, not " + Json.kind(value));
        }
        return List.of();
    }

    /** Records a problem of this field. */
    public void wrong(String name, String message) {
        wrongTypes.add(prefix + name, message);
    }

    private <T> Optional<T> take(String name, Class<T> type, String kind) {
        Object value = value(name);
        if (value == null) {
            return Optional.empty();
        }
        if (type.isInstance(value)) {
            return Optional.of(type.cast(value));
        }
        wrong(name, "must be " + kind + ", not " + Json.kind(value));
        return Optional.empty();
    }

    private static String asText(Object value) {
        return value instanceof String text
                ? text
                : new String(Json.write(value), java.nio.charset.StandardCharsets.UTF_8);
    }

    private static String shortened(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "…";
    }
}
