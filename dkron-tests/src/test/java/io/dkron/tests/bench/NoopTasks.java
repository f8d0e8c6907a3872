package io.dkron.tests.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Node;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The tasks of one job that does nothing. Each has a random key and a small payload. One thread uses it. */
final class NoopTasks {
    private static final int BATCH = 1_000;
    private static final int CONNECTIONS = 4;
    private static final Duration MAX_SILENCE = Duration.ofMinutes(2);
    private static final int ABOVE_ANY_RATE = 25_000; // executions a second

    private final String job;
    private int added;

    /** @param fields of the job, beside its name and schedule */
    NoopTasks(Node server, String job, ObjectNode fields) {
        this.job = job;
        server.api().save(fields.deepCopy().put("name", job).put("schedule", "@manually"));
    }

    /** A job of the executor {@code noop}. */
    static ObjectNode job(int parallel) {
        ObjectNode job = Api.JSON.createObjectNode().put("executor", "noop");
        job.putObject("tasks").put("parallel", parallel).put("limit", 2_000_000);
        return job;
    }

    private String path() {
        return "/v1/jobs/" + job + "/tasks";
    }

    /** As scattered as the UUIDs that applications use, which costs a store more than keys in order. */
    private static String key(int number) {
        return UUID.nameUUIDFromBytes(Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String task(int number, Instant due, String partition) {
        return "{\"key\":\"" + key(number) + "\",\"at\":\"" + due + "\",\"partition\":\"" + partition
                + "\",\"payload\":{\"order\":" + number + ",\"customer\":\"customer-" + number + "@example.com\"}}";
    }

    /** Adds them in batches, and returns how many a second. */
    double add(Node server, int count, IntFunction<Instant> due) {
        return add(server, count, due, number -> "");
    }

    double add(Node server, int count, IntFunction<Instant> due, IntFunction<String> partition) {
        int first = added;
        Load.Request request = (wire, batch) -> {
            String body = IntStream.range(batch * BATCH, Math.min(count, (batch + 1) * BATCH))
                    .mapToObj(n -> task(first + n, due.apply(n), partition.apply(n)))
                    .collect(Collectors.joining(",", "[", "]"));
            return wire.send("POST", path(), body).status() == 200;
        };
        return count
                * 1e9
                / load(server, CONNECTIONS, (count + BATCH - 1) / BATCH, count, request)
                        .nanos();
    }

    /** Adds each with a request of its own, and returns how many a second. */
    double put(Node server, int connections, int count, Instant due) {
        int first = added;
        Load.Request request = (wire, n) -> wire.send("PUT", path() + "/" + key(first + n), task(first + n, due, ""))
                        .status()
                == 201;
        return load(server, connections, count, count, request).perSecond();
    }

    private Load.Result load(Node server, int connections, int requests, int tasks, Load.Request request) {
        try {
            Load.Result result = Load.run(URI.create(server.url()), connections, requests, request);
            if (result.failed() > 0) {
                throw new IllegalStateException("tasks were refused: " + result + "; see " + server.console());
            }
            added += tasks;
            return result;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Empty while the server cannot tell. */
    Optional<Long> count(Node server, String state) {
        return Optional.of(server.api().get(path() + "?limit=1"))
                .filter(answer -> answer.status() == 200)
                .map(answer -> answer.json().path("counts").path(state).asLong());
    }

    long succeeded(Node server) {
        return await().atMost(MAX_SILENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> count(server, "success"), Optional::isPresent)
                .orElseThrow();
    }

    void awaitSucceeded(Node server, long expected) {
        long seen = succeeded(server);
        Instant last = Instant.now();
        while (seen < expected) {
            // Asking takes processor time too, so it asks often only near the end.
            Clock.sleepUntil(Instant.now().plusMillis(Math.max(20, (expected - seen) * 1_000 / ABOVE_ANY_RATE)));
            long now = succeeded(server);
            if (now > seen) {
                seen = now;
                last = Instant.now();
            } else if (Instant.now().isAfter(last.plus(MAX_SILENCE))) {
                throw new IllegalStateException((expected - seen) + " tasks did not succeed; see " + server.console());
            }
        }
    }

    /** Milliseconds from the due time to the start, of the stored executions that were due from this instant on. */
    Samples lateness(Node server, Instant since) {
        List<Double> late = new ArrayList<>();
        for (JsonNode run : server.api().executions(job)) {
            Instant due = Instant.parse(run.path("at").asText());
            if (!due.isBefore(since)) {
                late.add(Duration.between(
                                        due,
                                        Instant.parse(run.path("started_at").asText()))
                                .toNanos()
                        / 1e6);
            }
        }
        return new Samples(late);
    }

    /** With all its tasks, which the server removes in the background. */
    void delete(Node server) {
        server.api().post("/v1/jobs/" + job + "/task-changes", "{\"change\":\"cancel-scheduled\"}");
        await("the deletion of " + job) // refused until none is scheduled
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofHours(1))
                .until(() -> Set.of(200, 404)
                        .contains(server.api().delete("/v1/jobs/" + job).status()));
    }

    /** Lets the tasks wait, or run again. */
    void toggle(Node server) {
        Api.Answer answer = server.api().post("/v1/jobs/" + job + "/toggle");
        if (answer.status() != 200) {
            throw new IllegalStateException("cannot toggle " + job + ": " + answer);
        }
    }
}
