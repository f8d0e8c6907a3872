package io.dkron.agent.executor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The supervising shells of a node. A run goes to an idle one; more are started while runs wait and nothing moves, so
 * that a burst of short commands is worked off by a few shells and long ones get a shell each. A shell outlives the
 * node: it writes down how its run ended, and ends with it. Safe for many threads.
 *
 * <p>Starting a process from Java costs some 3 ms and a thread that waits for it; a shell that is there forks for less.
 *
 * <p>While processes cannot be started, only {@link #probe} adds shells, and accepted runs wait.
 */
final class SupervisorPool implements AutoCloseable {
    private static final Logger LOG = System.getLogger(SupervisorPool.class.getName());
    private static final int FEW = Math.max(2, Runtime.getRuntime().availableProcessors());
    private static final int KEPT_IDLE = 4 * FEW;
    private static final int AT_ONCE = 16;
    private static final long STALLED_MILLIS = 20;
    private static final Duration MAX_STANDSTILL = Duration.ofMinutes(1);

    private final SupervisorDirectory directory;
    private final SupervisorLauncher launcher;
    private final SupervisorEvents events;
    private final ScheduledExecutorService workers;
    private final StartMonitor monitor;
    private final Map<Integer, Supervisor> all = new HashMap<>();
    private final Deque<Supervisor> idle = new ArrayDeque<>();
    private final Deque<ShellRun> waiting = new ArrayDeque<>();
    private int lastNumber;
    private int starting;
    private int growth = FEW;
    private long movements;
    private Optional<Instant> stillSince = Optional.empty();
    private boolean watching;
    private boolean closed;

    /**
     * @param runs the directory that holds the runs' own
     * @param nice of the shells, and so of all that they start
     */
    SupervisorPool(Path runs, ScheduledExecutorService workers, int nice, StartMonitor monitor) throws IOException {
        this.monitor = monitor;
        this.workers = workers;
        this.directory = new SupervisorDirectory(runs);
        this.launcher = new SupervisorLauncher(directory, nice);
        this.events =
                new SupervisorEvents(directory.events(), words -> event(words).ifPresent(ShellRun::supervisorDone));
        events.start();
    }

    /** Whether the machine was restarted since a node last ran here: what ran then is gone. */
    boolean rebooted() {
        return directory.rebooted();
    }

    /** Writes what the shells execute. */
    OrderScript orderScript() {
        return launcher.orderScript();
    }

    /** Hands a prepared run to a shell, now or when one is free. */
    synchronized void submit(ShellRun run) {
        monitor.trouble().ifPresent(run::blockedBy);
        waiting.add(run);
        assign();
        if (!waiting.isEmpty()) {
            if (all.size() + starting < FEW && monitor.trouble().isEmpty()) {
                grow(1);
            }
            watch();
        }
    }

    private void assign() {
        while (!waiting.isEmpty() && !idle.isEmpty()) {
            Supervisor supervisor = idle.poll();
            ShellRun run = waiting.poll();
            try {
                supervisor.order(run);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "supervisor lost, its pipe is broken number=" + supervisor.number(), e);
                supervisor.done();
                remove(supervisor);
                waiting.addFirst(run);
            }
        }
    }

    private void grow(int count) {
        starting += count;
        for (int i = 0; i < count; i++) {
            int number = ++lastNumber;
            try {
                workers.execute(() -> start(number));
            } catch (RejectedExecutionException e) {
                starting -= count - i;
                return; // the node stops
            }
        }
    }

    private void start(int number) {
        Optional<Supervisor> made = Optional.empty();
        try {
            Supervisor supervisor = launcher.prepare(number);
            made = Optional.of(supervisor);
            synchronized (this) {
                all.put(number, supervisor);
                if (closed) { // since this began
                    remove(supervisor);
                    return;
                }
            }
            launcher.start(supervisor);
        } catch (IOException e) {
            synchronized (this) {
                if (!closed) {
                    cannotStart(String.valueOf(e.getMessage()));
                }
                // The shell may have started although Java had no thread to wait for it.
                if (made.isEmpty() || (all.containsKey(number) && !made.get().isReady())) {
                    starting--;
                    made.ifPresent(this::remove);
                }
            }
        }
    }

    /** @return the text that refusals and the waiting runs give as their cause */
    private String cannotStart(String cause) {
        String trouble = monitor.failed(cause);
        waiting.forEach(run -> run.blockedBy(trouble));
        return trouble;
    }

    /** Finds out whether commands can start, by starting a shell. Idle ones make room for it. */
    synchronized void probe() {
        if (starting == 0 && !closed) {
            List.copyOf(idle).forEach(this::remove);
            grow(1);
        }
    }

    /** Takes out the waiting runs if none can start and no run has ended for a minute. Call it regularly. */
    synchronized List<ShellRun> overdue(Instant now) {
        stillSince = waiting.isEmpty() ? Optional.empty() : Optional.of(stillSince.orElse(now));
        if (monitor.trouble().isEmpty() || now.isBefore(stillSince.orElse(now).plus(MAX_STANDSTILL))) {
            return List.of();
        }
        List<ShellRun> overdue = List.copyOf(waiting);
        waiting.clear();
        return overdue;
    }

    /** Starts more shells while runs wait and no run has begun or ended for a while. */
    private void watch() {
        if (!watching && !closed) {
            watching = true;
            long seen = movements;
            try {
                workers.schedule(() -> stalled(seen), STALLED_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                watching = false; // the node stops
            }
        }
    }

    private synchronized void stalled(long seen) {
        watching = false;
        if (waiting.isEmpty() || closed) {
            growth = FEW;
            return;
        }
        if ((seen == movements || all.isEmpty()) && monitor.trouble().isEmpty()) {
            int more = Math.min(Math.min(waiting.size(), growth), AT_ONCE - starting);
            if (more > 0) {
                grow(more);
                growth = Math.min(2 * growth, AT_ONCE);
            }
        } else {
            growth = FEW;
        }
        watch();
    }

    /** @return the run that ended by this event */
    private synchronized Optional<ShellRun> event(String[] words) {
        Supervisor supervisor = words.length < 2 ? null : all.get(Integer.parseInt(words[1]));
        if (supervisor == null) {
            return Optional.empty();
        }
        if (words[0].equals("F")) {
            supervisor.failed();
            String trouble = cannotStart("a shell could not create a process");
            supervisor.current().ifPresent(run -> run.blockedBy(trouble));
            return Optional.empty();
        }
        Optional<ShellRun> ended = Optional.empty();
        if (words[0].equals("H")) {
            starting--;
            supervisor.hello(Long.parseLong(words[2]));
            monitor.succeeded();
        } else {
            movements++;
            stillSince = Optional.empty();
            ended = supervisor.done();
        }
        idle.addFirst(supervisor);
        assign();
        dismissSurplus();
        return ended;
    }

    private void dismissSurplus() {
        while (idle.size() > KEPT_IDLE || closed && !idle.isEmpty()) {
            remove(idle.pollLast());
        }
    }

    private void remove(Supervisor supervisor) {
        all.remove(supervisor.number());
        idle.remove(supervisor);
        try {
            supervisor.dismiss();
            Files.deleteIfExists(directory.orders(supervisor.number()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Finds shells that were killed, or could not start a process.
     *
     * @return their runs, whose ends no supervisor will report
     */
    synchronized List<ShellRun> lost() {
        List<ShellRun> lost = new ArrayList<>();
        for (Supervisor supervisor : List.copyOf(all.values())) {
            if (supervisor.isDead()) {
                if (supervisor.hasFailed()) {
                    supervisor.current().ifPresent(run -> run.files().releaseUnusedClaim());
                } else if (!supervisor.isReady()) {
                    cannotStart("a shell did not report that it had started");
                } else {
                    LOG.log(Level.WARNING, "supervisor died, its run goes on number=" + supervisor.number());
                }
                starting -= supervisor.isReady() ? 0 : 1;
                supervisor.done().ifPresent(lost::add);
                remove(supervisor);
            }
        }
        return lost;
    }

    /** Lets the shells end, each after its run. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            dismissSurplus();
        }
        try {
            events.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        synchronized (this) {
            for (Supervisor supervisor : List.copyOf(all.values())) {
                remove(supervisor);
            }
        }
    }
}
