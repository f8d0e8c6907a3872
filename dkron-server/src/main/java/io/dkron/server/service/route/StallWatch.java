package io.dkron.server.service.route;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Notices that this process was paused: it was stopped, its machine was frozen, garbage collection took long, or its
 * threads got no processor time. Nobody knows the age of requests that arrived meanwhile. Run it every {@link #EACH} on
 * the threads that handle requests: if these are busy for long, requests wait as long as the watch. Safe for many
 * threads.
 */
public final class StallWatch implements Runnable, AutoCloseable {
    /** How often to run it. */
    public static final Duration EACH = Duration.ofMillis(250);

    /** Shortest pause that counts: clients may have given up waiting. */
    static final Duration STALL = Duration.ofSeconds(1);

    /** How long after a pause requests may still be read that arrived during it. */
    static final Duration SETTLING = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;
    private volatile long last;
    private volatile long unsureUntil;
    private volatile boolean closed;
    private CompletableFuture<Void> settled = new CompletableFuture<>(); // guarded by this

    public StallWatch(LongSupplier nanoTime) {
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        last = nanoTime.getAsLong();
        unsureUntil = last;
    }

    @Override
    public void run() {
        turn().ifPresent(waiting -> waiting.complete(null));
    }

    /** @return what waited for the end of a pause, if there is no pause now */
    private synchronized Optional<CompletableFuture<Void>> turn() {
        long now = nanoTime.getAsLong();
        if (now - last > STALL.toNanos()) {
            unsureUntil = now + SETTLING.toNanos();
        }
        last = now;
        if (stalled()) {
            return Optional.empty();
        }
        CompletableFuture<Void> waiting = settled;
        settled = new CompletableFuture<>();
        return Optional.of(waiting);
    }

    /** Completes once {@link #stalled} is false, on the thread that runs this watch; at once if it is false now. */
    public synchronized CompletableFuture<Void> settled() {
        return stalled() ? settled.copy() : CompletableFuture.completedFuture(null);
    }

    /** Whether a request that is read now may have arrived before or during a pause. */
    public boolean stalled() {
        long now = nanoTime.getAsLong();
        return !closed && (now - last > STALL.toNanos() || now - unsureUntil < 0);
    }

    /** The server has stopped and no longer runs this. Age does not matter any more, since no request is done. */
    @Override
    public void close() {
        closed = true;
        run();
    }
}
