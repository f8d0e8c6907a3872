package io.dkron.core.worker;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunVariables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.UpstreamPrefix;
import io.dkron.core.time.GoDuration;
import io.dkron.core.time.Rfc3339;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A run that a worker has claimed, with what it needs to start it.
 *
 * @param zone of the job's schedule
 */
public record RunGrant(
        String id,
        String method,
        Execution execution,
        JobDefinition job,
        ZoneId zone,
        SortedMap<String, String> params) {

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
        grant.putAll(context(RunVariables.of(execution, zone, params, Map.of()).run(), job.parents()));
        // As text, so that the worker's own JSON library reads it as it was sent.
        execution
                .input()
                .task()
                .ifPresent(task -> grant.put(
                        "task",
                        JsonObjects.of(
                                "key", task.key(), "payload", task.payload().isEmpty() ? "null" : task.payload())));
        grant.put("params", params);
        return grant;
    }

    /** From the variables that a process would get, so that a method sees the same. */
    static Map<String, Object> context(Map<String, String> variables, List<JobName> parents) {
        Map<String, Object> context = new TreeMap<>();
        Optional.ofNullable(variables.get("DKRON_CHAIN_RUN")).ifPresent(id -> context.put("chain_run", id));
        Optional.ofNullable(variables.get("DKRON_PREVIOUS_SCHEDULED_AT"))
                .ifPresent(at -> context.put("previous_scheduled_at", at));
        Map<String, String> states = new TreeMap<>();
        for (JobName parent : parents) {
            Optional.ofNullable(variables.get(parentVariable(parent.value())))
                    .ifPresent(state -> states.put(parent.value(), state));
        }
        if (!states.isEmpty()) {
            context.put("parent_states", states);
        }
        return context;
    }

    private static String parentVariable(String job) {
        String prefix = UpstreamPrefix.of(job);
        return "DKRON_PARENT_" + prefix.substring(UpstreamPrefix.COMMON.length(), prefix.length() - 1);
    }

    private String timezone() {
        return execution
                .input()
                .zone()
                .map(its -> its.equals(ZoneOffset.UTC) ? "UTC" : its.getId())
                .orElse(job.timezone());
    }

    private long timeoutMillis() {
        return GoDuration.parse(job.timeout())
                .filter(limit -> limit.compareTo(Duration.ZERO) > 0)
                .map(limit -> Math.max(1, limit.toMillis()))
                .orElse(0L);
    }

    @Override
    public String toString() {
        return "RunGrant[" + id + "]";
    }
}
