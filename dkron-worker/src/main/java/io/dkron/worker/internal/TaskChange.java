package io.dkron.worker.internal;

import io.dkron.client.TaskRequest;
import io.dkron.core.time.GoDuration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * The scheduling or cancellation of a task.
 *
 * @param name of the job, after the application's
 * @param request empty for a cancellation
 * @param id the idempotency key of each attempt to send it
 */
public record TaskChange(String name, String key, Optional<TaskRequest> request, String id) {
    public static TaskChange schedule(String name, TaskRequest request) {
        return new TaskChange(
                name, request.key(), Optional.of(request), UUID.randomUUID().toString());
    }

    public static TaskChange cancel(String name, String key) {
        return new TaskChange(name, key, Optional.empty(), UUID.randomUUID().toString());
    }

    /** Empty text for none. */
    public String partition() {
        return request.flatMap(task -> task.fields().string("partition")).orElse("");
    }

    /** With its delay turned into a time, so that it does not move while the change waits to be sent. */
    public TaskChange timedFrom(Instant now) {
        Optional<TaskRequest> timed = request.map(task -> task.fields()
                .string("in")
                .flatMap(GoDuration::parse)
                .map(delay -> task.withTime(now.plus(delay)))
                .orElse(task));
        return new TaskChange(name, key, timed, id);
    }

    /** Whether it changes nothing if its key is known, unlike a cancellation or a replacement. */
    public boolean onlyAdds() {
        return request.filter(task -> !task.isReplace()).isPresent();
    }

    /** Whether its place in a partition depends on when it reaches the server. */
    public boolean isOrderedByArrival() {
        return !partition().isEmpty() && !request.orElseThrow().fields().asMap().containsKey("at");
    }

    /** With that time in place of its arrival, so that no task with a later time overtakes it while it waits to be sent. */
    public TaskChange orderedAt(Instant time) {
        return isOrderedByArrival() ? new TaskChange(name, key, request.map(task -> task.with("at", time)), id) : this;
    }

    /** For logs, so without the payload. */
    @Override
    public String toString() {
        return "change=" + (request.isPresent() ? "schedule" : "cancel") + " name=" + name + " key=" + key;
    }
}
