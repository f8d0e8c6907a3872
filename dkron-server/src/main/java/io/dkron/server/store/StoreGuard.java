package io.dkron.server.store;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A circuit breaker for a store. After a failure, calls fail at once with the known reason, for a pause that grows from
 * {@link #FIRST_PAUSE} to {@link #LONGEST_PAUSE}. The first call after the pause tries again, and any success closes
 * the circuit. So a store that hangs blocks one thread per pause, not one per request, and recovers without an
 * operator. Failure and recovery are logged, at most once a minute. Safe for many threads.
 */
public final class StoreGuard implements Store {
    static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = System.getLogger(StoreGuard.class.getName());

    /** An open circuit: since when, why, whether reads fail too, the pause, and when the next attempt is due. */
    private record Open(long since, String reason, boolean reads, long pause, long until) {
        Open trying(long now) {
            return new Open(since, reason, reads, pause, now + pause);
        }
    }

    /** One value, so that a commit that fails while this node's leadership ends cannot open the circuit afterwards. */
    private record Circuit(boolean writing, Optional<Open> open) {
        /** When this node stops writing, failures of its commits are forgotten. */
        Circuit writing(boolean now) {
            return new Circuit(now, now ? open : open.filter(Open::reads));
        }

        Circuit with(Optional<Open> other) {
            return new Circuit(writing, other);
        }
    }

    private final Store store;
    private final LongSupplier nanoTime;
    private final LongConsumer commitNanos;
    private final RateLimitedLog failures;
    private final AtomicBoolean failureLogged = new AtomicBoolean();
    private final AtomicReference<Circuit> circuit = new AtomicReference<>(new Circuit(true, Optional.empty()));
    private volatile boolean closing;

    /**
     * @param nanoTime a monotonic clock in nanoseconds
     * @param commitNanos receives the duration of each commit that reached the store
     */
    public StoreGuard(Store store, LongSupplier nanoTime, LongConsumer commitNanos) {
        this.store = Objects.requireNonNull(store, "store");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        this.failures = new RateLimitedLog(nanoTime);
        this.commitNanos = Objects.requireNonNull(commitNanos, "commitNanos");
    }

    @Override
    public Optional<Entry> get(String key) {
        return read(() -> store.get(key));
    }

    @Override
    public List<Entry> getAll(Set<String> keys) {
        return read(() -> store.getAll(keys));
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        return read(() -> store.list(prefix, after, limit));
    }

    @Override
    public Limits limits() {
        return store.limits();
    }

    @Override
    public CommitResult commit(Batch batch) {
        Optional<String> refused = refusal();
        if (refused.isPresent()) {
            return new CommitResult.Failed(refused.get());
        }
        long start = nanoTime.getAsLong();
        CommitResult result = store.commit(batch);
        commitNanos.accept(nanoTime.getAsLong() - start);
        Optional<String> failure = failure(result);
        if (failure.isEmpty()) {
            succeeded();
        } else {
            failed(failure.get(), false);
        }
        return result;
    }

    /**
     * Sets whether this node writes. While another server leads, a failed commit says nothing about the store, and
     * earlier failures of commits are forgotten.
     */
    public void writing(boolean now) {
        circuit.updateAndGet(old -> old.writing(now));
    }

    /** The node is about to close the store. Calls that fail from now on are no outage, and are not logged as one. */
    public void closing() {
        closing = true;
    }

    /** What the last calls showed; if they succeeded, what the store itself says. */
    @Override
    public Health health() {
        Optional<String> trouble = trouble();
        if (trouble.isPresent()) {
            return Health.down(trouble.get());
        }
        Health seen = store.health();
        if (!seen.up()) {
            failed(seen.detail(), true);
        }
        return seen;
    }

    /** Why the last calls failed; empty if the store answers. Does not call the store. */
    public Optional<String> trouble() {
        return circuit.get().open().map(Open::reason);
    }

    private <T> T read(Supplier<T> call) {
        // A store with a full disk can still read, so a failed commit does not stop reads.
        boolean suspect = circuit.get().open().filter(Open::reads).isPresent();
        if (suspect) {
            Optional<String> refused = refusal();
            if (refused.isPresent()) {
                throw new StoreException(refused.get());
            }
        }
        T value;
        try {
            value = call.get();
        } catch (StoreException e) {
            failed(String.valueOf(e.getMessage()), true);
            throw e;
        }
        if (suspect) {
            succeeded();
        }
        return value;
    }

    private static Optional<String> failure(CommitResult result) {
        return switch (result) {
            case CommitResult.Committed _, CommitResult.Refused _ -> Optional.empty();
            case CommitResult.Failed(String reason) -> Optional.of(reason);
            case CommitResult.Unknown(String reason) -> Optional.of(reason);
        };
    }

    /** The reason not to call the store now. After the pause it is empty for one caller, which tries again. */
    private Optional<String> refusal() {
        Circuit seen = circuit.get();
        if (seen.open().isEmpty()) {
            return Optional.empty();
        }
        Open open = seen.open().get();
        long now = nanoTime.getAsLong();
        if (now - open.until() < 0) {
            return Optional.of(open.reason());
        }
        // One caller tries; meanwhile the others get the old reason.
        return circuit.compareAndSet(seen, seen.with(Optional.of(open.trying(now))))
                ? Optional.empty()
                : Optional.of(open.reason());
    }

    private void failed(String reason, boolean reading) {
        long now = nanoTime.getAsLong();
        Circuit after = circuit.updateAndGet(old -> {
            if (!reading && !old.writing()) {
                return old;
            }
            long pause = old.open()
                    .map(o -> Math.min(o.pause() * 2, LONGEST_PAUSE.toNanos()))
                    .orElse(FIRST_PAUSE.toNanos());
            boolean reads = reading || old.open().filter(Open::reads).isPresent();
            long since = old.open().map(Open::since).orElse(now);
            return old.with(Optional.of(new Open(since, reason, reads, pause, now + pause)));
        });
        if (!reading && !after.writing()) {
            return; // another server leads, so this says nothing about the store
        }
        if (closing) {
            LOG.log(Level.DEBUG, "store call failed during shutdown reason=\"{0}\"", reason);
            return;
        }
        long since = after.open().map(Open::since).orElse(now);
        failures.write("store", omitted -> {
            failureLogged.set(true);
            LOG.log(
                    Level.ERROR,
                    "store failed reason=\"{0}\" for={1}ms failures-not-logged={2}; due jobs wait until it answers",
                    reason,
                    Long.toString((now - since) / 1_000_000),
                    Long.toString(omitted));
        });
    }

    private void succeeded() {
        Optional<Open> before =
                circuit.getAndUpdate(old -> old.with(Optional.empty())).open();
        before.ifPresent(o -> LOG.log(
                failureLogged.getAndSet(false) ? Level.INFO : Level.DEBUG,
                "store answered again after={0}ms",
                Long.toString((nanoTime.getAsLong() - o.since()) / 1_000_000)));
    }
}
