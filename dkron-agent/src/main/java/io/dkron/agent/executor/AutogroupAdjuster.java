package io.dkron.agent.executor;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lowers the priority of runs where the kernel schedules by session. With autogroups each session gets an equal share
 * of the processors, and a process's nice value counts only within its session. Each run is a session, so twelve busy
 * runs would leave the node a thirteenth. See "The autogroup feature" in sched(7). Safe for many threads.
 */
final class AutogroupAdjuster {
    private static final Logger LOG = System.getLogger(AutogroupAdjuster.class.getName());
    private static final Path ENABLED = Path.of("/proc/sys/kernel/sched_autogroup_enabled");

    /** Without CAP_SYS_ADMIN, the kernel accepts one change in 100 ms on the whole machine. Shorter runs cost nothing. */
    private static final Duration INTERVAL = Duration.ofMillis(110);

    /** Failures in a row after which the kernel evidently does not allow it, and a run is left as it is. */
    private static final int MAX_FAILURES = 50;

    private final Queue<ShellRun> pending = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ScheduledExecutorService workers;
    private final int nice;
    private final boolean needed;
    private int failures; // of the one task that is scheduled at a time
    private boolean warned;

    AutogroupAdjuster(ScheduledExecutorService workers, int nice) {
        this.workers = workers;
        this.nice = nice;
        this.needed = nice > 0 && enabled();
    }

    private static boolean enabled() {
        try {
            return Files.exists(ENABLED) && Files.readAllLines(ENABLED).contains("1");
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "autogroups taken as disabled", e);
            return false;
        }
    }

    /** Lowers the priority of the run's session as soon as it has one. */
    void add(ShellRun run) {
        if (needed) {
            pending.add(run);
            schedule();
        }
    }

    private void schedule() {
        if (!pending.isEmpty() && scheduled.compareAndSet(false, true)) {
            try {
                workers.schedule(this::adjustPending, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                pending.clear(); // the node stops
            }
        }
    }

    private void adjustPending() {
        try {
            pending.removeIf(run -> run.result().toCompletableFuture().isDone());
            for (int left = pending.size(); left > 0; left--) {
                ShellRun run = pending.remove();
                try {
                    if (!adjust(run)) {
                        pending.add(run);
                    }
                } catch (IOException e) {
                    failed(run, e);
                    return;
                }
            }
        } finally {
            scheduled.set(false);
            schedule();
        }
    }

    /** @return false if the run has not started yet */
    private boolean adjust(ShellRun run) throws IOException {
        Optional<ProcessTable.Entry> first = run.first();
        if (first.isEmpty()) {
            return false;
        }
        Optional<ProcessTable.Entry> now = ProcessTable.find(first.get().pid()).filter(first.get()::isSame);
        if (now.isEmpty()) {
            return true;
        }
        Path group = Path.of("/proc", Long.toString(now.get().pid()), "autogroup");
        Files.writeString(group, Integer.toString(nice), StandardOpenOption.WRITE);
        failures = 0;
        return true;
    }

    private void failed(ShellRun run, IOException cause) {
        if (++failures < MAX_FAILURES) {
            pending.add(run);
        } else if (!warned) {
            warned = true;
            LOG.log(
                    Level.WARNING,
                    "job-nice may have no effect: the autogroup of a run cannot be changed: {0}",
                    cause.toString());
        }
    }
}
