package io.dkron.client;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An immutable JSON object. It keeps all fields in their order, also those that this version does not know. A getter
 * treats a value of another type as absent.
 */
public final class JsonMap {
    private static final JsonMap EMPTY = new JsonMap(Map.of());
    private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    private final Map<String, Object> fields;

    private JsonMap(Map<String, Object> fields) {
        this.fields = fields;
    }

    /**
     * Copies a map. Values may be {@code null}, text, numbers, booleans, collections and maps. A {@code Duration}, {@code
     * Instant} or {@code LocalDate} becomes text as the API expects it.
     *
     * @throws IllegalArgumentException for any other value
     */
    public static JsonMap of(Map<String, ?> fields) {
        return new JsonMap(Json.immutable(fields));
    }

    /** @throws IllegalArgumentException if the text is not a JSON object */
    public static JsonMap parse(String json) {
        Object value = Json.parse(json);
        if (!(value instanceof Map)) {
            throw new IllegalArgumentException("expected a JSON object");
        }
        return view(value);
    }

    /** Wraps a value of {@link Json} without a copy; empty if it is no object. */
    @SuppressWarnings("unchecked")
    static JsonMap view(Object value) {
        return value instanceof Map ? new JsonMap((Map<String, Object>) value) : EMPTY;
    }

    static List<JsonMap> views(Object value) {
        return value instanceof List<?> items
                ? items.stream()
                        .filter(Map.class::isInstance)
                        .map(JsonMap::view)
                        .toList()
                : List.of();
    }

    /** A copy with this field set. Values are those of {@link #of}, {@code null} included. */
    public JsonMap with(String key, Object value) {
        Map<String, Object> copy = new LinkedHashMap<>(fields);
        copy.put(key, Json.immutable(value));
        return new JsonMap(Collections.unmodifiableMap(copy));
    }

    public Optional<String> string(String key) {
        return fields.get(key) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    public OptionalLong integer(String key) {
        return fields.get(key) instanceof Long number ? OptionalLong.of(number) : OptionalLong.empty();
    }

    public boolean isTrue(String key) {
        return Boolean.TRUE.equals(fields.get(key));
    }

    /**
     * A time. The API's zero time counts as absent.
     *
     * @throws java.time.format.DateTimeParseException if the field has other text
     */
    public Optional<Instant> instant(String key) {
        return string(key)
                .filter(text -> !text.isEmpty() && !text.equals(ZERO_TIME))
                .map(text -> OffsetDateTime.parse(text).toInstant());
    }

    /** The nested object; an empty one if it is absent. */
    public JsonMap object(String key) {
        return view(fields.get(key));
    }

    /** The objects of an array; none if it is absent. */
    public List<JsonMap> objects(String key) {
        return views(fields.get(key));
    }

    /** The strings of an array; none if it is absent. */
    public List<String> strings(String key) {
        return fields.get(key) instanceof List<?> items
                ? items.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList()
                : List.of();
    }

    /** All fields, unmodifiable. Values are {@code null}, strings, numbers, booleans, lists and maps. */
    public Map<String, Object> asMap() {
        return fields;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonMap map && fields.equals(map.fields);
    }

    @Override
    public int hashCode() {
        return fields.hashCode();
    }

    /** The object as JSON. */
    @Override
    public String toString() {
        return Json.write(fields);
    }
}
