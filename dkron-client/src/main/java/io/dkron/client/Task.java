package io.dkron.client;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** One future run of a job with a key and a payload, as it was read. Immutable. States are text: more may follow. */
public final class Task {
    private final JsonMap fields;

    private Task(JsonMap fields) {
        this.fields = fields;
    }

    /** @param fields by their names in the API */
    public static Task of(JsonMap fields) {
        return new Task(Objects.requireNonNull(fields, "fields"));
    }

    public String key() {
        return fields.string("key").orElse("");
    }

    /** {@code scheduled}, {@code running}, {@code success}, {@code failed} or {@code cancelled}. */
    public String state() {
        return fields.string("state").orElse("");
    }

    /** When its next or running attempt is due; empty once it has ended. */
    public Optional<Instant> dueAt() {
        return fields.instant("due_at");
    }

    /** How many attempts have started. */
    public int attempts() {
        return (int) fields.integer("attempts").orElse(0);
    }

    /** Up to 1 KiB of the last attempt's output, if it failed. */
    public Optional<String> error() {
        return fields.string("error");
    }

    /** The values that the last attempt set as its result. */
    public JsonMap result() {
        return fields.object("result");
    }

    /** Whether the call that returned this task made its key known. False for a task that was only read. */
    public boolean wasCreated() {
        return fields.isTrue("created");
    }

    /** All fields, by their names in the API. */
    public JsonMap fields() {
        return fields;
    }

    @Override
    public String toString() {
        return "task " + key() + ": " + state();
    }
}
