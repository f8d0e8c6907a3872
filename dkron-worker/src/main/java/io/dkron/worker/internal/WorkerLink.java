package io.dkron.worker.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tells those who schedule tasks about the worker of the same registry, which usually starts later. Thread-safe. */
public final class WorkerLink {
    /** Users know the worker by this one logger. */
    static final String LOGGER = "io.dkron.worker.DkronWorker";

    private volatile Optional<TaskApi> local = Optional.empty();
    private final CompletableFuture<Void> declared = new CompletableFuture<>();

    /** Tasks are kept there from now on, unless they go to servers. */
    public void runLocally(TaskApi tasks) {
        local = Optional.of(tasks);
    }

    /** The tasks of a local worker or a test worker, once there is one. */
    public Optional<TaskApi> local() {
        return local;
    }

    /** The worker has registered its jobs. */
    public void markDeclared() {
        declared.complete(null);
    }

    public boolean isDeclared() {
        return declared.isDone();
    }

    /** Runs the action on the worker's thread, or at once if the jobs are declared. It must not block. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public void whenDeclared(Runnable action) {
        declared.thenRun(action);
    }
}
