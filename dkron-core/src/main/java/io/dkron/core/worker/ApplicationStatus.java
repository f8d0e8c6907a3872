package io.dkron.core.worker;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import io.dkron.core.time.Rfc3339;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * An application as one caller may see it.
 *
 * @param waiting the number of runs that no worker has claimed
 */
public record ApplicationStatus(
        String name,
        String version,
        List<LiveWorker> workers,
        List<DeclaredJob> jobs,
        long waiting,
        List<ClaimedRun> runs,
        List<String> problems) {

    /** @param ruling whether its declarations define the application's jobs */
    public record LiveWorker(
            String id, String host, String version, boolean ruling, int slots, int running, long silentSeconds) {
        Map<String, Object> toJson() {
            Map<String, Object> json = JsonObjects.of("id", id, "host", host, "version", version, "ruling", ruling);
            json.putAll(JsonObjects.of("slots", slots, "running", running, "silent_seconds", silentSeconds));
            return json;
        }
    }

    /** @param served whether a live worker has its method */
    public record DeclaredJob(JobName name, String method, boolean retired, boolean served) {
        Map<String, Object> toJson() {
            return JsonObjects.of("name", name.value(), "method", method, "retired", retired, "served", served);
        }
    }

    public record ClaimedRun(Execution execution, String worker, OptionalDouble progress, String message) {
        Map<String, Object> toJson() {
            Map<String, Object> json = JsonObjects.of("job", execution.job().value());
            json.put("execution", execution.id().toString());
            json.put("worker", worker);
            json.put("state", execution.state().text());
            json.put("started_at", Rfc3339.format(execution.startedAt()));
            progress.ifPresent(share -> json.put("progress", share));
            json.put("message", message);
            return json;
        }

        @Override
        public String toString() {
            return "ClaimedRun[" + execution.id() + "]";
        }
    }

    public ApplicationStatus {
        workers = List.copyOf(workers);
        jobs = List.copyOf(jobs);
        runs = List.copyOf(runs);
        problems = List.copyOf(problems);
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = JsonObjects.of("name", name, "version", version);
        json.put("workers", workers.stream().map(LiveWorker::toJson).toList());
        json.put("jobs", jobs.stream().map(DeclaredJob::toJson).toList());
        json.put("waiting", waiting);
        json.put("runs", runs.stream().map(ClaimedRun::toJson).toList());
        json.put("problems", problems);
        return json;
    }
}
