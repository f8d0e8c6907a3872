package io.dkron.agent.executor.http;

import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.io.CloseMode;

/** Keeps connections for a moment, for requests that ask for {@code keep-alive}. Safe for many threads. */
final class IdleConnectionPool {
    /** Below the idle timeouts of servers. One that closes a connection under a request fails that run, which is never resent. */
    static final Duration MAX_IDLE = Duration.ofSeconds(1);

    /** So that a changed address or certificate reaches busy jobs too. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private record Idle(HttpTransport.Route route, HttpConnection connection, long since) {}

    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>(); // newest first; who removes one owns it
    private final Duration maxIdle;
    private final Executor later;

    IdleConnectionPool(Duration maxIdle) {
        this.maxIdle = maxIdle;
        later = CompletableFuture.delayedExecutor(maxIdle.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
    }

    /** The one that was used last, so that surplus ones expire. */
    Optional<HttpConnection> take(HttpTransport.Route route) {
        for (Idle each : idle) {
            if (each.route().equals(route) && idle.remove(each)) {
                if (isUsable(each)) {
                    return Optional.of(each.connection());
                }
                each.connection().close(CloseMode.IMMEDIATE);
            }
        }
        return Optional.empty();
    }

    private boolean isUsable(Idle each) {
        return System.nanoTime() - each.since() < maxIdle.toNanos()
                && each.connection().age().compareTo(MAX_AGE) < 0
                && !each.connection().isStale();
    }

    /** Closes the connection unless it is taken in time. */
    void offer(HttpTransport.Route route, HttpConnection connection) {
        Idle added = new Idle(route, connection, System.nanoTime());
        idle.addFirst(added);
        later.execute(() -> {
            if (idle.removeLastOccurrence(added)) {
                connection.close(CloseMode.IMMEDIATE); // does not block the JDK's timer
            }
        });
    }
}
