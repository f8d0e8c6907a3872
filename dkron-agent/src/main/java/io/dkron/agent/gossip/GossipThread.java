package io.dkron.agent.gossip;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The one thread that decides about members. A task that fails is logged, and the next one runs. {@link #run},
 * {@link #submit} and {@link #close} are safe for many threads; the other methods are for tasks on this thread.
 */
final class GossipThread implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final long PUBLISH_DELAY = TimeUnit.MILLISECONDS.toNanos(10);

    private final Runnable publish;
    private final GossipRuntime runtime;
    private final ScheduledExecutorService executor;
    private boolean changed;
    private boolean publishing;
    private long nextPublication;

    /** @param publish shows other threads what changed; called on this thread, once for changes that come together */
    GossipThread(GossipRuntime runtime, Runnable publish) {
        this.publish = publish;
        this.runtime = runtime;
        this.executor = runtime.threads().apply("dkron-gossip");
        this.nextPublication = runtime.now();
    }

    /** Runs a task after those that wait; after {@link #close} it does nothing. */
    void run(Runnable task) {
        try {
            executor.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "gossip is closed");
        }
    }

    /** @throws IllegalStateException after {@link #close} */
    <T> Future<T> submit(Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        try {
            executor.execute(guarded(result));
        } catch (RejectedExecutionException e) {
            throw new IllegalStateException("gossip is closed", e);
        }
        return result;
    }

    void schedule(Runnable task, long delayNanos) {
        executor.schedule(guarded(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs a task again and again, with this pause before each run. */
    void repeat(Runnable task, long pauseMillis) {
        executor.scheduleWithFixedDelay(guarded(task), pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** Something changed that other threads should see soon. */
    void changed() {
        changed = true;
    }

    /** Further changes are collected for so long, unless {@link #publish} is called. */
    void pausePublishing(long nanos) {
        nextPublication = runtime.now() + nanos;
    }

    /** Publishes now what changed. */
    void publish() {
        publishing = false;
        changed = false;
        publish.run();
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
                if (changed && !publishing) {
                    publishing = true;
                    schedule(this::publish, Math.max(PUBLISH_DELAY, nextPublication - runtime.now()));
                }
            } catch (RejectedExecutionException e) {
                LOG.log(Level.DEBUG, "gossip is closed");
            } catch (RuntimeException | Error e) {
                LOG.log(Level.ERROR, "gossip task failed", e); // the next task must run
            }
        };
    }

    /** Ends at once; tasks that wait are dropped. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
