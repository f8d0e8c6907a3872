package io.dkron.core.history;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A field in which two definitions differ.
 *
 * @param field as in the API; of an object each value for itself, such as {@code executor_config.command}
 * @param before as {@link Json} reads it; {@link Json#NULL} if there was none
 * @param after likewise
 */
public record Difference(String field, Object before, Object after) {
    public Difference {
        Objects.requireNonNull(field, "field");
        Objects.requireNonNull(before, "before");
        Objects.requireNonNull(after, "after");
    }

    /** The fields that a client can set, as the API shows them. */
    public static Map<String, Object> definition(Job job) {
        Map<String, Object> shown = Json.readObject(JobJson.write(job, List.of(), Profile.V4));
        shown.keySet().retainAll(Set.copyOf(JobJson.definedFields()));
        return shown;
    }

    /** What differs between two definitions, in the order of the fields. */
    public static List<Difference> between(Map<String, Object> before, Map<String, Object> after) {
        Map<String, Object> old = flat(before);
        Map<String, Object> now = flat(after);
        Set<String> fields = new LinkedHashSet<>(now.keySet());
        fields.addAll(old.keySet());
        List<Difference> differences = new ArrayList<>();
        for (String field : fields) {
            Object was = old.getOrDefault(field, Json.NULL);
            Object is = now.getOrDefault(field, Json.NULL);
            if (!was.equals(is)) {
                differences.add(new Difference(field, was, is));
            }
        }
        return differences;
    }

    private static Map<String, Object> flat(Map<String, Object> fields) {
        Map<String, Object> flat = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (value instanceof Map) {
                flat(Json.object(value)).forEach((inner, each) -> flat.put(name + "." + inner, each));
            } else {
                flat.put(name, value);
            }
        });
        return flat;
    }

    @Override
    public String toString() {
        return "Difference[" + field + "]";
    }
}
