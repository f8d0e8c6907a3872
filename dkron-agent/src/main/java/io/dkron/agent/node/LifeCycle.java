package io.dkron.agent.node;

import io.dkron.agent.process.RepeatedTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Starts parts in order and stops them in reverse, as a checked state machine: new, starting, running, stopping,
 * stopped. A part that fails to start stops the ones before it. Each part is stopped once, whatever others throw.
 * Starting and stopping never happen at the same time.
 */
public final class LifeCycle {
    private static final Logger LOG = System.getLogger(LifeCycle.class.getName());

    /** The state of a life cycle. */
    public enum State {
        NEW,
        STARTING,
        RUNNING,
        STOPPING,
        STOPPED
    }

    /** Starts or stops a part. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    private record Part(String name, AutoCloseable stop) {}

    private final String name;
    private final Deque<Part> started = new ArrayDeque<>();
    private volatile State state = State.NEW;

    public LifeCycle(String name) {
        this.name = Objects.requireNonNull(name, "name");
    }

    public State state() {
        return state;
    }

    /** Begins starting. @throws IllegalStateException unless new */
    public synchronized void begin() {
        move(State.NEW, State.STARTING);
    }

    /**
     * Starts a part and remembers how to stop it.
     *
     * @throws IllegalStateException unless starting, or when the part does not start; the parts before it are stopped
     */
    public synchronized void start(String part, Action start, Action stop) {
        if (state != State.STARTING) {
            throw new IllegalStateException(name + ": " + part + " cannot start while " + state);
        }
        try {
            start.run();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            stopAll();
            throw new IllegalStateException(name + ": " + part + " did not start: " + e.getMessage(), e);
        }
        add(part, stop::run);
    }

    /**
     * Remembers how to stop a part that the caller has started. If the life cycle has stopped meanwhile, the part is
     * stopped at once.
     */
    public synchronized void add(String part, AutoCloseable stop) {
        started.push(new Part(Objects.requireNonNull(part, "part"), Objects.requireNonNull(stop, "stop")));
        if (state == State.STOPPED) {
            stopParts();
        }
    }

    /**
     * Starts work that is done again and again, with this pause between two turns.
     *
     * @param end follows the last turn
     */
    public void repeat(String part, ScheduledExecutorService later, Duration each, Runnable work, Runnable end) {
        AtomicReference<ScheduledFuture<?>> working = new AtomicReference<>();
        start(
                part,
                () -> working.set(later.scheduleWithFixedDelay(
                        new RepeatedTask(part, work), each.toMillis(), each.toMillis(), TimeUnit.MILLISECONDS)),
                () -> {
                    working.get().cancel(false);
                    end.run();
                });
    }

    /** All parts are started. @throws IllegalStateException unless starting */
    public synchronized void running() {
        move(State.STARTING, State.RUNNING);
    }

    /** Stops every started part in reverse order; a second call does nothing. */
    public synchronized void stop() {
        if (state != State.STOPPED) {
            stopAll();
        }
    }

    private void stopAll() {
        state = State.STOPPING;
        stopParts();
        state = State.STOPPED;
    }

    private void stopParts() {
        while (!started.isEmpty()) {
            Part part = started.pop();
            try {
                part.stop().close();
            } catch (Exception e) { // declared so by AutoCloseable
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                LOG.log(Level.WARNING, "part did not stop name=" + part.name(), e);
            }
        }
    }

    private void move(State from, State to) {
        if (state != from) {
            throw new IllegalStateException(name + ": cannot be " + to + " after " + state + ", only after " + from);
        }
        state = to;
    }
}
