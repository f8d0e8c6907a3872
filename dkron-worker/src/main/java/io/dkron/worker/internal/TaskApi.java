package io.dkron.worker.internal;

import io.dkron.client.Task;
import java.util.Optional;

/** Where an application's tasks are kept: the servers, or this process. Each call may be repeated. Thread-safe. */
public interface TaskApi {
    /** Cancelling a task that has succeeded does nothing. */
    void apply(TaskChange change);

    Optional<Task> find(String name, String key);
}
