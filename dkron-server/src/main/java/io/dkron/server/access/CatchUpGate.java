package io.dkron.server.access;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Holds up requests while this server's copy of the store may lack changes of access: after a start, and after a long time
 * in which it could not follow a leader (protocol P54). Thread-safe.
 */
public final class CatchUpGate {
    /** Longer than an election, so that an ordinary change of leader holds up nothing here. */
    static final Duration TRUSTED_FOR = Duration.ofSeconds(10);

    /** Half of the container's core threads, so that reads and health checks are still answered. */
    static final int MAX_WAITING = 12;

    private final LongSupplier nanoTime;
    private final Supplier<Optional<String>> storeTrouble;
    private volatile OptionalLong confirmed = OptionalLong.empty();
    private int waiting;

    /** @param storeTrouble why the store does not work on this server; empty if it does */
    public CatchUpGate(LongSupplier nanoTime, Supplier<Optional<String>> storeTrouble) {
        this.nanoTime = nanoTime;
        this.storeTrouble = storeTrouble;
    }

    /** Reports that the copy follows the leader at this moment. */
    public synchronized void confirm() {
        confirmed = OptionalLong.of(nanoTime.getAsLong());
        notifyAll();
    }

    /** Whether the copy has followed the leader recently. */
    public boolean isOpen() {
        OptionalLong last = confirmed;
        return last.isPresent() && nanoTime.getAsLong() - last.getAsLong() < TRUSTED_FOR.toNanos();
    }

    boolean hasEverOpened() {
        return confirmed.isPresent();
    }

    /** Waits until it is open. @return the refusal if that takes too long, or too many wait already */
    Optional<Identification> await(Duration limit) {
        return isOpen() || awaitConfirmation(limit)
                ? Optional.empty()
                : Optional.of(new Identification.NotCaughtUp(storeTrouble.get()));
    }

    private synchronized boolean awaitConfirmation(Duration limit) {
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
