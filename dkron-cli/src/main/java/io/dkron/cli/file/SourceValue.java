package io.dkron.cli.file;

import io.dkron.cli.file.FieldValues.Written;
import io.dkron.core.json.Json;
import io.dkron.core.text.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** A map, list or scalar of a file that remembers where it was written, also after it was copied. Immutable. */
public final class SourceValue {
    /** A {@link Written}, or a map or list of {@code SourceValue}. */
    private final Object content;

    private final Place place;
    private final String path;

    private SourceValue(Object content, Place place, String path) {
        this.content = content;
        this.place = place;
        this.path = path;
    }

    /** @param lines line numbers by dotted path, as far as known */
    static SourceValue read(Object value, Place place, String path, Map<String, Integer> lines) {
        Place at = lines.containsKey(path) ? place.line(lines.get(path)) : place;
        if (value instanceof Map) {
            Map<String, SourceValue> map = new LinkedHashMap<>();
            Json.object(value).forEach((key, each) -> map.put(key, read(each, at, below(path, key), lines)));
            return new SourceValue(map, at, path);
        }
        if (value instanceof List<?> values) {
            List<SourceValue> list = new ArrayList<>();
            values.forEach(each -> list.add(read(each, at, path + "[" + list.size() + "]", lines)));
            return new SourceValue(list, at, path);
        }
        return new SourceValue(value, at, path);
    }

    private static String below(String path, String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    public Place place() {
        return place;
    }

    public boolean isMap() {
        return content instanceof Map;
    }

    public boolean isList() {
        return content instanceof List;
    }

    public boolean isNull() {
        return content instanceof Written written && written.value() == Json.NULL;
    }

    /** The scalar as it was written. Like {@link #map} and {@link #list}, it throws an {@link #error} for other values. */
    public String text() {
        if (content instanceof Written written && !isNull()) {
            return written.text();
        }
        throw error(isNull() ? "has no value" : "must be a single value; write it in quotes if it is text");
    }

    @SuppressWarnings("unchecked")
    public Map<String, SourceValue> map() {
        if (!isMap()) {
            throw error("must have keys and values, with a space after each colon");
        }
        return Collections.unmodifiableMap((Map<String, SourceValue>) content);
    }

    @SuppressWarnings("unchecked")
    public List<SourceValue> list() {
        if (!isList()) {
            throw error("must be a list");
        }
        return Collections.unmodifiableList((List<SourceValue>) content);
    }

    /** The value of a key; empty if it is missing or null. */
    public Optional<SourceValue> find(String key) {
        return Optional.ofNullable(map().get(key)).filter(value -> !value.isNull());
    }

    public SourceValue require(String key) {
        return find(key).orElseThrow(() -> map().getOrDefault(key, this).errorAt(below(path, key), "is required"));
    }

    /** The map under a key; an empty one if there is none. */
    public SourceValue section(String key) {
        return find(key).orElseGet(() -> new SourceValue(Map.of(), place, below(path, key)));
    }

    /** Another value at this place: a string, a boolean, or a map or list of {@code SourceValue}. */
    public SourceValue replacedBy(Object other) {
        boolean scalar = other instanceof String || other instanceof Boolean;
        boolean joinsLines = content instanceof Written written && written.joinsLines();
        return new SourceValue(scalar ? new Written(other, other.toString(), joinsLines) : other, place, path);
    }

    public SourceValue with(String key, SourceValue value) {
        Map<String, SourceValue> map = new LinkedHashMap<>(map());
        map.put(key, value);
        return replacedBy(map);
    }

    public SourceValue with(String key, String text) {
        return with(key, replacedBy(text));
    }

    /** This map with only the accepted keys. */
    public SourceValue filter(Predicate<String> keys) {
        Map<String, SourceValue> map = new LinkedHashMap<>(map());
        map.keySet().removeIf(keys.negate());
        return replacedBy(map);
    }

    /**
     * This value on top of a default: maps merge, all else replaces, and null removes a key. A null that removes nothing
     * stays, so that a forgotten value is reported.
     */
    public SourceValue over(SourceValue defaults) {
        if (!isMap() || !defaults.isMap()) {
            return this;
        }
        Map<String, SourceValue> merged = new LinkedHashMap<>(defaults.map());
        map().forEach((key, value) -> merged.merge(key, value, (old, own) -> own.isNull() ? null : own.over(old)));
        return replacedBy(merged);
    }

    /** Refuses a key that is not among these. */
    public void checkKeys(Collection<String> known, String owner) {
        map().forEach((key, value) -> {
            if (!known.contains(key)) {
                throw value.error("is not a key of " + owner + suggestion(key, known));
            }
        });
    }

    /** The end of a message that names the nearest of the known names; empty if none is near. */
    public static String suggestion(String name, Collection<String> known) {
        return NearestName.of(name, known)
                .map(nearest -> "; did you mean " + nearest + "?")
                .orElse("");
    }

    public JobFileException error(String message) {
        return errorAt(path, message);
    }

    private JobFileException errorAt(String field, String message) {
        return new JobFileException(List.of(new Fault(place, "", field, message)));
    }

    /** The value as {@link FieldValues} takes it. Adds the place of each part by its dotted path. */
    Object unwrap(String at, Map<String, Place> places) {
        places.put(at, place);
        if (isMap()) {
            Map<String, Object> map = new LinkedHashMap<>();
            map().forEach((key, each) -> map.put(key, each.unwrap(below(at, key), places)));
            return map;
        }
        if (isList()) {
            List<Object> list = new ArrayList<>();
            list().forEach(each -> list.add(each.unwrap(at + "[" + list.size() + "]", places)));
            return list;
        }
        return content;
    }
}
