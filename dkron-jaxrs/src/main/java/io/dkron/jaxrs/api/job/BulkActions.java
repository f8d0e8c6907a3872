package io.dkron.jaxrs.api.job;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.UnknownNames;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.execution.RunAnswer;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Performs one action on many jobs. It can succeed for some and fail for others. */
@ApplicationScoped
public class BulkActions {
    private static final int MOST = 1000;
    private static final List<String> FIELDS = List.of("action", "names", "uids");

    /** Additional time for each job, beyond the usual deadline of a change. */
    private static final Duration EACH = Duration.ofMillis(5);

    @Inject
    private JobService jobs;

    @Inject
    private ExecutionService executions;

    @Inject
    private ManualRuns runs;

    @Inject
    private Settings settings;

    /** An action on a job. */
    private interface Action {
        CompletionStage<Outcome> on(JobName job, Request request, Condition condition);
    }

    private record Result(JobName job, Outcome outcome) {}

    CompletionStage<Response> perform(Call call, InputStream body) {
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        Request request = Headers.request(call);
        Problems problems = new Problems();
        JsonFields in = new JsonFields(Json.object(Json.readSent(sent)), FIELDS, "", problems);
        problems.addAll(UnknownNames.problems(in.unknown(), FIELDS, "a bulk action"));
        String word = in.text("action", "");
        List<JobName> names = names(in);
        Map<String, String> uids = in.texts("uids");
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
        Map<String, Action> actions = actions(call);
        problems.unless(actions.containsKey(word), "action", "must be run, enable, disable or delete");
        problems.unless(names.size() <= MOST, "names", "must be at most " + MOST);
        if (!problems.isEmpty()) {
            throw new InvalidInputException(problems.list());
        }
        UnaryOperator<JobName> targetOf = switch (word) {
            case "run" -> jobs::startOf;
            // A uid names that very job, as on its own page.
            case "enable", "disable" -> name -> uids.containsKey(name.value()) ? name : jobs.switchOf(name);
            default -> UnaryOperator.identity();
        };
        return all(names, uids, targetOf, actions.get(word), request).thenApply(results -> answer(call, results));
    }

    private Map<String, Action> actions(Call call) {
        return Map.of(
                "run",
                        (job, request, condition) -> runs.missingInputs(call, job, RunInput.NONE)
                                .map(problem -> CompletableFuture.<Outcome>completedStage(
                                        new Outcome.Invalid(List.of(problem))))
                                .orElseGet(() -> executions
                                        .run(request, job, call.v1(), RunInput.NONE, condition, Duration.ZERO)
                                        .thenApply(RunAnswer::outcome)),
                "enable", (job, request, condition) -> jobs.toggle(request, job, condition, Optional.of(false)),
                "disable", (job, request, condition) -> jobs.toggle(request, job, condition, Optional.of(true)),
                "delete", (job, request, condition) -> jobs.delete(request, job, condition, false));
    }

    private static List<JobName> names(JsonFields in) {
        List<JobName> names = new ArrayList<>();
        for (Object each : in.list("names")) {
            if (each instanceof String name && !name.isEmpty()) {
                names.add(new JobName(name));
            } else {
                in.wrong("names", "must contain names of jobs, not " + Json.kind(each));
            }
        }
        return names;
    }

    private static CompletionStage<List<Result>> all(
            List<JobName> names,
            Map<String, String> uids,
            UnaryOperator<JobName> targetOf,
            Action action,
            Request request) {
        List<CompletableFuture<Result>> running = new ArrayList<>();
        Instant until =
                request.lateOnArrival() ? request.until() : request.until().plus(EACH.multipliedBy(names.size()));
        Map<JobName, CompletableFuture<Outcome>> byTarget = new HashMap<>();
        for (JobName name : names) {
            Request own = request.part(request.id() + "/" + running.size(), until);
            // A pipeline must not run twice because its first step is selected too.
            running.add(byTarget.computeIfAbsent(
                            targetOf.apply(name),
                            target -> action.on(
                                            target,
                                            own,
                                            Condition.NONE.withUid(Optional.ofNullable(uids.get(target.value()))))
                                    .toCompletableFuture())
                    .thenApply(outcome -> new Result(name, outcome)));
        }
        return CompletableFuture.allOf(running.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> running.stream().map(CompletableFuture::join).toList());
    }

    private static Response answer(Call call, List<Result> results) {
        Response.ResponseBuilder answer = call.ok(Rendered.json(json -> {
            json.startArray();
            results.forEach(result -> result(json, call, result));
            json.endArray();
        }));
        List<Outcome> done =
                results.stream().map(Result::outcome).filter(Outcome::done).toList();
        boolean before = !done.isEmpty() && done.stream().allMatch(Outcome.Repeated.class::isInstance);
        return before ? answer.header("Idempotent-Replayed", "true").build() : answer.build();
    }

    private static void result(JsonOut json, Call call, Result result) {
        json.startObject().text("name", result.job().value());
        if (result.outcome().done()) {
            json.number("status", 200);
            if (result.outcome() instanceof Outcome.Saved saved
                    && !saved.job().name().equals(result.job())) {
                json.text("pipeline", saved.job().name().value());
            }
        } else {
            Response problem = OutcomeMapper.of(call, result.outcome());
            json.number("status", problem.getStatus());
            if (problem.getEntity() instanceof byte[] body && !call.wantsText()) {
                Map<String, Object> fields = Json.readObject(body);
                json.name("type").value(fields.get("type"));
                json.name("detail").value(fields.get("detail"));
            }
        }
        json.endObject();
    }
}
