package io.dkron.server.leader;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.core.cluster.Trust;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Store;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The only thread of a server that writes to its store. So at most one commit is in flight (protocol P4), and a
 * takeover never competes with a commit of its own server. A takeover is repeated, with growing pauses, until it
 * succeeds or another server may lead. A takeover soon after the last one waits too, so that an error that returns at
 * once does not cause a busy loop. The {@link Election} decides whether this node may lead; its decisions reach the
 * engine in order with all other events.
 */
public final class StoreWriter implements Runnable {
    static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);
    private static final long SOON = Duration.ofSeconds(10).toNanos();

    private static final Logger LOG = System.getLogger(StoreWriter.class.getName());

    /**
     * Takes the leadership: raises the term in the store and reads what a leader must know.
     *
     * @see io.dkron.core.engine.Takeover
     */
    @FunctionalInterface
    public interface Taking {
        /**
         * @return creates the event for the engine, elected or rolled back
         * @throws OvertakenException if another node was faster; the call is repeated while this one may lead
         * @throws RuntimeException if the store does not allow it now; the call is repeated
         */
        Function<Instant, Event> take();

        /** Why this node does not lead although the last call of {@link #take} threw nothing; empty if it leads. */
        default Optional<String> refused() {
            return Optional.empty();
        }
    }

    /** Another node took the leadership, or still has it. The store works. */
    public static final class OvertakenException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public OvertakenException(String message) {
            super(message);
        }
    }

    private sealed interface Work {
        record Commit(Effect.Commit effect) implements Work {}

        record Take(String reason, boolean elected, boolean atOnce) implements Work {}

        record Depose(String reason) implements Work {}

        record Exclusive(String reason, Consumer<Store> task, CompletableFuture<Void> done) implements Work {}

        record End() implements Work {}
    }

    private final Store store;
    private final Taking taking;
    private final Trust trust;
    private final LongSupplier nanoTime;
    private final Consumer<Function<Instant, Event>> engine;
    // The engine has one commit or takeover in flight, so this never holds more than a few.
    private final BlockingQueue<Work> queue = new LinkedBlockingQueue<>();
    private final AtomicBoolean exclusiveWaits = new AtomicBoolean();
    private volatile boolean stopping;
    private volatile boolean eligible;
    private volatile Optional<String> trouble = Optional.of("this server is starting");
    private volatile Thread thread;
    private volatile OptionalLong commitSent = OptionalLong.empty();
    private Duration pause = FIRST_PAUSE;
    private long lastTaken;
    private boolean taken;
    private final RateLimitedLog failures;
    private final Runnable electionFailed;

    /**
     * @param trust the lease: begins with each election, is renewed by each commit, ends with the leadership
     * @param engine receives the outcomes of commits and takeovers; never refuses one
     * @param electionFailed called once for each election after which the first takeover fails
     */
    public StoreWriter(
            Store store,
            Taking taking,
            Trust trust,
            LongSupplier nanoTime,
            Consumer<Function<Instant, Event>> engine,
            Runnable electionFailed) {
        this.store = Objects.requireNonNull(store, "store");
        this.taking = Objects.requireNonNull(taking, "taking");
        this.trust = Objects.requireNonNull(trust, "trust");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        this.engine = Objects.requireNonNull(engine, "engine");
        this.failures = new RateLimitedLog(nanoTime);
        this.electionFailed = Objects.requireNonNull(electionFailed, "electionFailed");
    }

    /** Commits a batch. Returns at once; the engine gets the outcome as an event. */
    public void commit(Effect.Commit effect) {
        queue.add(new Work.Commit(effect));
    }

    /** This node may lead from now on: starts a takeover. Returns at once; the engine gets the outcome as an event. */
    public void elected(String reason) {
        trust.begun(nanoTime.getAsLong());
        eligible = true;
        trouble = Optional.of(reason);
        queue.add(new Work.Take(reason, true, true));
    }

    /** This node may no longer lead: ends a takeover in progress. Returns at once; the engine gets an event. */
    public void deposed(String reason) {
        eligible = false;
        trust.ended();
        trouble = Optional.of(reason);
        queue.add(new Work.Depose(reason));
    }

    /**
     * Starts another takeover, repeated until it succeeds or this node may no longer lead. Returns at once; the engine
     * gets the outcome as an event.
     *
     * @param atOnce without the pause that follows a recent takeover
     */
    public void take(String reason, boolean atOnce) {
        trouble = Optional.of(reason);
        queue.add(new Work.Take(reason, false, atOnce));
    }

    /**
     * Ends the engine's leadership, runs a task that writes to the store in its place, and starts a takeover. It also
     * runs while takeovers fail, since it may be what mends the store. The task must raise the term and fence its
     * commits. They fail once this node may no longer lead, or stops.
     *
     * @param reason why this node does not lead meanwhile
     * @return completes when the task has ended, with its exception if it threw one; with an {@link OvertakenException}
     *     if it did not begin
     */
    public CompletableFuture<Void> withoutEngine(String reason, Consumer<Store> task) {
        Work.Exclusive work = new Work.Exclusive(reason, task, new CompletableFuture<>());
        exclusiveWaits.set(true);
        queue.add(work);
        if (stopping) {
            refuseExclusive();
        }
        return work.done();
    }

    /** Whether this node may lead. */
    public boolean eligible() {
        return eligible;
    }

    /** Whether a commit of the engine has been in flight for longer than this. */
    public boolean commitExceeds(Duration limit) {
        OptionalLong sent = commitSent;
        return sent.isPresent() && nanoTime.getAsLong() - sent.getAsLong() > limit.toNanos();
    }

    /** Why this node does not lead; empty while it does. */
    public Optional<String> trouble() {
        return trouble;
    }

    /**
     * Runs until {@link #stop}; to be called once, on a thread of its own.
     *
     * @throws Error if it makes the process unreliable, for instance when memory runs out
     */
    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            while (!stopping) {
                Work work = queue.take();
                switch (work) {
                    case Work.Commit commit -> perform(commit.effect());
                    case Work.Take take -> lead(take);
                    case Work.Exclusive exclusive -> perform(exclusive);
                    case Work.Depose depose -> engine.accept(now -> new Event.Deposed(now, depose.reason()));
                    case Work.End _ -> {} // only wakes this thread
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thread = null;
            stopping = true;
            refuseExclusive();
        }
    }

    private void refuseExclusive() {
        for (Work work : queue) {
            if (work instanceof Work.Exclusive exclusive && queue.remove(work)) {
                exclusive.done().completeExceptionally(new OvertakenException("the node is shutting down"));
            }
        }
    }

    /** Ends after the commit in flight. */
    public void stop() {
        stopping = true;
        queue.add(new Work.End());
    }

    private void perform(Effect.Commit effect) {
        CommitResult result;
        long sent = nanoTime.getAsLong();
        commitSent = OptionalLong.of(sent);
        try {
            result = store.commit(effect.batch());
        } catch (RuntimeException | Error e) {
            passOn(e);
            LOG.log(Level.ERROR, "store threw on commit", e);
            result = new CommitResult.Unknown(e.toString());
        }
        commitSent = OptionalLong.empty();
        if (result instanceof CommitResult.Committed) {
            trust.acknowledged(sent);
        }
        engine.accept(toEvent(result, effect.sequence()));
    }

    private void perform(Work.Exclusive work) {
        exclusiveWaits.set(false);
        if (!eligible) {
            work.done().completeExceptionally(new OvertakenException("this server is no longer elected"));
            return;
        }
        trouble = Optional.of(work.reason());
        engine.accept(now -> new Event.Deposed(now, work.reason()));
        try {
            work.task().accept(new ElectedStore(store, () -> eligible && !stopping, trust, nanoTime));
            work.done().complete(null);
        } catch (RuntimeException | Error e) {
            work.done().completeExceptionally(e);
            passOn(e);
        }
        if (eligible) {
            queue.add(new Work.Take(work.reason(), false, false));
        }
    }

    private void lead(Work.Take work) throws InterruptedException {
        if (!work.atOnce() && taken && nanoTime.getAsLong() - lastTaken < SOON) {
            pause();
        } else {
            pause = FIRST_PAUSE;
        }
        boolean counts = work.elected();
        while (!stopping && eligible) {
            if (exclusiveWaits.get()) {
                return; // another takeover follows that task
            }
            try {
                Function<Instant, Event> event = taking.take();
                taken = true;
                lastTaken = nanoTime.getAsLong();
                succeeded();
                engine.accept(event);
                return;
            } catch (OvertakenException e) {
                trouble = Optional.of(e.getMessage());
                LOG.log(Level.DEBUG, "leadership not taken", e);
                pause();
            } catch (RuntimeException | Error e) {
                passOn(e);
                String reason = e instanceof Error ? e.toString() : String.valueOf(e.getMessage());
                trouble = Optional.of(reason);
                if (counts) {
                    electionFailed.run();
                    counts = false;
                }
                failures.write(
                        "takeover",
                        omitted -> LOG.log(
                                Level.ERROR,
                                "takeover failed, trying again error=\"{1}\" trigger=\"{0}\" failures-not-logged={2}",
                                work.reason(),
                                reason,
                                Long.toString(omitted)));
                pause();
            }
        }
        // The engine waits for an answer to each takeover; if it gets this event twice, no harm is done.
        engine.accept(now -> new Event.Deposed(now, "another server may lead"));
    }

    /** @throws Error the argument, if it makes the process unreliable */
    private static void passOn(Throwable failure) {
        if (failure instanceof Error error && !Failures.isHarmless(error)) {
            throw error;
        }
    }

    private void succeeded() {
        trouble = taking.refused();
        if (!eligible) { // deposed meanwhile: its event follows
            trouble = Optional.of("another server may lead");
        }
    }

    private void pause() throws InterruptedException {
        Thread.sleep(pause.toMillis());
        pause = pause.multipliedBy(2).compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause.multipliedBy(2);
    }

    /** Converts the outcome of a commit into an event for the engine. */
    private static Function<Instant, Event> toEvent(CommitResult result, long sequence) {
        return switch (result) {
            case CommitResult.Committed(long version) -> now -> new Event.Committed(now, sequence, version);
            case CommitResult.Refused(String key, long actual) -> {
                String reason = "refused: " + key + " has version " + actual;
                yield now -> new Event.CommitLost(now, sequence, reason, Optional.of(key));
            }
            case CommitResult.Failed(String reason) -> now -> new Event.CommitLost(now, sequence, reason);
            case CommitResult.Unknown(String reason) -> now -> new Event.CommitLost(now, sequence, reason);
        };
    }
}
