package io.dkron.cli.file;

import io.dkron.core.job.Need;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads {@code parent_job} and {@code needs} from a job in JSON, which the server may not have checked yet. */
public final class JobParents {
    private JobParents() {}

    /** The names of all parents, with the path of the field that names each. */
    public static Map<String, String> of(Map<String, Object> job) {
        Map<String, String> parents = new LinkedHashMap<>();
        parents.put(text(job, "parent_job"), "parent_job");
        List<Map<String, Object>> needs = needs(job);
        for (int i = 0; i < needs.size(); i++) {
            parents.putIfAbsent(text(needs.get(i), "job"), "needs[" + i + "].job");
        }
        parents.remove("");
        return parents;
    }

    public static List<String> names(Map<String, Object> job) {
        return List.copyOf(of(job).keySet());
    }

    /** The entries of {@code needs} as the server stores them. */
    public static List<Map<String, Object>> needs(Map<String, Object> job) {
        List<Map<String, Object>> needs = new ArrayList<>();
        for (Object element : job.get("needs") instanceof List<?> list ? list : List.of()) {
            Map<String, Object> written = element instanceof Map ? Json.object(element) : Map.of();
            Map<String, Object> need = new LinkedHashMap<>(Map.of("job", text(written, "job")));
            Need.Condition.parse(text(written, "on"))
                    .filter(on -> on != Need.Outcome.SUCCESS)
                    .ifPresent(on -> need.put("on", on.text()));
            Map<String, Object> when = condition(written);
            if (!when.isEmpty()) {
                need.put("when", when);
            }
            if (Boolean.TRUE.equals(written.get("optional"))) {
                need.put("optional", true);
            }
            needs.add(need);
        }
        return needs;
    }

    /** The {@code when} of a job or of an entry of {@code needs} as the server stores it: sorted, and always with lists. */
    public static Map<String, Object> condition(Map<String, Object> owner) {
        Map<String, Object> when =
                new TreeMap<>(owner.get("when") instanceof Map ? Json.object(owner.get("when")) : Map.of());
        when.replaceAll((key, values) -> withLists(values));
        return when;
    }

    private static Object withLists(Object values) {
        if (values instanceof Map) {
            Map<String, Object> negation = new TreeMap<>(Json.object(values));
            negation.replaceAll((_, listed) -> withLists(listed));
            return negation;
        }
        return values instanceof List ? values : List.of(values);
    }

    /** Each parent's name, and its condition unless that is the default: {@code rates (failure)}. */
    public static String describe(Map<String, Object> job) {
        List<String> parents = new ArrayList<>(List.of(text(job, "parent_job")));
        parents.remove("");
        needs(job)
                .forEach(need ->
                        parents.add(need.get("job") + (need.containsKey("on") ? " (" + need.get("on") + ")" : "")));
        return String.join(text(job, "join").equalsIgnoreCase("any") ? " or " : ", ", parents);
    }

    private static String text(Map<String, Object> object, String field) {
        return object.get(field) instanceof String text ? text.strip() : "";
    }
}
