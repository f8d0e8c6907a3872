package io.dkron.core.task;

import io.dkron.core.json.Json;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads what a {@link TaskJsonWriter} has built. It ignores unknown fields, and throws on damage. */
record TaskJsonReader(Map<String, Object> fields) {
    String text(String name) {
        return (String) fields.getOrDefault(name, "");
    }

    long number(String name) {
        return Long.parseLong(fields.getOrDefault(name, "0").toString());
    }

    int integer(String name) {
        return Math.toIntExact(number(name));
    }

    boolean flag(String name) {
        return (Boolean) fields.getOrDefault(name, false);
    }

    Optional<Instant> time(String name) {
        return fields.containsKey(name) ? Optional.of(Nanos.instant(number(name))) : Optional.empty();
    }

    Optional<TaskJsonReader> object(String name) {
        return Optional.ofNullable(fields.get(name)).map(Json::object).map(TaskJsonReader::new);
    }

    List<?> list(String name) {
        return (List<?>) fields.getOrDefault(name, List.of());
    }

    SortedMap<String, String> texts(String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        object(name).ifPresent(in -> in.fields.keySet().forEach(key -> texts.put(key, in.text(key))));
        return texts;
    }
}
