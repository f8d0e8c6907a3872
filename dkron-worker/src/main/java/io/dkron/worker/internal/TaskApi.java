package io.dkron.worker.internal;

import io.dkron.client.Task;
import java.util.Optional;

/** Where an application's tasks are kept: the servers, or this process. Each call may be repeated. Thread-safe. */
public interface TaskApi {
    /**
     * Cancelling a task that has succeeded does nothing.
     *
     * @return whether the key was new
     */
    boolean apply(TaskChange change);

    /**
     * @param id the idempotency key
     * @return false if the key has no scheduled task
     */
    boolean runNow(String name, String key, String id);

    Optional<Task> find(String name, String key);
}
