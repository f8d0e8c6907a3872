package io.dkron.kubernetes;

import io.dkron.kubernetes.login.LoginManager;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The node's client, and its watch in each namespace. Both are created when they are first needed. Safe for many threads.
 *
 * <p>A call first waits for the login, and for the delay that a 429 has asked for. {@link #until} and {@link #inBackground} give
 * views of the same connection that wait differently. A login program is killed when the last caller that needs it gives up.
 */
final class ClusterConnection implements AutoCloseable {
    /** So that hundreds of runs that start together do not each open a connection. */
    private static final int MAX_CALLS = 16;

    private static final int MAX_LOG_REQUESTS = 8;
    private static final Duration LOG_TURN = Duration.ofSeconds(3);

    private static final Duration EVENT_SEARCH_INTERVAL = Duration.ofMillis(500);

    private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(100);
    private static final String THROTTLED = "the API server has too many requests, and has asked for a delay";

    /** What all views have in common. */
    private static final class Shared {
        final ExecutorService threads;
        final ConnectionTimeouts timeouts;
        final RetryAfterGate throttle;
        final LoginManager logins;
        final Semaphore calls = new Semaphore(MAX_CALLS, true);
        final Semaphore logRequests = new Semaphore(MAX_LOG_REQUESTS, true);
        final AtomicLong lastEventSearch = new AtomicLong(System.nanoTime());
        final AtomicInteger waiting = new AtomicInteger();
        final Map<String, PodWatcher> watchers = new ConcurrentHashMap<>();

        Shared(Optional<Path> kubeconfig, ExecutorService threads, ConnectionTimeouts timeouts) {
            this.threads = threads;
            this.timeouts = timeouts;
            this.throttle = new RetryAfterGate(timeouts.retryAfter());
            this.logins = new LoginManager(
                    kubeconfig, new ClientFactory(threads, throttle, timeouts), threads, timeouts.login());
        }
    }

    private final Shared shared;
    private final BooleanSupplier stopped;
    private final boolean background;

    ClusterConnection(Optional<Path> kubeconfig, ExecutorService threads) {
        this(kubeconfig, threads, ConnectionTimeouts.DEFAULT);
    }

    ClusterConnection(Optional<Path> kubeconfig, ExecutorService threads, ConnectionTimeouts timeouts) {
        this(new Shared(kubeconfig, threads, timeouts), () -> false, false);
    }

    private ClusterConnection(Shared shared, BooleanSupplier stopped, boolean background) {
        this.shared = shared;
        this.stopped = stopped;
        this.background = background;
    }

    /** A view whose calls fail in place of waiting, once the condition holds. A request that was sent is not abandoned. */
    ClusterConnection until(BooleanSupplier condition) {
        return new ClusterConnection(shared, condition, false);
    }

    /** A view for work that is repeated later anyway. It does not keep the login program of a stopped run alive. */
    ClusterConnection inBackground() {
        return new ClusterConnection(shared, () -> false, true);
    }

    NamespaceApi in(String namespace) {
        return new NamespaceApi(this, namespace);
    }

    PodWatcher watcher(String namespace) {
        return shared.watchers.computeIfAbsent(
                namespace, name -> new PodWatcher(inBackground().in(name), shared.timeouts.watch()));
    }

    /** The API server scans all events of a namespace for each search, so hundreds of waiting runs must take turns. */
    boolean maySearchEvents() {
        long now = System.nanoTime();
        long last = shared.lastEventSearch.get();
        return now - last >= EVENT_SEARCH_INTERVAL.toNanos() && shared.lastEventSearch.compareAndSet(last, now);
    }

    /**
     * Each followed log needs a connection, and hundreds of TLS handshakes at once would all time out. A request gives up its
     * turn after a short time, so that machines which do not respond cannot hold up the logs of others.
     */
    <T> CompletableFuture<T> openInTurn(Supplier<CompletableFuture<T>> request) throws InterruptedException {
        shared.logRequests.acquire();
        CompletableFuture<Void> turn = new CompletableFuture<>();
        turn.completeOnTimeout(null, LOG_TURN.toMillis(), TimeUnit.MILLISECONDS)
                .minimalCompletionStage()
                .thenRun(shared.logRequests::release);
        return request.get().whenComplete((response, failure) -> turn.complete(null));
    }

    ExecutorService threads() {
        return shared.threads;
    }

    /** Waits until a request may be sent. The client is for that request only, since a renewed login replaces it. */
    KubernetesClient client() throws ApiException, InterruptedException {
        while (true) {
            Duration delay = shared.throttle.remaining();
            if (!delay.isZero()) {
                await(
                        new CompletableFuture<Void>().completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS),
                        THROTTLED);
            }
            KubernetesClient client = await(shared.logins.client(), "the login has not ended");
            if (shared.throttle.remaining().isZero()) {
                return client;
            }
        }
    }

    /**
     * Waits for work that has a time limit of its own, and may need the login.
     *
     * @param problem the message if this view stops waiting
     */
    <T> T await(CompletableFuture<T> work, String problem) throws ApiException, InterruptedException {
        int weight = background ? 0 : 1;
        boolean gaveUp = false;
        shared.waiting.addAndGet(weight);
        try {
            while (!gaveUp) {
                try {
                    return work.get(STOP_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    gaveUp = stopped.getAsBoolean();
                }
            }
            throw new ApiException(
                    ApiException.NO_RESPONSE, shared.logins.pending().orElse(problem));
        } catch (ExecutionException e) {
            throw ApiException.of(e);
        } finally {
            if (shared.waiting.addAndGet(-weight) == 0 && gaveUp) {
                shared.logins.abort();
            }
        }
    }

    /** A call that got a 401 had no effect, so it is repeated once if the login has changed. */
    <T> T call(Function<KubernetesClient, T> call) throws ApiException, InterruptedException {
        KubernetesClient first = client();
        try {
            return send(call, first);
        } catch (ApiException e) {
            if (!e.isUnauthorized()) {
                throw e;
            }
            KubernetesClient next = client();
            if (next.equals(first)) { // perhaps from an attempt that began before the rejection
                next = client();
            }
            if (next.equals(first)) {
                throw e;
            }
            return send(call, next);
        }
    }

    private <T> T send(Function<KubernetesClient, T> call, KubernetesClient client)
            throws ApiException, InterruptedException {
        if (!shared.calls.tryAcquire(shared.timeouts.call().toMillis(), TimeUnit.MILLISECONDS)) {
            throw new ApiException(ApiException.NO_RESPONSE, "no response from the API server to earlier calls");
        }
        try {
            if (!shared.throttle.remaining().isZero()) { // a call before it in the queue got a 429
                throw new ApiException(429, THROTTLED);
            }
            return call.apply(client);
        } catch (RuntimeException e) { // also from a proxy's page in place of JSON, which must not end a run
            ApiException failure = ApiException.of(e);
            shared.throttle.delay(failure.retryAfter());
            throw failure;
        } finally {
            shared.calls.release();
        }
    }

    @Override
    public void close() {
        shared.watchers.values().forEach(PodWatcher::close);
        shared.logins.close();
    }
}
