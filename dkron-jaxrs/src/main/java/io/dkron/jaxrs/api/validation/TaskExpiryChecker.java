package io.dkron.jaxrs.api.validation;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.store.StoreException;
import io.dkron.core.task.TaskState;
import io.dkron.core.time.Rfc3339;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.NotLoadedException;
import io.dkron.server.service.task.TaskService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Warns of tasks that are due after their job expires, and so would wait forever. */
@ApplicationScoped
public class TaskExpiryChecker {
    private static final System.Logger LOG = System.getLogger(TaskExpiryChecker.class.getName());

    @Inject
    private JobService jobs;

    @Inject
    private TaskService tasks;

    /** @param job as it was saved, or would be */
    public List<Problem> ofSave(Job job) {
        try {
            return tasks.hasTasksBeyondExpiry(job, Instant.now())
                    ? List.of(new Problem(
                            "expires_at",
                            warning(
                                    "some scheduled tasks",
                                    job.definition().expiresAt().orElseThrow())))
                    : List.of();
        } catch (StoreException e) { // the leader has saved it all the same
            LOG.log(Level.WARNING, "tasks of a saved job not checked", e);
            return List.of();
        }
    }

    /** @param shown the tasks that were added or retried, as in the response */
    public List<String> ofTasks(JobName job, List<?> shown) {
        Optional<Instant> expiry = expiry(job);
        if (expiry.isEmpty()) {
            return List.of();
        }
        boolean expired = Instant.now().isAfter(expiry.get());
        List<Object> keys = shown.stream()
                .map(Json::object)
                .filter(task -> nextDue(task)
                        .filter(due -> expired || due.isAfter(expiry.get()))
                        .isPresent())
                .map(task -> task.get("key"))
                .distinct()
                .toList();
        String others = keys.size() > 1 ? " and " + (keys.size() - 1) + " more" : "";
        return keys.isEmpty() ? List.of() : List.of(warning("task " + keys.get(0) + others, expiry.get()));
    }

    /** For a retry of all failed or held tasks, whose times are not known yet. */
    public List<String> ofRetryAll(JobName job) {
        return expiry(job).filter(Instant.now()::isAfter).map(at -> warning("its tasks", at)).stream()
                .toList();
    }

    private static Optional<Instant> nextDue(Map<String, Object> task) {
        String field = TaskState.SCHEDULED.text().equals(task.get("state")) ? "due_at" : "successor_at";
        return Optional.ofNullable((String) task.get(field)).map(Instant::parse);
    }

    private Optional<Instant> expiry(JobName job) {
        try {
            return jobs.find(job).flatMap(found -> found.job().definition().expiresAt());
        } catch (NotLoadedException e) { // the leader has stored the tasks all the same
            LOG.log(Level.DEBUG, "expiry of a job not checked", e);
            return Optional.empty();
        }
    }

    private static String warning(String subject, Instant expiry) {
        return "the job expires at " + Rfc3339.format(expiry) + ", so " + subject
                + " will not start unless expires_at is moved";
    }
}
