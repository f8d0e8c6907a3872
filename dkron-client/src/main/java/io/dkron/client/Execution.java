package io.dkron.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** One attempt of a job on one node or worker, as it was read. Immutable. States and reasons are text: more may follow. */
public final class Execution {
    private final JsonMap fields;

    Execution(JsonMap fields) {
        this.fields = fields;
    }

    public String id() {
        return fields.string("id").orElse("");
    }

    public String job() {
        return fields.string("job_name").orElse("");
    }

    public String node() {
        return fields.string("node_name").orElse("");
    }

    /** The run group: all executions of one scheduled or manual run. */
    public long group() {
        OptionalLong number = fields.integer("group"); // events have it as text, for JavaScript
        return number.orElseGet(() -> Long.parseLong(fields.string("group").orElse("0")));
    }

    /** From 1. */
    public int attempt() {
        return (int) fields.integer("attempt").orElse(1);
    }

    /** Such as {@code running}, {@code success}, {@code failed}, {@code cancelled} or {@code lost}. */
    public String state() {
        return fields.string("state").orElse("");
    }

    public boolean isSuccess() {
        return fields.isTrue("success");
    }

    /** Why it did not succeed, such as {@code timeout}. */
    public Optional<String> reason() {
        return fields.string("reason");
    }

    public Optional<Instant> scheduledAt() {
        return fields.instant("scheduled_at");
    }

    public Optional<Instant> startedAt() {
        return fields.instant("started_at");
    }

    public Optional<Instant> finishedAt() {
        return fields.instant("finished_at");
    }

    /** The stored end of the output. */
    public String output() {
        return fields.string("output").orElse("");
    }

    /** All fields, by their names in the API. */
    public JsonMap fields() {
        return fields;
    }

    @Override
    public String toString() {
        return "execution " + id() + " of " + job() + ": " + state();
    }
}
