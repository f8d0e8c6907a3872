package io.dkron.server.access;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds up requests after a start, until this server's copy of the store has caught up with the leader once. A server that
 * joins has no accounts before that (protocol P54). Thread-safe.
 */
public final class CatchUpGate {
    /** Half of the container's core threads, so that reads and health checks are still answered. */
    static final int MAX_WAITING = 12;

    private final Supplier<Optional<String>> storeTrouble;
    private volatile boolean open;
    private int waiting;

    /** @param storeTrouble why the store does not work on this server; empty if it does */
    public CatchUpGate(Supplier<Optional<String>> storeTrouble) {
        this.storeTrouble = storeTrouble;
    }

    /** Reports that the copy has caught up. */
    public synchronized void open() {
        open = true;
        notifyAll();
    }

    public boolean isOpen() {
        return open;
    }

    /** Waits until it is open. @return the refusal if that takes too long, or too many wait already */
    Optional<Identification> await(Duration limit) {
        return isOpen() || awaitOpening(limit)
                ? Optional.empty()
                : Optional.of(new Identification.NotCaughtUp(storeTrouble.get()));
    }

    private synchronized boolean awaitOpening(Duration limit) {
        if (waiting >= MAX_WAITING) {
            return isOpen();
        }
        waiting++;
        try {
            long deadline = System.nanoTime() + limit.toNanos();
            for (long left = limit.toNanos(); left > 0 && !isOpen(); left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting--;
        }
        return isOpen();
    }
}
