package io.dkron.client;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable job. One that was read keeps all its fields when it is changed and saved, also those that this version does
 * not know.
 */
public final class Job {
    private final JsonMap fields;
    private final Optional<String> etag;

    Job(JsonMap fields, Optional<String> etag) {
        this.fields = fields;
        this.etag = etag;
    }

    /** A new job with nothing but a name. */
    public static Job named(String name) {
        return new Job(JsonMap.of(Map.of("name", name)), Optional.empty());
    }

    /** A copy with a field of the API set to a value of {@link JsonMap#of}; {@code null} restores the default. */
    public Job with(String field, Object value) {
        return new Job(fields.with(field, value), etag);
    }

    public Job withSchedule(String schedule) {
        return with("schedule", schedule);
    }

    public Job withExecutor(String executor, Map<String, String> config) {
        return with("executor", executor).with("executor_config", config);
    }

    public Job withDisabled(boolean disabled) {
        return with("disabled", disabled);
    }

    public String name() {
        return fields.string("name").orElse("");
    }

    public String schedule() {
        return fields.string("schedule").orElse("");
    }

    public String executor() {
        return fields.string("executor").orElse("");
    }

    public boolean isDisabled() {
        return fields.isTrue("disabled");
    }

    /** Such as {@code running}, {@code success} or {@code failed}; empty text if the job never ran. */
    public String status() {
        return fields.string("status").orElse("");
    }

    /** The next scheduled run. */
    public Optional<Instant> next() {
        return fields.instant("next");
    }

    /** The revision that was read, which {@link DkronClient#save} sends as {@code If-Match}. Jobs of a list have none. */
    public Optional<String> etag() {
        return etag;
    }

    /** All fields, by their names in the API. */
    public JsonMap fields() {
        return fields;
    }

    /** Only the name: the configuration may contain credentials. */
    @Override
    public String toString() {
        return "job " + name();
    }
}
