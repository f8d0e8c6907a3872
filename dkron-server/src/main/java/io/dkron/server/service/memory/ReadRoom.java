package io.dkron.server.service.memory;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits the memory that requests use together for outputs that they read or send. If it is used up, a request waits in
 * order, for a bounded time. Only a few may wait, since each blocks a thread. Safe for many threads.
 */
public final class ReadRoom {
    private static final int UNIT = 1 << 10;
    private static final int MOST_WAITING = 8;

    private final int units;
    private final Duration patience;
    private final Semaphore free;
    private final Semaphore places = new Semaphore(MOST_WAITING);

    /**
     * @param bytes the limit, at least 1 KiB
     * @param patience how long a request waits
     */
    public ReadRoom(long bytes, Duration patience) {
        this.units = (int) Math.max(1, Math.min(Integer.MAX_VALUE, bytes / UNIT));
        this.patience = Objects.requireNonNull(patience, "patience");
        this.free = new Semaphore(units, true);
    }

    /** Reserved memory, which closing frees. Closing it twice is harmless. */
    public interface Part extends AutoCloseable {
        /** No memory. */
        Part NONE = () -> {};

        @Override
        void close();
    }

    /**
     * Reserves this many bytes, or all memory if that exceeds the limit.
     *
     * @throws BusyException if they are not free in time
     */
    public Part take(long bytes) {
        int wanted = (int) Math.max(1, Math.min(units, (bytes + UNIT - 1) / UNIT));
        if (!free.tryAcquire(wanted)) {
            await(wanted);
        }
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (!closed.getAndSet(true)) {
                free.release(wanted);
            }
        };
    }

    /** How many bytes are free. */
    public long free() {
        return (long) free.availablePermits() * UNIT;
    }

    /** How many requests wait. */
    int waiting() {
        return MOST_WAITING - places.availablePermits();
    }

    private void await(int wanted) {
        boolean there = false;
        if (places.tryAcquire()) {
            try {
                there = free.tryAcquire(wanted, patience.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                places.release();
            }
        }
        if (!there) {
            throw new BusyException("Other requests read as many outputs as this server's memory holds. Try again in a"
                    + " moment, ask for less (output_size_limit, _end), or give it more memory, for example with"
                    + " DKRON_JAVA_OPTS=-Xmx1g.");
        }
    }
}
