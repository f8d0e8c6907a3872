package io.dkron.worker;

import io.dkron.client.DkronException;
import io.dkron.client.Task;
import io.dkron.worker.internal.TaskApi;
import io.dkron.worker.internal.TaskChange;
import io.dkron.worker.internal.WorkerLink;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends changes of tasks on the caller's thread. Thread-safe.
 *
 * <p>A worker registers only when its application has started, so code that schedules a task during the start cannot wait for
 * a new job to be declared. Such a change, and all later ones of its job, are kept in memory and sent after the registration.
 */
final class TaskSender implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DkronTasks.class.getName());
    private static final Duration RETRY_FOR = Duration.ofSeconds(30);
    private static final Duration REPLICATION_LAG = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 2_000;
    private static final int MAX_DEFERRED = 10_000;

    private final Supplier<Optional<TaskApi>> api;
    private final Optional<WorkerLink> worker;
    private final Queue<TaskChange> deferred = new ArrayDeque<>();
    private volatile boolean gaveUp;
    private boolean closed;

    /**
     * @param api empty until a local worker has started; throws if none will
     * @param worker empty if this process declares no jobs
     */
    TaskSender(Supplier<Optional<TaskApi>> api, Optional<WorkerLink> worker) {
        this.api = api;
        this.worker = worker;
    }

    /** Throws if tasks have nowhere to go, so that the caller learns it before its commit. */
    void checkUsable() {
        Optional<TaskApi> unused = api.get();
    }

    void send(TaskChange change) {
        if (deferIfBehindOthers(change)) {
            return;
        }
        boolean starting = worker.filter(link -> !link.isDeclared()).isPresent();
        if (starting && api.get().isEmpty()) {
            defer(change);
            return;
        }
        try {
            apply(change, starting ? Duration.ZERO : REPLICATION_LAG);
        } catch (DkronException e) {
            if (!starting || !HttpTaskApi.isUndeclared(e)) {
                throw e;
            }
            defer(change);
        }
    }

    /** Makes a call for a change whose caller has gone on, so that only the log can tell of a failure. */
    static void logFailure(TaskChange change, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "task change may be lost, since it could not be sent " + change, e);
        }
    }

    Optional<Task> find(String name, String key) {
        return api.get().flatMap(tasks -> withRetries(() -> tasks.find(name, key), Duration.ZERO));
    }

    /** Never defers the change, since the caller needs the result: whether the key was new. */
    boolean sendNow(TaskChange change) {
        return apply(change, REPLICATION_LAG);
    }

    boolean runNow(String name, String key) {
        String id = UUID.randomUUID().toString();
        return withRetries(() -> started().runNow(name, key, id), Duration.ZERO);
    }

    private boolean apply(TaskChange change, Duration retryUndeclared) {
        return withRetries(() -> started().apply(change), retryUndeclared);
    }

    private TaskApi started() {
        return api.get().orElseThrow(() -> new IllegalStateException("the local worker has not started yet"));
    }

    /** After one call has given up, each gets one attempt until a server responds: a transaction may have many changes. */
    private <T> T withRetries(Supplier<T> call, Duration retryUndeclared) {
        long begun = System.nanoTime();
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
            try {
                T result = call.get();
                gaveUp = false;
                return result;
            } catch (DkronException e) {
                boolean mayPass = e.isTransient() || HttpTaskApi.isUndeclared(e);
                Duration limit = e.isTransient() ? RETRY_FOR : retryUndeclared;
                if (!mayPass || gaveUp || System.nanoTime() - begun >= limit.toNanos()) {
                    gaveUp = e.isTransient();
                    throw e;
                }
                pause(pauseMs, e);
            }
        }
    }

    private static void pause(long longestMs, DkronException failure) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(longestMs / 2, longestMs + 1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }

    private synchronized boolean deferIfBehindOthers(TaskChange change) {
        boolean behind = deferred.stream().anyMatch(other -> other.name().equals(change.name()));
        if (behind) {
            defer(change);
        }
        return behind;
    }

    private synchronized void defer(TaskChange change) {
        if (closed || deferred.size() >= MAX_DEFERRED) {
            throw new IllegalStateException("job " + change.name() + " is not declared yet, and no more of its tasks"
                    + " can wait in memory; schedule them once the worker has started, or use the outbox");
        }
        Instant now = Instant.now();
        deferred.add(change.timedFrom(now).orderedAt(now));
        if (deferred.size() == 1) {
            LOG.log(Level.WARNING, "tasks wait in memory until the worker has declared its jobs " + change);
            worker.orElseThrow().whenDeclared(() -> {
                Thread thread = new Thread(this::sendDeferred, "dkron-tasks-deferred");
                thread.setDaemon(true);
                thread.start();
            });
        }
    }

    private void sendDeferred() {
        Optional<TaskChange> next = firstDeferred();
        while (next.isPresent()) {
            TaskChange change = next.get();
            logFailure(change, () -> apply(change, REPLICATION_LAG));
            next = advanceDeferred();
        }
    }

    private synchronized Optional<TaskChange> firstDeferred() {
        return Optional.ofNullable(deferred.peek());
    }

    /** A change stays in the queue while it is sent, so that no later one overtakes it. */
    private synchronized Optional<TaskChange> advanceDeferred() {
        deferred.poll();
        notifyAll();
        return firstDeferred();
    }

    @Override
    public synchronized void close() {
        closed = true;
        long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            while (!deferred.isEmpty() && worker.orElseThrow().isDeclared() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        deferred.forEach(change ->
                LOG.log(Level.ERROR, "task change lost, since the application stopped before it was sent " + change));
        deferred.clear();
    }
}
