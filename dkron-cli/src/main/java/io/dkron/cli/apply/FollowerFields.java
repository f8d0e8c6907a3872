package io.dkron.cli.apply;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields that are valid only in a job with parents, and {@code inherit} of a parameter. Stateless. */
final class FollowerFields {
    /** Without {@code when}, whose stored form differs from the written one. */
    private static final List<String> AS_WRITTEN =
            List.of("join_period", "round_starts_with", "for_each", "workspace", "on_failure");

    private FollowerFields() {}

    static boolean areIn(Map<String, Object> job) {
        return AS_WRITTEN.stream().anyMatch(job::containsKey) || job.containsKey("when") || inherits(job);
    }

    static boolean inherits(Map<String, Object> job) {
        Map<String, Object> params = Fields.object(job, "params");
        return params.keySet().stream().anyMatch(name -> Fields.flag(Fields.object(params, name), "inherit"));
    }

    static void remove(Map<String, Object> job) {
        AS_WRITTEN.forEach(job::remove);
        job.remove("when");
        if (inherits(job)) {
            Map<String, Object> written = Fields.object(job, "params");
            Map<String, Object> params = new LinkedHashMap<>();
            for (String name : written.keySet()) {
                Map<String, Object> keys = new LinkedHashMap<>(Fields.object(written, name));
                keys.remove("inherit");
                params.put(name, keys);
            }
            job.put("params", params);
            job.put("schedule", "@manually"); // any other would require defaults
        }
    }

    /** Undoes {@link #remove}, with the values as they were written. */
    static Definition restore(Definition checked, Map<String, Object> job) {
        Map<String, Object> when = JobParents.condition(job);
        Definition definition = when.isEmpty() ? checked : checked.with("when", when);
        List<String> removed = new ArrayList<>(AS_WRITTEN);
        if (inherits(job)) {
            removed.addAll(List.of("params", "schedule"));
        }
        for (String field : removed) {
            if (job.getOrDefault(field, Json.NULL) != Json.NULL) {
                definition = definition.with(field, job.get(field));
            }
        }
        return definition;
    }
}
