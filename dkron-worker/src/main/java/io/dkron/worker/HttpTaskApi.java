package io.dkron.worker;

import io.dkron.client.ApiRequest;
import io.dkron.client.DkronClient;
import io.dkron.client.DkronException;
import io.dkron.client.Task;
import io.dkron.worker.internal.TaskApi;
import io.dkron.worker.internal.TaskChange;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
    public boolean apply(TaskChange change) {
        String job = job(change.name());
        if (change.request().isPresent()) {
            return client.addTask(job, change.request().get(), change.id()).wasCreated();
        }
        try {
            return client.cancelTask(job, change.key(), change.id()).wasCreated();
        } catch (DkronException e) {
            if (e.type().equals(CONFLICT)) { // it has succeeded, and nothing is left to cancel
                return false;
            }
            throw e;
        }
    }

    /** @param changes one change of any kind, or several {@linkplain TaskChange#onlyAdds additions} to one job */
    void applyAll(List<TaskChange> changes) {
        if (changes.size() == 1) {
            apply(changes.get(0));
        } else if (changes.size() > 1) {
            client.addTasks(
                    job(changes.get(0).name()),
                    changes.stream()
                            .map(change -> change.request().orElseThrow())
                            .toList());
        }
    }

    @Override
    public boolean runNow(String name, String key, String id) {
        try {
            client.runTask(job(name), key, id);
            return true;
        } catch (DkronException e) {
            if (Set.of(CONFLICT, "job-not-found", "not-found").contains(e.type())) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Optional<Task> find(String name, String key) {
        return client.task(job(name), key);
    }

    /** The task with every change that any server has confirmed. Throws if it is unknown. */
    Task readConsistently(String name, String key) {
        return Task.of(client.send(consistentRead(name, key)).object());
    }

    /**
     * Cancels the scheduled or failed task that this change is going to replace. Not if the change has created that task, since
     * it would not be applied again.
     *
     * @return false if the task is running, so that the question may come up again
     */
    boolean cancelReplaced(TaskChange change) {
        Task task;
        try {
            task = Task.of(
                    client.send(consistentRead(change.name(), change.key()).withQuery("changed_by", change.id()))
                            .object());
        } catch (DkronException e) {
            if (e.status() == 404) {
                return true;
            }
            throw e;
        }
        if (Boolean.FALSE.equals(task.fields().asMap().get("changed"))
                && Set.of("scheduled", "failed").contains(task.state())) {
            apply(new TaskChange(change.name(), change.key(), Optional.empty(), change.id() + "-room"));
        }
        return !task.state().equals("running");
    }

    private ApiRequest consistentRead(String name, String key) {
        return ApiRequest.of("GET", "/v1/jobs/{job}/tasks/{key}", job(name), key)
                .withQuery("consistent", "true");
    }

    private String job(String name) {
        return app + "-" + name;
    }
}
