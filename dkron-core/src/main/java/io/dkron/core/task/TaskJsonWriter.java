package io.dkron.core.task;

import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds an object without the fields that are empty, 0 or false. */
final class TaskJsonWriter {
    private static final Set<Object> DEFAULTS = Set.of("", 0L, 0, false, Map.of(), List.of());

    final Map<String, Object> fields = new LinkedHashMap<>();

    TaskJsonWriter put(String name, Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> put(name, present));
        } else if (value instanceof Instant time) {
            fields.put(name, Nanos.of(time)); // parsing a time's text would take longer than all other fields
        } else if (!DEFAULTS.contains(value)) {
            fields.put(name, value);
        }
        return this;
    }
}
