package io.dkron.cli.apply;

import io.dkron.cli.client.Fields;
import io.dkron.cli.file.JobParents;
import io.dkron.core.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields that are valid only in a job with parents: {@code join_period}, {@code when}, and {@code inherit} of a parameter. Stateless. */
final class FollowerFields {
    private FollowerFields() {}

    static boolean areIn(Map<String, Object> job) {
        return job.containsKey("join_period") || job.containsKey("when") || inherits(job);
    }

    static boolean inherits(Map<String, Object> job) {
        Map<String, Object> params = Fields.object(job, "params");
        return params.keySet().stream().anyMatch(name -> Fields.flag(Fields.object(params, name), "inherit"));
    }

    static void remove(Map<String, Object> job) {
        job.remove("join_period");
        job.remove("round_starts_with");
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
        for (String field : inherits(job)
                ? List.of("join_period", "round_starts_with", "params", "schedule")
                : List.of("join_period", "round_starts_with")) {
            if (job.getOrDefault(field, Json.NULL) != Json.NULL) {
                definition = definition.with(field, job.get(field));
            }
        }
        return definition;
    }
}
