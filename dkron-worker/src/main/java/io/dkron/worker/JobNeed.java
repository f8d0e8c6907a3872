package io.dkron.worker;

import io.dkron.client.JsonMap;
import java.util.List;
import java.util.Map;

/** A parent with conditions, for {@link JobDeclaration#withNeeds}; see {@link DkronNeed} for the meanings. Immutable. */
public final class JobNeed {
    private final String job;

    /** Only those that are set. */
    private final JsonMap keys;

    private JobNeed(String job, JsonMap keys) {
        this.job = job;
        this.keys = keys;
    }

    /** @param job the name of one of this application's jobs, which must succeed */
    public static JobNeed of(String job) {
        return new JobNeed(job, JsonMap.of(Map.of()));
    }

    /** @param condition {@code success}, {@code failure} or {@code always} */
    public JobNeed on(String condition) {
        return new JobNeed(job, keys.with("on", condition));
    }

    /** The parent's result must have one of these values for the key. */
    public JobNeed when(String key, String... values) {
        return with("when", keys.object("when").with(key, List.of(values)));
    }

    /** The parent's result must have the key, with none of these values. */
    public JobNeed whenNot(String key, String... values) {
        return with("when", keys.object("when").with(key, Map.of("not", List.of(values))));
    }

    JobNeed with(String key, Object value) {
        return new JobNeed(job, keys.with(key, value));
    }

    JobNeed withPrefix(String prefix) {
        return new JobNeed(prefix + job, keys);
    }

    public JobNeed optional() {
        return new JobNeed(job, keys.with("optional", true));
    }

    public String job() {
        return job;
    }

    /** Those of {@code on}, {@code when} and {@code optional} that are set. */
    public JsonMap fields() {
        return keys;
    }

    JsonMap toJson(String app) {
        return keys.with("job", app + "-" + job);
    }

    @Override
    public String toString() {
        return job;
    }
}
