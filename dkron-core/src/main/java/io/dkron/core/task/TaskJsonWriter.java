package io.dkron.core.task;

import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds an object without the fields that are empty, 0 or false. */
final class TaskJsonWriter {
    final Map<String, Object> fields = new LinkedHashMap<>();

    TaskJsonWriter put(String name, Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> put(name, present));
        } else if (value instanceof Instant time) {
            fields.put(name, Nanos.of(time)); // parsing a time's text would take longer than all other fields
        } else if (!isDefault(value)) {
            fields.put(name, value);
        }
        return this;
    }

    /** No lookup in a set, which would hash whole lists and maps. */
    private static boolean isDefault(Object value) {
        if (value instanceof String text) {
            return text.isEmpty();
        } else if (value instanceof Number number) {
            return number.longValue() == 0;
        } else if (value instanceof Boolean flag) {
            return !flag;
        }
        return (value instanceof Map<?, ?> map && map.isEmpty()) || (value instanceof List<?> list && list.isEmpty());
    }
}
