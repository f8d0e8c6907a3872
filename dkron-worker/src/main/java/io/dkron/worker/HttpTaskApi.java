package io.dkron.worker;

import io.dkron.client.DkronClient;
import io.dkron.client.DkronException;
import io.dkron.client.Task;
import io.dkron.worker.internal.TaskApi;
import io.dkron.worker.internal.TaskChange;
import java.util.Optional;

/**
 * The task routes for the jobs of one application. Each request throws the client's exception.
 *
 * @param client tries each server once
 */
record HttpTaskApi(DkronClient client, String app) implements TaskApi {
    private static final String CONFLICT = "task-conflict";

    /** Whether the job is missing or takes no tasks, as before the first worker with its method has registered. */
    static boolean isUndeclared(DkronException e) {
        return e.type().equals("job-not-found") || e.type().equals(CONFLICT);
    }

    @Override
    public void apply(TaskChange change) {
        String job = app + "-" + change.name();
        if (change.request().isPresent()) {
            client.addTask(job, change.request().get(), change.id());
            return;
        }
        try {
            client.cancelTask(job, change.key(), change.id());
        } catch (DkronException e) {
            if (!e.type().equals(CONFLICT)) { // otherwise it has succeeded, and nothing is left to cancel
                throw e;
            }
        }
    }

    @Override
    public Optional<Task> find(String name, String key) {
        return client.task(app + "-" + name, key);
    }
}
