package io.dkron.client;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.nio.channels.ClosedSelectorException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replaces the JDK's client when it has died. An error in its selector thread, such as a full heap, ends it for good: it
 * then rejects requests, or leaves them unanswered. Not every failure replaces it, because an old client keeps
 * its threads until it is collected. Thread-safe.
 */
final class RecoveringHttpClient {
    private static final long IDLE_SECONDS = 10;

    private final ExecutorService senders = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            RecoveringHttpClient::newSender);
    private final Supplier<HttpClient> factory;
    private HttpClient current;

    RecoveringHttpClient(Supplier<HttpClient> factory) {
        this.factory = factory;
    }

    /** A request on its way. */
    final class Call<T> {
        final CompletableFuture<HttpResponse<T>> response;
        private final HttpClient client;

        private Call(HttpClient client, CompletableFuture<HttpResponse<T>> response) {
            this.client = client;
            this.response = response;
        }

        /** Waits for a stage of this call. A living client should have ended the request before this limit. */
        <R> R await(Future<R> stage, Duration limit) throws IOException, InterruptedException {
            try {
                return stage.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                if (isFatal(e.getCause())) {
                    discard(client);
                }
                throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            } catch (TimeoutException e) {
                discard(client);
                throw new IOException("timed out after " + limit.toMillis() + " ms", e);
            } finally {
                stage.cancel(true);
            }
        }
    }

    /**
     * The JDK's {@code sendAsync} delivers responses in the common pool. An application that keeps that pool busy would
     * stop its worker's polls, and lose its runs. Cancelling the response aborts the request.
     */
    <T> Call<T> send(HttpRequest request, BodyHandler<T> handler) {
        HttpClient client = client();
        CompletableFuture<HttpResponse<T>> response = new CompletableFuture<>();
        Future<?> sending = senders.submit(() -> {
            try {
                response.complete(client.send(request, handler));
            } catch (IOException | InterruptedException | RuntimeException | Error e) {
                response.completeExceptionally(e);
            }
        });
        var unused = response.whenComplete((answer, failure) -> {
            if (response.isCancelled()) {
                sending.cancel(true);
            }
        });
        return new Call<>(client, response);
    }

    private static Thread newSender(Runnable work) {
        Thread thread = new Thread(null, work, "dkron-client-request", 0, false);
        thread.setDaemon(true);
        return thread;
    }

    private static boolean isFatal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .anyMatch(cause -> cause instanceof Error
                        || cause instanceof RejectedExecutionException
                        || cause instanceof ClosedSelectorException
                        || "selector manager closed".equals(cause.getMessage()));
    }

    private synchronized HttpClient client() {
        if (current == null) {
            current = factory.get();
        }
        return current;
    }

    /** Its other requests go on, if it lives after all. */
    private synchronized void discard(HttpClient client) {
        if (client.equals(current)) {
            current = null;
        }
    }
}
