package io.dkron.core.task;

import io.dkron.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the runs of a task get.
 *
 * @param json the payload; empty for none
 */
public record TaskPayload(SortedMap<String, String> params, String json) {
    public static final TaskPayload NONE = new TaskPayload(new TreeMap<>(), "");

    public TaskPayload {
        params = Collections.unmodifiableSortedMap(new TreeMap<>(params));
    }

    /** What counts towards the store's limit; 0 only for {@link #NONE}. */
    public int bytes() {
        return json.getBytes(StandardCharsets.UTF_8).length + (params.isEmpty() ? 0 : Json.write(params).length);
    }

    @Override
    public String toString() {
        return "TaskPayload[" + json.length() + " characters]";
    }
}
