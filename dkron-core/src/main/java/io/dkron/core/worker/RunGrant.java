package io.dkron.core.worker;

import io.dkron.core.execution.ChainContext;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A run that a worker has claimed, with what it needs to start it.
 *
 * @param zone of the job's schedule
 * @param timeLimit after which the worker stops it
 */
public record RunGrant(
        String id,
        String method,
        Execution execution,
        JobDefinition job,
        ZoneId zone,
        SortedMap<String, String> params,
        Optional<Duration> timeLimit) {

    Map<String, Object> toJson() {
        Map<String, Object> grant =
                JsonObjects.of("id", id, "method", method, "job", job.name().value());
        grant.put("execution", execution.id().toString());
        grant.put("run_id", RunVariables.runId(execution));
        grant.put("attempt", execution.attempt());
        grant.put(
                "last_attempt",
                execution.attempt() - execution.repeats() > job.retry().retries());
        grant.put("trigger", execution.trigger().text());
        grant.put("scheduled_at", Rfc3339.format(execution.worksFor()));
        grant.put("scheduled_date", execution.dateIn(zone).toString());
        grant.put("timezone", timezone());
        grant.put("timeout_ms", timeoutMillis());
        grant.put("upstream", execution.input().upstream());
        if (!execution.input().chain().isEmpty()) {
            grant.put("chain_run", execution.input().chain());
        }
        ChainContext context = execution.input().context();
        context.previous().ifPresent(at -> grant.put("previous_scheduled_at", Rfc3339.format(at)));
        if (!context.parents().isEmpty()) {
            grant.put("parent_states", context.parents());
        }
        // As text, so that the worker's own JSON library reads it as it was sent.
        execution
                .input()
                .item()
                .ifPresent(item -> grant.put(
                        "item",
                        JsonObjects.of(
                                "index", TaskInput.itemIndex(item.key()).orElseThrow(), "value", item.payload())));
        context.workspace()
                .ifPresent(workspace ->
                        grant.put("workspace", JsonObjects.of("id", workspace.id(), "new", workspace.isNew())));
        execution
                .input()
                .servedTask()
                .filter(task -> !task.isItem())
                .ifPresent(task -> grant.put(
                        "task",
                        JsonObjects.of(
                                "key", task.key(), "payload", task.payload().isEmpty() ? "null" : task.payload())));
        grant.put("params", params);
        return grant;
    }

    private String timezone() {
        return execution
                .input()
                .zone()
                .map(its -> its.equals(ZoneOffset.UTC) ? "UTC" : its.getId())
                .orElse(job.timezone());
    }

    private long timeoutMillis() {
        return timeLimit.map(limit -> Math.max(1, limit.toMillis())).orElse(0L);
    }

    @Override
    public String toString() {
        return "RunGrant[" + id + "]";
    }
}
