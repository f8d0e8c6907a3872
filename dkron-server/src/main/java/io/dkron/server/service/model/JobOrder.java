package io.dkron.server.service.model;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobJson;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** How lists of jobs can be sorted: by every scalar field, under its name in JSON. Absent times come first. */
public final class JobOrder {
    private static final Map<String, Comparator<Job>> BY_FIELD = byField();

    private JobOrder() {}

    /** The fields that lists can be sorted by. */
    public static Set<String> fields() {
        return BY_FIELD.keySet();
    }

    /** Ascending or descending order by this field; empty if there is no such field. */
    public static Optional<Comparator<Job>> of(String field, boolean descending) {
        return Optional.ofNullable(BY_FIELD.get(field)).map(c -> descending ? c.reversed() : c);
    }

    private static Map<String, Comparator<Job>> byField() {
        Map<String, Comparator<Job>> orders = new TreeMap<>();
        JobJson.properties().forEach(field -> field.order().ifPresent(order -> orders.put(field.jsonName(), order)));
        return Collections.unmodifiableMap(orders);
    }
}
