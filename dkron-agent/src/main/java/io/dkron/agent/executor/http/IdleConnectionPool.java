package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.CallTls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.HttpRoute;

/** Keeps connections for a moment, for requests that ask for {@code keep-alive}. Safe for many threads. */
final class IdleConnectionPool {
    /** Below the idle timeouts of servers. One that closes a connection under a request fails that run, which is never resent. */
    static final Duration MAX_IDLE = Duration.ofSeconds(1);

    /** So that a changed address or certificate reaches busy jobs too. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    /** Requests share a connection only if all that was settled when it was opened is equal. */
    record Key(HttpRoute route, CallTls tls, Optional<String> proxyAuthorization) {
        @Override
        public String toString() {
            return route.toString();
        }
    }

    /** Has an identity of its own, since its connection can be idle again before its time is up. */
    private static final class Idle {
        private final HttpConnection connection;
        private final long since = System.nanoTime();
        private boolean taken;

        Idle(HttpConnection connection) {
            this.connection = connection;
        }
    }

    private final Map<Key, Deque<Idle>> idle = new HashMap<>(); // newest first
    private final Duration maxIdle;
    private final Executor later;

    IdleConnectionPool(Duration maxIdle, Executor workers) {
        this.maxIdle = maxIdle;
        later = CompletableFuture.delayedExecutor(maxIdle.toMillis(), TimeUnit.MILLISECONDS, workers);
    }

    /** The one that was used last, so that surplus ones expire. */
    synchronized Optional<HttpConnection> take(Key key) {
        Optional<Idle> found = idle.getOrDefault(key, new ArrayDeque<>()).stream()
                .filter(this::isUsable)
                .findFirst();
        found.ifPresent(each -> remove(key, each));
        return found.map(each -> each.connection);
    }

    private boolean isUsable(Idle each) {
        return each.connection.isReleased()
                && System.nanoTime() - each.since < maxIdle.toNanos()
                && each.connection.age().compareTo(MAX_AGE) < 0;
    }

    /** Closes the connection unless it is taken in time. */
    void offer(Key key, HttpConnection connection) {
        Idle added = new Idle(connection);
        synchronized (this) {
            idle.computeIfAbsent(key, any -> new ArrayDeque<>()).addFirst(added);
        }
        later.execute(() -> {
            if (remove(key, added)) {
                connection.close();
            }
        });
    }

    private synchronized boolean remove(Key key, Idle each) {
        if (each.taken) {
            return false;
        }
        each.taken = true;
        Deque<Idle> others = idle.get(key);
        others.remove(each);
        if (others.isEmpty()) {
            idle.remove(key);
        }
        return true;
    }
}
