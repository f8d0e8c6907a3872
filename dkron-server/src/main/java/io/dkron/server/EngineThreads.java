package io.dkron.server;

import io.dkron.agent.log.RateLimitedLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The threads of everything that must go on while clients are slow: dispatch, reports, RPC, store, Raft, timers. The
 * container creates them, so that they may use its resources, but they do not come from the pool that serves requests.
 *
 * <p>A thread is created if all others are busy, and ends when it was idle for a while. The one that became idle last
 * gets the next work, so periodic work keeps only a few alive. Usually {@link #USUAL} may run; other work waits. Work
 * that blocks for long, such as runs of plug-ins, could hold them all. So work that has waited for a second gets one
 * more thread, up to {@link #MOST}; this is looked at whenever work arrives, which the server's own periodic work does
 * twice a second. Never refuses work. Safe for many threads.
 */
final class EngineThreads extends EndlessExecutor {
    private static final Logger LOG = System.getLogger(EngineThreads.class.getName());

    /** Enough for short waits for disk, store and other nodes; an agent has as many. */
    static final int USUAL = 24;

    static final int MOST = 256;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int RESERVE = 4;
    private static final int IDLE_SECONDS = 10;
    private static final int ADMIT_INTERVAL_MILLIS = 500;

    private record Waiting(Runnable work, long since) {}

    private final ThreadPoolExecutor threads;
    private final RateLimitedLog log = new RateLimitedLog(System::nanoTime);
    private final LongSupplier nanoTime;
    private final Consumer<Runnable> later;
    private final Deque<Waiting> waiting = new ArrayDeque<>(); // guarded by this, as the next fields
    private int running;
    private boolean recheckScheduled;

    /** @param container creates the threads, until its application stops */
    EngineThreads(ThreadFactory container, LongSupplier nanoTime) {
        this(container, nanoTime, recheck -> {});
    }

    /** @param later runs a task once, after a pause; called only while work waits, so that an idle server sleeps */
    EngineThreads(ThreadFactory container, LongSupplier nanoTime, Consumer<Runnable> later) {
        this.later = Objects.requireNonNull(later, "later");
        Objects.requireNonNull(container, "container");
        this.nanoTime = Objects.requireNonNull(nanoTime, "nanoTime");
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE, // the limits are ours
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                work -> thread(container, work));
    }

    /** A further set, without periodic work. @param timer lets work that has waited get more threads */
    static EngineThreads growingBy(ScheduledExecutorService timer, ThreadFactory container) {
        return new EngineThreads(container, System::nanoTime, recheck -> {
            try {
                var unused = timer.schedule(recheck, ADMIT_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) { // the waiting work still gets the next free thread
                LOG.log(Level.DEBUG, "the timer has stopped", e);
            }
        });
    }

    /** Keeps a few threads until the result is closed, since none can be started at a limit on processes. */
    AutoCloseable reserve() {
        threads.setCorePoolSize(RESERVE);
        threads.prestartAllCoreThreads();
        return () -> threads.setCorePoolSize(0);
    }

    private static Thread thread(ThreadFactory container, Runnable work) {
        Thread thread;
        try {
            thread = container.newThread(work);
            thread.setName("dkron-work");
        } catch (IllegalStateException | IllegalThreadStateException e) { // the last work of an application that stops
            LOG.log(Level.DEBUG, "the container creates no more threads", e);
            thread = new Thread(work, "dkron-last-work");
        }
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable work) {
        Objects.requireNonNull(work, "work");
        long now = nanoTime.getAsLong();
        synchronized (this) {
            waiting.add(new Waiting(work, now));
        }
        admit();
    }

    /** Begins the waiting work that may have a thread by now. */
    private void admit() {
        long now = nanoTime.getAsLong();
        Optional<Waiting> next = admitted(now);
        while (next.isPresent() && begin(next.get())) {
            next = admitted(now);
        }
        if (claimRecheck()) {
            later.accept(this::recheck);
        }
    }

    private synchronized boolean claimRecheck() {
        if (recheckScheduled || waiting.isEmpty()) {
            return false;
        }
        recheckScheduled = true;
        return true;
    }

    private void recheck() {
        synchronized (this) {
            recheckScheduled = false;
        }
        admit();
    }

    /** The oldest work, if it may have one more thread. */
    private synchronized Optional<Waiting> admitted(long now) {
        Waiting oldest = waiting.peek();
        if (oldest == null || running >= (now - oldest.since() < PATIENCE_NANOS ? USUAL : MOST)) {
            return Optional.empty();
        }
        running++;
        return Optional.of(waiting.remove());
    }

    /** Returns false if no thread can be started. The work then waits, since a dropped periodic task never runs again. */
    private boolean begin(Waiting first) {
        try {
            threads.execute(() -> work(first.work()));
            return true;
        } catch (RuntimeException | Error e) {
            synchronized (this) {
                running--;
                waiting.addFirst(first);
            }
            if (log.allows("no thread")) {
                LOG.log(Level.WARNING, "thread not started, work waits; check the limits on processes and memory", e);
            }
            return false;
        }
    }

    private void work(Runnable first) {
        Optional<Runnable> next = Optional.of(first);
        while (next.isPresent()) {
            try {
                next.get().run();
            } catch (RuntimeException | Error e) {
                LOG.log(Level.ERROR, "work failed unexpectedly", e);
            }
            Thread.interrupted(); // was meant for the work that has ended
            next = next();
        }
    }

    private synchronized Optional<Runnable> next() {
        Waiting next = waiting.poll();
        if (next == null) {
            running--;
            return Optional.empty();
        }
        return Optional.of(next.work());
    }
}
