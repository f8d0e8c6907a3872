package io.dkron.agent.container;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import java.util.List;
import java.util.Map;

/** An object in an answer of the engine. Engines omit fields or send null for them, so those read as empty. */
record EngineJson(Map<String, Object> fields) {
    static EngineJson of(Object value) {
        return new EngineJson(value instanceof Map ? Json.object(value) : Map.of());
    }

    EngineJson object(String name) {
        return of(fields.get(name));
    }

    String text(String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    boolean flag(String name) {
        return Boolean.TRUE.equals(fields.get(name));
    }

    int integer(String name, int fallback) {
        return fields.get(name) instanceof JsonNumber number ? number.value().intValue() : fallback;
    }

    List<String> texts(String name) {
        return fields.get(name) instanceof List<?> list
                ? list.stream().map(Object::toString).toList()
                : List.of();
    }

    /** Without the fields, which can hold secrets. */
    @Override
    public String toString() {
        return fields.keySet().toString();
    }
}
