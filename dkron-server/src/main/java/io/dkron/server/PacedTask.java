package io.dkron.server;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats work, with a pause that is chosen anew after each turn. Safe for many threads. */
final class PacedTask {
    private static final System.Logger LOG = System.getLogger(PacedTask.class.getName());

    private final ScheduledExecutorService timer;
    private final Runnable work;
    private final Supplier<Duration> pause;
    private volatile boolean stopped;

    /** Neither the work nor the pause may throw. */
    PacedTask(ScheduledExecutorService timer, Runnable work, Supplier<Duration> pause) {
        this.timer = timer;
        this.work = work;
        this.pause = pause;
    }

    void start() {
        try {
            var unused = timer.schedule(this::turn, pause.get().toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "the timer has stopped", e);
        }
    }

    void stop() {
        stopped = true;
    }

    private void turn() {
        if (!stopped) {
            work.run();
            start();
        }
    }
}
