package io.dkron.server.backup;

import io.dkron.core.backup.BackupException;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Passes the commits that reach this server on to running backups, and knows whether a restore is unfinished. It never
 * makes a commit wait: a backup that falls behind fails. Safe for many threads.
 */
public final class CommitFeed implements BatchListener {
    private final Keys keys;
    private final Store store;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private volatile Optional<String> incomplete = Optional.empty();

    public CommitFeed(Keys keys, Store store) {
        this.keys = keys;
        this.store = store;
    }

    /** Why the store is incomplete and has no leader, for the user; empty if it is complete. */
    public Optional<String> incomplete() {
        return incomplete;
    }

    /** @param maxBytes of the commits that may wait for the subscriber */
    Subscription subscribe(long maxBytes) {
        Subscription subscription = new Subscription(maxBytes);
        subscriptions.add(subscription);
        return subscription;
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        if (batch.writes().containsKey(keys.copying())) {
            incomplete = batch.writes().get(keys.copying()).map(CopyMarker::problem);
        }
        subscriptions.forEach(subscription -> subscription.add(batch));
    }

    @Override
    public void replaced(long index) {
        subscriptions.forEach(subscription -> subscription.fail("this server lost track of the leader's commits"));
        incomplete = store.get(keys.copying()).map(Entry::value).map(CopyMarker::problem);
    }

    /** The commits since a moment, in order. */
    final class Subscription implements AutoCloseable {
        private final long maxBytes;
        private final Deque<Batch> waiting = new ArrayDeque<>(); // guarded by this
        private long bytes; // guarded by this
        private Optional<String> failure = Optional.empty(); // guarded by this

        private Subscription(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        private synchronized void add(Batch batch) {
            if (failure.isPresent() || batch.writes().isEmpty()) {
                return;
            }
            waiting.add(batch);
            bytes += size(batch);
            if (bytes > maxBytes && waiting.size() > 1) {
                fail("the cluster writes faster than the backup is read");
            }
            notifyAll();
        }

        private synchronized void fail(String reason) {
            failure = failure.or(() -> Optional.of(reason));
            waiting.clear();
            notifyAll();
        }

        /**
         * The next commit; empty if none came in that time.
         *
         * @throws BackupException if commits were lost
         */
        synchronized Optional<Batch> poll(Duration timeout) throws InterruptedException {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (waiting.isEmpty() && failure.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
            if (failure.isPresent()) {
                throw new BackupException(BackupException.Reason.UNAVAILABLE, failure.get());
            }
            Optional<Batch> next = Optional.ofNullable(waiting.poll());
            bytes -= next.map(CommitFeed::size).orElse(0L);
            return next;
        }

        @Override
        public void close() {
            subscriptions.remove(this);
        }
    }

    private static long size(Batch batch) {
        return batch.writes().entrySet().stream()
                .mapToLong(write -> 100L // the entry itself
                        + write.getKey().length()
                        + write.getValue().map(value -> value.length).orElse(0))
                .sum();
    }
}
