package io.dkron.server.service.worker;

import io.dkron.agent.telemetry.SpanId;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRunId;
import io.dkron.server.service.route.LeaderRoute;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Takes requests about applications to the leader, which alone knows their workers. Thread-safe.
 *
 * @param leader waits for a leader, and until this server's copy shows what was changed
 * @param direct does neither, and lets the leader hold a poll
 * @param traced whether this server sends traces
 */
public record WorkerService(LeaderRoute leader, LeaderRoute direct, boolean traced) {
    private static final int READ_TIMEOUT_SECONDS = 2;

    /** See {@link Event.Work} for the outcomes. */
    public CompletionStage<Outcome> ask(Request request, WorkerRequest work) {
        LeaderRoute route = switch (work.kind()) {
            case REGISTER, LEAVE, DESCRIBE -> leader;
            case POLL, CLAIM, REPORT, READ_OUTPUT -> direct;
        };
        CompletionStage<Outcome> outcome = route.ask(request, now -> new Event.Work(now, request, work));
        return traced ? outcome.thenApply(WorkerService::withTraces) : outcome;
    }

    /** The fields {@code progress} and {@code message}, as far as the method has reported them and a leader responds in time. */
    public Map<String, Object> progress(Execution running) {
        Map<String, Object> fields = new LinkedHashMap<>(readRun(running, 0, 0).join());
        fields.keySet().retainAll(List.of("progress", "message"));
        return fields;
    }

    /** What the leader knows of a running method, with a part of its output; empty if it does not respond in time. */
    CompletableFuture<Map<String, Object>> readRun(Execution execution, long from, int limit) {
        Map<String, Object> body = Map.of("run", WorkerRunId.of(execution), "from", from, "limit", Math.max(0, limit));
        WorkerRequest read = WorkerRequest.parse(
                WorkerRequest.Kind.READ_OUTPUT, WorkerClaim.app(execution), "", Json.readObject(Json.write(body)));
        return ask(Request.system(UUID.randomUUID().toString(), false), read)
                .thenApply(outcome -> outcome instanceof Outcome.Reply reply ? reply.body() : Map.<String, Object>of())
                .toCompletableFuture()
                .completeOnTimeout(Map.of(), READ_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static Outcome withTraces(Outcome outcome) {
        if (!(outcome instanceof Outcome.Reply reply)) {
            return outcome;
        }
        Map<String, Object> body = new LinkedHashMap<>(reply.body());
        if (body.get("granted") instanceof List<?> grants) {
            body.put(
                    "granted",
                    grants.stream()
                            .map(Json::object)
                            .map(WorkerService::withTrace)
                            .toList());
        }
        return new Outcome.Reply(body);
    }

    /** The parent is the span of the run group: a method has no dispatch, and its own span is the worker's to send. */
    private static Map<String, Object> withTrace(Map<String, Object> grant) {
        SpanId group = SpanId.firing(new JobName(Json.text(grant, "job")), Long.parseLong(Json.text(grant, "run_id")));
        Map<String, Object> traced = new LinkedHashMap<>(grant);
        traced.put("traceparent", group.traceParent());
        return traced;
    }
}
