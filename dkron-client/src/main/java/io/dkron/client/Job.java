package io.dkron.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable job. One that was read keeps all its fields when it is changed and saved, also those that this version does
 * not know.
 */
public final class Job {
    private final JsonMap fields;
    private final Optional<String> etag;
    private final Optional<String> uid;

    Job(JsonMap fields) {
        this(fields, Optional.empty(), Optional.empty());
    }

    Job(JsonMap fields, Optional<String> etag, Optional<String> uid) {
        this.fields = fields;
        this.etag = etag;
        this.uid = uid;
    }

    /** A new job with nothing but a name. */
    public static Job named(String name) {
        return new Job(JsonMap.of(Map.of("name", name)));
    }

    /** A copy with a field of the API set to a value of {@link JsonMap#of}; {@code null} restores the default. */
    public Job with(String field, Object value) {
        return new Job(fields.with(field, value), etag, uid);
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

    /** The job follows its parents only if this inherited parameter has one of these values. */
    public Job withWhen(String parameter, String... values) {
        return with("when", fields.object("when").with(parameter, List.of(values)));
    }

    /** Whether a failure is tolerated: the followers go on, and the chain run can succeed. */
    public Job withAllowFailure(boolean allowed) {
        return with("allow_failure", allowed);
    }

    /** The job must have ended this long after its chain run, or the resume, began. */
    public Job withChainTimeout(Duration timeout) {
        return with("chain_timeout", timeout);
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

    /** Tells it from a job that has its name and revision later. */
    Optional<String> uid() {
        return uid;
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
