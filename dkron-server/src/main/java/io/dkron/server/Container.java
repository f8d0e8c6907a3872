package io.dkron.server;

import io.dkron.core.store.StoreConnectionFactory;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * What a server gets from the container that it runs in.
 *
 * @param threads creates threads that do not come from the pool for requests
 * @param runs the managed executor whose tasks start the runs and do their work
 * @param stores connects to the store
 */
public record Container(ThreadFactory threads, ExecutorService runs, StoreConnectionFactory stores) {
    public Container {
        Objects.requireNonNull(threads, "threads");
        Objects.requireNonNull(runs, "runs");
        Objects.requireNonNull(stores, "stores");
    }

    /** Runs endless work on a thread of its own. */
    void loop(Runnable endless) {
        threads.newThread(endless).start();
    }
}
