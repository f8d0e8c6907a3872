package io.dkron.cli.client;

import io.dkron.core.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;

/**
 * A client of the REST API. Requests are repeated if there is no leader or store for a moment. Writes are repeated with
 * the same idempotency key, so they take effect only once. Safe for many threads.
 *
 * <p>It uses {@link HttpURLConnection}, since the JDK's newer client takes about a quarter of a second to load, and
 * each command is a new JVM.
 */
public final class ApiClient {
    /** Problem types that may be gone when the request is repeated. */
    private static final Set<String> PASSING = Set.of("no-leader", "store-unavailable", "busy", "too-late");

    private static final int CONNECT_MS = 5_000;
    private static final int READ_MS = 60_000;
    private static final int UPLOAD_READ_MS = 24 * 3_600_000; // a restore responds when it has ended
    private static final int TRIES = 10;
    /** A server without a leader takes ten seconds for each refusal of a change. */
    private static final Duration RETRY_FOR = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Endpoint endpoint;
    private final Pause pause;

    /** How to wait. */
    @FunctionalInterface
    public interface Pause {
        /** Returns after this time. */
        void sleep(Duration time);

        /** Sleeps. An interrupt ends the sleep early, and the thread stays interrupted. */
        static void really(Duration time) {
            try {
                Thread.sleep(time.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public ApiClient(Endpoint endpoint, Pause pause) {
        this.endpoint = endpoint;
        this.pause = pause;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public Pause pause() {
        return pause;
    }

    /**
     * Sends a request and returns the answer if it is a success. A repeated deletion also succeeds if the job no longer
     * exists.
     *
     * @throws ApiException for any other answer, and if there is none
     */
    public Answer ask(Call call) {
        return ask(call, Optional.empty());
    }

    /** Reads a successful answer while it arrives. */
    @FunctionalInterface
    public interface Reading {
        /** @throws IOException when the connection breaks */
        void read(InputStream body) throws IOException;
    }

    /**
     * Like {@link #ask}, for an answer that may not fit in memory. If the connection breaks, this throws, and the part
     * read so far is incomplete.
     */
    public void read(Call call, Reading reading) {
        ask(call, Optional.of(reading));
    }

    /** Like {@link #read}, for an array: passes on its objects one by one, and leaves out other elements. */
    public void each(Call call, Consumer<Map<String, Object>> each) {
        read(call, in -> {
            try {
                Json.readArray(in, (index, value) -> {
                    if (value instanceof Map) {
                        each.accept(Json.object(value));
                    }
                });
            } catch (UncheckedIOException e) {
                throw e.getCause(); // the connection broke
            }
        });
    }

    private Answer ask(Call call, Optional<Reading> reading) {
        Call keyed = call.writes()
                ? call.with("Idempotency-Key", UUID.randomUUID().toString()).with("Dkron-Key-Retention", "short")
                : call;
        long begun = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            Answer answer = send(keyed, reading);
            if (answer.ok()) {
                return answer;
            }
            ApiException refused = ApiException.refused(endpoint, call, answer);
            if (attempt > 1 && call.method().equals("DELETE") && refused.type().equals("job-not-found")) {
                return answer; // the first attempt deleted it, although its answer did not confirm that
            }
            boolean timeIsUp = attempt > 1 && System.nanoTime() - begun > RETRY_FOR.toNanos();
            if (!PASSING.contains(refused.type()) || attempt == TRIES || timeIsUp) {
                throw refused;
            }
            pause.sleep(PAUSE);
        }
    }

    /**
     * Sends a file of any size as the body, once, and waits long for the response.
     *
     * @throws ApiException for a response other than a success, and if there is none
     * @throws IOException if the file cannot be opened
     */
    public Answer upload(Call call, Path file) throws IOException {
        long size = Files.size(file);
        Answer answer;
        try {
            HttpURLConnection connection = open(call, UPLOAD_READ_MS);
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(size);
            try (OutputStream body = connection.getOutputStream()) {
                Files.copy(file, body);
            }
            answer = answer(connection);
        } catch (IOException e) {
            throw ApiException.unreachable(endpoint, e);
        }
        if (!answer.ok()) {
            throw ApiException.refused(endpoint, call, answer);
        }
        return answer;
    }

    /** Like {@link #ask}; empty if the job or execution does not exist. */
    public Optional<Answer> find(Call call) {
        try {
            return Optional.of(ask(call));
        } catch (ApiException e) {
            if (e.type().equals("job-not-found") || e.type().equals("execution-not-found")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Like {@link #ask}; empty for any 404, so for details that a command can do without. */
    public Optional<Answer> askOrSkip(Call call) {
        try {
            return find(call);
        } catch (ApiException e) {
            if (e.type().equals("not-found")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Like {@link #ask}; empty if nothing is at this path. A missing job is still an error. */
    public Optional<Answer> askIfPresent(Call call) {
        try {
            return Optional.of(ask(call));
        } catch (ApiException e) {
            if (e.type().equals("not-found")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Answer send(Call call, Optional<Reading> reading) {
        boolean connected = false;
        try {
            HttpURLConnection connection = open(call, READ_MS);
            connection.setDoOutput(call.body().length > 0);
            connection.connect();
            connected = true;
            if (call.body().length > 0) {
                connection.getOutputStream().write(call.body());
            }
            if (reading.isPresent() && connection.getResponseCode() == 200) {
                try (InputStream body = connection.getInputStream()) {
                    reading.get().read(body);
                }
                return new Answer(200, Map.of(), new byte[0]);
            }
            return answer(connection);
        } catch (ConnectException | SocketTimeoutException e) { // the JDK connects again when a connection breaks
            throw connected && call.writes()
                    ? ApiException.unconfirmed(endpoint, e)
                    : ApiException.unreachable(endpoint, e);
        } catch (IOException e) {
            throw ApiException.unreachable(endpoint, e);
        }
    }

    /**
     * Reads a stream of events until it ends.
     *
     * @param silence read timeout; the server sends a comment every 15 s
     * @throws ApiException if the API refuses
     * @throws IOException if the connection fails or times out
     */
    public void stream(Call call, Duration silence, Consumer<EventReader.Event> each) throws IOException {
        HttpURLConnection connection = open(call.with("Accept", "text/event-stream"), (int) silence.toMillis());
        if (connection.getResponseCode() != 200) {
            throw ApiException.refused(endpoint, call, answer(connection));
        }
        try (InputStream in = connection.getInputStream()) {
            new EventReader(in).forEach(each);
        } finally {
            connection.disconnect();
        }
    }

    /** The exception for a stream that could not be resumed. */
    ApiException unreachable(IOException cause) {
        return ApiException.unreachable(endpoint, cause);
    }

    private HttpURLConnection open(Call call, int readMs) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                java.net.URI.create(endpoint.base() + call.path()).toURL().openConnection();
        if (connection instanceof HttpsURLConnection https) {
            endpoint.tls().ifPresent(https::setSSLSocketFactory);
        }
        connection.setRequestMethod(call.method());
        connection.setConnectTimeout(CONNECT_MS);
        connection.setReadTimeout(readMs);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "application/json");
        connection.setRequestProperty("User-Agent", "dkron"); // the server records it with changes
        connection.setRequestProperty("Dkron-Api-Compat", "v4"); // whatever the server's default is
        if (call.body().length > 0) {
            connection.setRequestProperty("Content-Type", "application/json");
        }
        endpoint.authorization().ifPresent(value -> connection.setRequestProperty("Authorization", value));
        endpoint.cookie().ifPresent(value -> connection.setRequestProperty("Cookie", value));
        call.headers().forEach(connection::setRequestProperty);
        return connection;
    }

    private static Answer answer(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the answer is not HTTP");
        }
        InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream();
        byte[] bytes = {};
        if (body != null) {
            try (body) {
                bytes = body.readAllBytes();
            }
        }
        Map<String, List<String>> headers = new HashMap<>();
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) { // the status line
                List<String> inOrder = new ArrayList<>(values);
                java.util.Collections.reverse(inOrder); // the JDK lists them in reverse order
                headers.put(name, inOrder);
            }
        });
        return new Answer(status, headers, bytes);
    }
}
