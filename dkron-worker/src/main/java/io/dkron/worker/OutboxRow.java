package io.dkron.worker;

import io.dkron.client.JsonMap;
import io.dkron.client.TaskRequest;
import io.dkron.worker.internal.TaskChange;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A row of the outbox. Instances of several versions share the table, so new data goes into the JSON of the column {@code
 * request}. That holds the payload as text, so that its numbers keep their precision.
 *
 * @param written by the clock of the instance that wrote it; empty if an older library did
 * @param change empty if the row is damaged
 * @param damage why it cannot be read, or empty text
 */
record OutboxRow(
        long id, String name, String key, Optional<Instant> written, Optional<TaskChange> change, String damage) {
    static String request(TaskChange change, Instant now) {
        JsonMap request = JsonMap.of(change.timedFrom(now)
                .request()
                .map(task -> Map.<String, Object>of(
                        "fields", task.fields(), "payload", task.payloadJson(), "replace", task.isReplace()))
                .orElse(Map.of("cancel", true)));
        return request.with("id", change.id()).with("written", now).toString();
    }

    static OutboxRow parse(long id, String name, String key, String request) {
        try {
            JsonMap json = JsonMap.parse(request);
            return new OutboxRow(id, name, key, json.instant("written"), Optional.of(change(name, key, json)), "");
        } catch (IllegalArgumentException | DateTimeException e) {
            return new OutboxRow(id, name, key, Optional.empty(), Optional.empty(), e.toString());
        }
    }

    private static TaskChange change(String name, String key, JsonMap json) {
        check(json, "cancel", Boolean.class, "true or false");
        check(json, "replace", Boolean.class, "true or false");
        check(json, "fields", Map.class, "an object");
        Optional<String> id = json.string("id").filter(text -> !text.isEmpty());
        if (id.isEmpty() && (json.isTrue("cancel") || json.isTrue("replace"))) {
            throw new IllegalArgumentException("a cancellation or replacement needs an id, such as a UUID");
        }
        String requestId = id.orElseGet(() -> UUID.randomUUID().toString()); // its key makes an addition safe to repeat
        TaskRequest task = TaskRequest.of(key);
        if (json.isTrue("cancel")) {
            return new TaskChange(name, key, Optional.empty(), requestId);
        }
        task = task.withPayloadJson(json.string("payload")
                .orElseThrow(() ->
                        new IllegalArgumentException("payload must be a string that holds JSON, such as \"null\"")));
        for (Map.Entry<String, Object> field : json.object("fields").asMap().entrySet()) {
            task = task.with(field.getKey(), field.getValue());
        }
        return new TaskChange(name, key, Optional.of(json.isTrue("replace") ? task.withReplace() : task), requestId);
    }

    /** Any program can write a row, and a value of another type must not count as absent. */
    private static void check(JsonMap json, String field, Class<?> type, String expected) {
        if (json.asMap().containsKey(field) && !type.isInstance(json.asMap().get(field))) {
            throw new IllegalArgumentException(field + " must be " + expected);
        }
    }

    /** Identifies its task. */
    List<String> task() {
        return List.of(name, key);
    }

    /** The task and, if it has one, the partition in which it must not overtake earlier rows. */
    List<String> queues() {
        String partition = change.map(TaskChange::partition).orElse("");
        return partition.isEmpty() ? List.of(keyQueue()) : List.of(keyQueue(), name + "/partition/" + partition);
    }

    String keyQueue() {
        return name + "/key/" + key;
    }

    /** The time that its task was scheduled for; empty for now, and if the server is going to refuse it. */
    Optional<Instant> time() {
        try {
            return change.flatMap(TaskChange::request)
                    .flatMap(task -> task.fields().instant("at"));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    boolean onlyAdds() {
        return change.filter(TaskChange::onlyAdds).isPresent();
    }

    /** Whether it cancels or replaces its task. */
    boolean overrides() {
        return change.isPresent() && !onlyAdds();
    }

    boolean schedules() {
        return change.flatMap(TaskChange::request).isPresent();
    }

    int payloadLength() {
        return change.flatMap(TaskChange::request)
                .map(task -> task.payloadJson().length())
                .orElse(0);
    }

    @Override
    public String toString() {
        return "id=" + id + " name=" + name + " key=" + key;
    }
}
