package io.dkron.tests.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.LastWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A client of the REST API as a test wants it: every answer whole, none an exception. An answer that differs from the OpenAPI
 * document fails the test. Thread-safe.
 */
public final class Api {
    public static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration MUCH_TIME = Duration.ofSeconds(60);
    /** Off in benchmarks, which must not pay for it. */
    private static final boolean VALIDATES = Boolean.getBoolean("dkron.tests.openapi");

    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();

    private final String base;
    private final Duration timeout;
    private final AtomicInteger repeated = new AtomicInteger();

    public Api(String base) {
        this(base, MUCH_TIME);
    }

    /** A client that gives an answer so much time. */
    public Api(String base, Duration timeout) {
        this.base = base;
        this.timeout = timeout;
    }

    /** An answer. */
    public record Answer(int status, java.net.http.HttpHeaders headers, byte[] bytes) {
        public String text() {
            return new String(bytes, java.nio.charset.StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            try {
                return JSON.readTree(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException("not JSON: " + text(), e);
            }
        }

        public Optional<String> header(String name) {
            return headers.firstValue(name);
        }

        /** The fields that a problem names, in order. */
        public java.util.List<String> wrongFields() {
            java.util.List<String> fields = new java.util.ArrayList<>();
            json().path("errors")
                    .forEach(e -> fields.add(
                            e.path("field").asText(e.path("parameter").asText())));
            return fields;
        }

        private boolean tooLate() {
            return status == 503 && text().contains("urn:dkron:problem:too-late");
        }

        private boolean betweenLeaders() {
            return status == 503
                    && (text().contains("urn:dkron:problem:store-unavailable")
                            || text().contains("urn:dkron:problem:no-leader"));
        }

        @Override
        public String toString() {
            return status + " " + text();
        }
    }

    public Answer get(String path) {
        return send("GET", path, new byte[0]);
    }

    public Answer post(String path, String body, String... headers) {
        return send("POST", path, body.getBytes(java.nio.charset.StandardCharsets.UTF_8), headers);
    }

    public Answer post(String path) {
        return send("POST", path, new byte[0]);
    }

    public Answer delete(String path) {
        return send("DELETE", path, new byte[0]);
    }

    /**
     * Sends a request; headers as name, value, name, value. A client with time does what the answer {@code too-late} asks
     * for, and {@linkplain RepeatedRefusals reports} it.
     */
    public Answer send(String method, String path, byte[] body, String... headers) {
        Answer answer = once(method, path, body, headers);
        long giveUp = System.nanoTime() + timeout.toNanos();
        while (timeout.compareTo(MUCH_TIME) >= 0 && answer.tooLate() && System.nanoTime() < giveUp) {
            repeats(method, path, answer);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            answer = once(method, path, body, headers);
        }
        return answer;
    }

    /** How many answers 503 this client has hidden by repeating the request. */
    public int repeated() {
        return repeated.get();
    }

    private void repeats(String method, String path, Answer refusal) {
        repeated.incrementAndGet();
        RepeatedRefusals.add(method + " " + base + path + ": " + refusal);
    }

    private Answer once(String method, String path, byte[] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(timeout)
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<byte[]> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            Answer answer = new Answer(response.statusCode(), response.headers(), response.body());
            if (answer.status() >= 500) {
                Instant at = Instant.now();
                LastWords.of("the last refusal", () -> at + " " + method + " " + base + path + ": " + answer);
            }
            if (VALIDATES && !asksForV1(response.request())) {
                validate(method, path, answer);
            }
            return answer;
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The document describes the current dialect; {@code OracleIT} compares the old one with recorded answers. */
    private static boolean asksForV1(HttpRequest request) {
        return request.headers().firstValue("Dkron-Api-Compat").orElse("").equalsIgnoreCase("v1");
    }

    private static void validate(String method, String path, Answer answer) {
        List<String> differences = OpenApiValidator.ofThisBuild()
                .differences(
                        method,
                        path,
                        answer.status(),
                        answer.header("Content-Type").orElse(""),
                        answer.bytes());
        if (!differences.isEmpty()) {
            throw new AssertionError("the OpenAPI document does not describe the " + answer.status() + " of " + method
                    + " " + path + ": " + differences);
        }
    }

    /**
     * Posts a change that is to be done once. A client with time repeats one that the store did not confirm, with the key of
     * that answer, and {@linkplain RepeatedRefusals reports} it.
     */
    public Answer change(String path, String body, String... headers) {
        Answer answer = post(path, body, headers);
        String[] keyed = headers;
        long giveUp = System.nanoTime() + timeout.toNanos();
        while (timeout.compareTo(MUCH_TIME) >= 0 && answer.betweenLeaders() && System.nanoTime() < giveUp) {
            repeats("POST", path, answer);
            keyed = answer.header("Idempotency-Key")
                    .map(key -> Stream.concat(Stream.of(headers), Stream.of("Idempotency-Key", key))
                            .toArray(String[]::new))
                    .orElse(keyed);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            answer = post(path, body, keyed);
        }
        return answer;
    }

    /** Saves a job that must be accepted, and answers it as stored. */
    public JsonNode save(ObjectNode job) {
        Answer answer = change("/v1/jobs", job.toString());
        if (answer.status() != 201) {
            throw new AssertionError("POST " + job + ": " + answer);
        }
        return answer.json();
    }

    public JsonNode job(String name) {
        return get("/v1/jobs/" + name).json();
    }

    /** All stored executions of a job, newest first. */
    public JsonNode executions(String job) {
        return get("/v1/jobs/" + job + "/executions").json();
    }

    /** A shell job whose command is run by a shell. */
    public static ObjectNode shell(String name, String schedule, String command) {
        ObjectNode job = JSON.createObjectNode();
        job.put("name", name).put("schedule", schedule).put("executor", "shell");
        job.putObject("executor_config").put("shell", "true").put("command", command);
        return job;
    }

    /** A job of {@code echo hi} that nothing starts soon: base job B of the conformance cases. */
    public static ObjectNode base(String name) {
        ObjectNode job = JSON.createObjectNode();
        job.put("name", name).put("schedule", "@every 1h").put("executor", "shell");
        job.putObject("executor_config").put("command", "echo hi");
        return job;
    }

    /** Parses a job written as JSON. */
    public static ObjectNode parse(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
