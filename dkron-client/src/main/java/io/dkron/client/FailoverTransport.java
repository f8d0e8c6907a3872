package io.dkron.client;

import io.dkron.client.RecoveringHttpClient.Call;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends requests to one server until it fails, then to the next. Thread-safe. */
final class FailoverTransport {
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final Duration SHORT_KEY_SAFE_FOR = Duration.ofMinutes(8); // servers keep it for ten
    private static final Duration TIMER_MARGIN = Duration.ofMillis(500);
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 2_000;

    private final RecoveringHttpClient http;
    private final List<URI> servers;
    private final Optional<String> token;
    private final Duration timeout;
    private final Duration retryFor;
    private final AtomicInteger current = new AtomicInteger();

    FailoverTransport(
            RecoveringHttpClient http, List<URI> servers, Optional<String> token, Duration timeout, Duration retryFor) {
        this.http = http;
        this.servers = servers;
        this.token = token;
        this.timeout = timeout;
        this.retryFor = retryFor;
    }

    @FunctionalInterface
    private interface Exchange<T> {
        T with(URI server) throws IOException, InterruptedException;
    }

    ApiResponse send(ApiRequest request) {
        boolean needsKey =
                request.repeatable && !request.method.equals("GET") && !request.headers.containsKey(IDEMPOTENCY_KEY);
        ApiRequest keyed = needsKey ? withRandomKey(request) : request;
        return withFailover(keyed, server -> {
            // The request's timeout ends with the headers, and needs a living client. The second limit covers the rest.
            Duration limit = Duration.ofMillis(
                    Math.max(1, Math.min(keyed.timeout.orElse(timeout).toMillis(), Integer.MAX_VALUE)));
            Call<byte[]> call = http.send(build(server, keyed).timeout(limit).build(), BodyHandlers.ofByteArray());
            HttpResponse<byte[]> response = call.await(call.response, limit.plus(TIMER_MARGIN));
            if (response.statusCode() / 100 != 2) {
                String body = new String(response.body(), StandardCharsets.UTF_8);
                throw DkronException.refused(describe(server, keyed), response.statusCode(), body);
            }
            return new ApiResponse(response.statusCode(), response.headers(), response.body());
        });
    }

    /** Servers may forget the key after some minutes, if the last attempt is certain to begin before. */
    private ApiRequest withRandomKey(ApiRequest request) {
        ApiRequest keyed = request.withHeader(IDEMPOTENCY_KEY, UUID.randomUUID().toString());
        Duration perAttempt = SHORT_KEY_SAFE_FOR.minus(retryFor).dividedBy(servers.size());
        return request.timeout.orElse(timeout).compareTo(perAttempt) <= 0
                ? keyed.withHeader("Dkron-Key-Retention", "short")
                : keyed;
    }

    /** Opens a stream of server-sent events. */
    EventConnection open(ApiRequest request) {
        ApiRequest streaming = request.withHeader("Accept", "text/event-stream");
        return withFailover(streaming, server -> {
            EventConnection connection = new EventConnection(() -> avoid(server));
            BodyHandler<String> handler = info -> info.statusCode() == 200
                    ? connection.bodySubscriber()
                    : BodySubscribers.ofString(StandardCharsets.UTF_8);
            Call<String> call = http.send(build(server, streaming).build(), handler);
            CompletableFuture<HttpResponse<String>> exchange = call.response;
            connection.readFrom(exchange);
            try {
                call.await(CompletableFuture.anyOf(connection.opened(), exchange), streaming.timeout.orElse(timeout));
            } catch (IOException | InterruptedException e) {
                connection.close();
                throw e;
            }
            if (!connection.opened().isDone()) {
                HttpResponse<String> refusal = exchange.join();
                throw DkronException.refused(describe(server, streaming), refusal.statusCode(), refusal.body());
            }
            return connection;
        });
    }

    /** Each server is tried at least once, however long the others took. */
    private <T> T withFailover(ApiRequest request, Exchange<T> exchange) {
        long begun = System.nanoTime();
        try {
            for (int attempt = 1; ; attempt++) {
                URI server = servers.get(current.get());
                DkronException failure;
                try {
                    return exchange.with(server);
                } catch (IOException e) {
                    failure = new DkronException(describe(server, request) + " got no response: " + e, e);
                } catch (DkronException e) {
                    failure = e;
                }
                if (failure.isTransient() || failure.status() >= 500 || failure.status() == 429) {
                    avoid(server);
                }
                boolean timeIsUp = Duration.ofNanos(System.nanoTime() - begun).compareTo(retryFor) >= 0;
                if (!failure.isTransient() || !request.repeatable || (attempt >= servers.size() && timeIsUp)) {
                    throw failure;
                }
                if (attempt % servers.size() == 0) {
                    pause(attempt / servers.size());
                }
            }
        } catch (InterruptedException e) {
            throw interrupted(request, e);
        }
    }

    static DkronException interrupted(ApiRequest request, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new DkronException(request + " was interrupted", cause);
    }

    /** Of several threads that saw this server fail, only the first moves on. */
    private void avoid(URI server) {
        int index = servers.indexOf(server);
        current.compareAndSet(index, (index + 1) % servers.size());
    }

    /** Exponential backoff with jitter, so that clients do not return all at once. */
    static void pause(int round) throws InterruptedException {
        long longest = Math.min(MAX_PAUSE_MS, FIRST_PAUSE_MS << Math.min(round - 1, 10));
        Thread.sleep(ThreadLocalRandom.current().nextLong(longest / 2, longest + 1));
    }

    private HttpRequest.Builder build(URI server, ApiRequest request) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(server + request.target))
                .method(
                        request.method,
                        request.body.map(BodyPublishers::ofString).orElseGet(BodyPublishers::noBody))
                .header("Accept", "application/json")
                .header("User-Agent", "dkron-client")
                .header("Dkron-Api-Compat", "v4"); // whatever the server's default is
        request.body.ifPresent(json -> builder.header("Content-Type", "application/json"));
        token.ifPresent(value -> builder.header("Authorization", "Bearer " + value));
        request.headers.forEach(builder::setHeader);
        return builder;
    }

    private static String describe(URI server, ApiRequest request) {
        return request.method + " " + server + request.target;
    }
}
