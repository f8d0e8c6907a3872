package io.dkron.server;

import io.dkron.agent.log.RateLimitedLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes the work of a server's runs tasks of the container's managed executor, whose concurrency policy limits them. Never
 * drops work. Safe for many threads.
 *
 * <p>Liberty runs a submitted task on the pool that serves requests. That pool has one queue and adds threads only slowly,
 * so runs that block would starve requests, and a flood of requests would delay runs. But it runs the task of an untimed
 * {@code invokeAll} on the calling thread, if the policy has room. So each task is invoked from a thread that is kept for
 * runs. Only a task that had to wait for room gets a thread of the pool.
 *
 * <p>Scheduled work bypasses the policy: a timeout must be able to end the runs that fill it.
 */
final class ManagedRunExecutor extends EndlessExecutor implements ScheduledExecutorService {
    private static final Logger LOG = System.getLogger(ManagedRunExecutor.class.getName());

    private final ExecutorService managed;
    private final Executor callers;
    private final ScheduledExecutorService timer;
    private final RateLimitedLog refusals = new RateLimitedLog(System::nanoTime);

    /**
     * @param callers the threads that invoke the tasks; must never refuse work
     * @param timer runs scheduled work
     */
    ManagedRunExecutor(ExecutorService managed, Executor callers, ScheduledExecutorService timer) {
        this.managed = Objects.requireNonNull(managed, "managed");
        this.callers = Objects.requireNonNull(callers, "callers");
        this.timer = Objects.requireNonNull(timer, "timer");
    }

    @Override
    public void execute(Runnable work) {
        Task task = new Task(Objects.requireNonNull(work, "work"));
        callers.execute(() -> invoke(task));
    }

    private void invoke(Task task) {
        String reason = "it was cancelled before it started";
        try {
            managed.invokeAll(List.of(task));
        } catch (RejectedExecutionException | IllegalStateException e) { // a full queue, or the application stops
            reason = e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Its run is accepted and would never end without it.
        if (task.claim()) {
            if (refusals.allows("refused")) {
                LOG.log(Level.WARNING, "managed executor refused a task, it runs anyway reason=\"{0}\"", reason);
            }
            task.run();
        }
    }

    /** Work that is done once, by whoever claims it first. */
    private static final class Task implements Callable<Void> {
        private final Runnable work;
        private final AtomicBoolean claimed = new AtomicBoolean();

        Task(Runnable work) {
            this.work = work;
        }

        boolean claim() {
            return claimed.compareAndSet(false, true);
        }

        void run() {
            try {
                work.run();
            } catch (RuntimeException | Error e) { // nobody reads the task's future
                LOG.log(Level.ERROR, "work failed unexpectedly", e);
            }
        }

        @Override
        public Void call() {
            if (claim()) {
                run();
            }
            return null;
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
        return timer.schedule(work, delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
        return timer.schedule(work, delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable work, long delay, long period, TimeUnit unit) {
        return timer.scheduleAtFixedRate(work, delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable work, long delay, long pause, TimeUnit unit) {
        return timer.scheduleWithFixedDelay(work, delay, pause, unit);
    }
}
