package io.dkron.agent.log;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * A bounded queue in front of a log whose reader may stall. A write to a full pipe has no timeout and ignores
 * interrupts, so only this buffer's own thread writes.
 *
 * <p>A caller normally waits until its line is written, so that a kill loses nothing. That may take only a small part of
 * each second; further lines are queued. A full queue slows callers down for a moment, which lets a burst pass. If the
 * reader does not catch up in that time, lines are dropped until half of the queue is free, and then their number is
 * logged. Nobody waits for a reader that has stalled. Safe for many threads.
 */
public final class LogBuffer implements AutoCloseable {
    private static final Logger LOG = System.getLogger(LogBuffer.class.getName());
    private static final AtomicLong DROPPED = new AtomicLong();
    private static final int ENTRY_BYTES = 80;

    /** Writes to the log; may block for ever. */
    @FunctionalInterface
    public interface Write {
        void run() throws IOException;
    }

    /**
     * @param bytes the size of the queue
     * @param waitPerSecond how long all callers together wait for their lines to be written
     * @param burst how long a full queue may hold callers up; applies again once the queue was empty
     * @param stall the reader has stalled if one write takes this long
     * @param drain the longest wait for a reader that is slow but has not stalled
     */
    record Limits(long bytes, Duration waitPerSecond, Duration burst, Duration stall, Duration drain) {
        static final Limits DEFAULT = new Limits(
                4 << 20, Duration.ofMillis(50), Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(5));
    }

    private static final class Entry {
        private final long bytes;
        private final Write write;
        private final boolean droppable;
        private boolean done;
        private Optional<Throwable> failure = Optional.empty();

        private Entry(long bytes, Write write, boolean droppable) {
            this.bytes = bytes + ENTRY_BYTES;
            this.write = write;
            this.droppable = droppable;
        }
    }

    private final String name;
    private final Limits limits;
    private final Thread writer = new Thread(this::run, "dkron-log");
    private final Queue<Entry> queue = new ArrayDeque<>(); // guarded by this, as all that follows
    private long queuedBytes;
    private long headSince; // an entry stays at the head while it is written
    private long secondSince = System.nanoTime();
    private long waitedNanos;
    private Optional<Long> fullSince = Optional.empty();
    private boolean dropping;
    private long unreported;
    private boolean closed;

    private LogBuffer(String name, Limits limits) {
        this.name = name;
        this.limits = limits;
    }

    /** @param name of the log, for messages */
    public static LogBuffer start(String name) {
        return start(name, Limits.DEFAULT);
    }

    static LogBuffer start(String name, Limits limits) {
        LogBuffer buffer = new LogBuffer(name, limits);
        buffer.writer.setDaemon(true);
        buffer.writer.start(); // not on demand: a node that can start no more threads has to log that
        return buffer;
    }

    /** The lines that all buffers of this node have dropped, or failed to write. */
    public static long droppedLines() {
        return DROPPED.get();
    }

    /** Writes, queues or drops a line that takes so many bytes of memory. */
    public synchronized void offer(long bytes, Write line) {
        Entry entry = new Entry(bytes, line, true);
        if (Thread.currentThread().equals(writer)) { // its report of dropped lines
            enqueue(entry);
        } else if (awaitRoom()) {
            enqueue(entry);
            awaitBriefly(entry);
        } else {
            dropping = true;
            countDropped();
        }
    }

    /**
     * Returns only after the write has succeeded.
     *
     * @throws IOException if it failed or took too long; it may still happen later
     */
    public synchronized void write(long bytes, Write write) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while writing to " + name);
        }
        Entry entry = new Entry(bytes, write, false);
        if (nanosUntilStalled() > 0 && awaitRoom()) {
            enqueue(entry);
            await(() -> entry.done, limits.drain().toNanos());
        }
        if (!entry.done) {
            throw new IOException("the reader of " + name + " has stalled or is too slow");
        }
        if (entry.failure.isPresent()) {
            throw new IOException(name + " cannot be written: " + entry.failure.get(), entry.failure.get());
        }
    }

    /** Waits until all is written, unless the reader has stalled or is too slow. */
    public void flush() {
        flush(limits.drain());
    }

    synchronized void flush(Duration timeout) {
        await(queue::isEmpty, timeout.toNanos());
    }

    /** Flushes, and lets the thread end. Later lines are dropped. */
    @Override
    public synchronized void close() {
        flush();
        closed = true;
        notifyAll();
    }

    private boolean awaitRoom() {
        if (dropping || closed) {
            return false;
        }
        if (!hasRoom()) {
            long now = System.nanoTime();
            long since = fullSince.orElse(now);
            fullSince = Optional.of(since);
            await(this::hasRoom, limits.burst().toNanos() - (now - since));
        }
        return hasRoom();
    }

    private boolean hasRoom() {
        return queuedBytes < limits.bytes();
    }

    private void enqueue(Entry entry) {
        if (queue.isEmpty()) {
            headSince = System.nanoTime();
            notifyAll();
        }
        queue.add(entry);
        queuedBytes += entry.bytes;
    }

    private void awaitBriefly(Entry entry) {
        long start = System.nanoTime();
        if (start - secondSince >= TimeUnit.SECONDS.toNanos(1)) {
            secondSince = start;
            waitedNanos = 0;
        }
        await(() -> entry.done, limits.waitPerSecond().toNanos() - waitedNanos);
        waitedNanos += System.nanoTime() - start;
    }

    /** Ends early if the reader stalls, but not on an interrupt: the last lines of an interrupted thread matter too. */
    private void await(BooleanSupplier condition, long nanos) {
        long deadline = System.nanoTime() + nanos;
        boolean interrupted = false;
        while (!condition.getAsBoolean()) {
            long left = Math.min(deadline - System.nanoTime(), nanosUntilStalled());
            if (left <= 0) {
                break;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private long nanosUntilStalled() {
        return limits.stall().toNanos() - (queue.isEmpty() ? 0 : System.nanoTime() - headSince);
    }

    private void countDropped() {
        unreported++;
        DROPPED.incrementAndGet();
    }

    private void run() {
        try {
            for (Optional<Entry> next = awaitHead(); next.isPresent(); next = awaitHead()) {
                Optional<Throwable> failure = attempt(next.get().write);
                long dropped = finish(next.get(), failure);
                if (dropped > 0) { // an error, so that every log-level shows the gap
                    LOG.log(Level.ERROR, "log lines dropped count=" + dropped + " log=\"" + name + "\"");
                }
                removeHead(); // only now, so that a flush waits for that line too
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<Throwable> attempt(Write write) {
        try {
            write.run();
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) { // counted, since there is nowhere to log it
            return Optional.of(e);
        }
    }

    private synchronized Optional<Entry> awaitHead() throws InterruptedException {
        while (queue.isEmpty() && !closed) {
            wait();
        }
        return Optional.ofNullable(queue.peek());
    }

    /** @return the number of dropped lines to report now */
    private synchronized long finish(Entry entry, Optional<Throwable> failure) {
        entry.done = true;
        entry.failure = failure;
        queuedBytes -= entry.bytes;
        if (queuedBytes <= limits.bytes() / 2) {
            dropping = false;
        }
        if (failure.isPresent() && entry.droppable) {
            countDropped();
        }
        long report = failure.isPresent() || dropping ? 0 : unreported;
        unreported -= report;
        return report;
    }

    private synchronized void removeHead() {
        queue.remove();
        headSince = System.nanoTime();
        if (queue.isEmpty()) {
            fullSince = Optional.empty();
        }
        notifyAll();
    }
}
