package io.dkron.cli.file;

import io.dkron.core.queue.Pool;
import java.util.LinkedHashMap;
import java.util.Map;

/** A pool among the jobs of a file: an object with {@code kind: pool}. */
public record PoolSource(Pool pool, Place place) {
    private static final String KIND = "kind";

    static boolean isPool(Map<String, Object> fields) {
        return fields.get(KIND) instanceof String kind && kind.equalsIgnoreCase("pool");
    }

    /** @throws JobFileException with all its errors */
    static PoolSource of(JobSource object) {
        Map<String, Object> fields = new LinkedHashMap<>(object.fields());
        fields.remove(KIND);
        return Pool.parse(object.name(), fields).match(pool -> new PoolSource(pool, object.place()), problems -> {
            throw new JobFileException(problems.stream()
                    .map(problem -> new Fault(
                            object.fault(problem).place(),
                            "",
                            ("pool " + object.name()).strip() + ": " + problem.field(),
                            problem.message()))
                    .toList());
        });
    }

    public Fault fault(String message) {
        return new Fault(place, "", "pool " + pool.name(), message);
    }
}
