package io.dkron.agent.run;

import io.dkron.agent.journal.Journal;
import io.dkron.agent.journal.JournalException;
import io.dkron.core.execution.RunReport;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Writes results to the journal. Results that come while a batch is written go into the next one together. While many runs
 * are open, a batch waits a moment for more, since each one costs forced writes here and a commit at the leader. A batch
 * that cannot be written is tried again every second; no result is dropped. Safe for many threads.
 */
final class ResultWriter {
    private static final Logger LOG = System.getLogger(ResultWriter.class.getName());
    private static final int MOST = 1_000;
    private static final int MOST_BYTES = 2 << 20; // of outputs and results
    private static final int MANY_OPEN = 16;
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Journal journal;
    private final ScheduledExecutorService workers;
    private final IntSupplier open;
    private final Consumer<List<RunReport>> written;
    private final Deque<Supplier<RunReport>> waiting = new ArrayDeque<>();
    private boolean writing;
    private boolean behind; // the last batch was full

    private long changes;
    private long lastWrite = System.nanoTime() - WINDOW_NANOS;

    /** @param open how many runs have no result in the journal */
    ResultWriter(
            Journal journal, ScheduledExecutorService workers, IntSupplier open, Consumer<List<RunReport>> written) {
        this.journal = journal;
        this.workers = workers;
        this.open = open;
        this.written = written;
    }

    void add(Supplier<RunReport> result) {
        synchronized (this) {
            waiting.add(result);
            if (writing) {
                return;
            }
            writing = true;
        }
        try {
            workers.execute(this::drain);
        } catch (RejectedExecutionException e) {
            drain(); // the node stops
        }
    }

    private void drain() {
        while (hasMore()) {
            if (postponed() || !write(take())) {
                return;
            }
        }
    }

    /** Whether writing goes on later, since more results are likely to come until then. */
    private synchronized boolean postponed() {
        long left = lastWrite + WINDOW_NANOS - System.nanoTime();
        if (left <= 0 || behind || open.getAsInt() - waiting.size() < MANY_OPEN) {
            return false;
        }
        try {
            workers.schedule(this::drain, left, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the node stops
        }
    }

    private synchronized boolean hasMore() {
        writing = !waiting.isEmpty();
        notifyAll();
        return writing;
    }

    private synchronized Optional<Supplier<RunReport>> next() {
        behind = !waiting.isEmpty();
        return Optional.ofNullable(waiting.poll());
    }

    /** The next batch. Outputs are read only now, so that waiting results take little memory. */
    private List<RunReport> take() {
        List<RunReport> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < MOST && bytes < MOST_BYTES) {
            Optional<RunReport> report = next().map(Supplier::get);
            if (report.isEmpty()) {
                break;
            }
            batch.add(report.get());
            bytes += report.get().size();
        }
        return batch;
    }

    private boolean write(List<RunReport> reports) {
        try {
            journal.finish(reports);
            written.accept(reports);
            synchronized (this) {
                changes++;
                lastWrite = System.nanoTime();
                notifyAll();
            }
            return true;
        } catch (JournalException e) {
            LOG.log(Level.ERROR, "results not written, retrying in a second", e);
            return retry(reports);
        }
    }

    private synchronized boolean retry(List<RunReport> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            RunReport report = batch.get(i);
            waiting.addFirst(() -> report);
        }
        try {
            workers.schedule(this::drain, 1, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            writing = false; // the node stops; its next start finds these runs again
        }
        return false;
    }

    /** Waits until results were written, or this time is over. @return false when the thread was interrupted */
    synchronized boolean awaitChange(Duration atMost) {
        long before = changes;
        long deadline = System.nanoTime() + atMost.toNanos();
        try {
            for (long left = atMost.toNanos(); before == changes && left > 0; left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Waits until all results are written, 10 s at most. */
    synchronized void flush() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        try {
            for (long left = 1; (writing || !waiting.isEmpty()) && left > 0; left = deadline - System.nanoTime()) {
                TimeUnit.MILLISECONDS.timedWait(this, 50);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
