package io.dkron.jaxrs.api.task;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problems;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskJson;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskSpec;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.OpenToOwnWorkers;
import io.dkron.jaxrs.api.validation.TaskExpiryChecker;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.task.TaskService;
import io.dkron.server.service.worker.WorkerService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tasks of a job. */
@Path("v1/jobs/{job}/tasks")
@ApplicationScoped
public class TasksResource {
    private static final int DEFAULT_LIMIT = 100;
    private static final String STATES = "scheduled, running, success, failed, cancelled";

    @Inject
    private JobService jobs;

    @Inject
    private TaskService tasks;

    @Inject
    private ExecutionService executions;

    @Inject
    private TaskExpiryChecker taskExpiry;

    @Inject
    private WorkerService workers;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    @OpenToOwnWorkers
    public Response list(@Context HttpServletRequest http, @PathParam("job") String name) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        TaskState state = in.choice("state", TaskState::named, STATES).orElse(TaskState.SCHEDULED);
        int limit = in.number("limit", 1, TaskRequest.MAX_TASKS, DEFAULT_LIMIT);
        String cursor = in.choice(
                        "cursor",
                        text -> Optional.of(text).filter(its -> its.matches("[\\w-]{1,120}")),
                        "the cursors from a Link header")
                .orElse("");
        in.check();
        Job job = job(name);
        TaskTotals totals = tasks.totals(job);
        TaskService.TaskPage page = tasks.list(job, state, cursor, limit);
        Optional<Instant> firstDue = tasks.firstDue(job);
        Response.ResponseBuilder response = call.ok(Rendered.json(json -> {
            json.startObject().name("counts").startObject();
            Stream.of(TaskState.values()).forEach(each -> json.number(each.text(), totals.count(each)));
            json.number("held", totals.held()).endObject().timeOrNull("first_due_at", firstDue);
            ShownFailures.of(totals).ifPresent(shown -> json.text("failures", shown.text()));
            totals.bulk().ifPresent(bulk -> json.text("under_way", bulk.change().text()));
            json.name("tasks")
                    .value(page.tasks().stream().map(viewOf(job, totals)).toList());
            page.next().ifPresent(next -> json.text("cursor", next));
            json.endObject();
        }));
        page.next().ifPresent(next -> response.header("Link", call.nextLink(next)));
        return response.build();
    }

    @GET
    @Path("{key}")
    @Needs(Role.READ)
    @OpenToOwnWorkers
    public Response get(@Context HttpServletRequest http, @PathParam("job") String name, @PathParam("key") String key) {
        Call call = Call.of(http);
        Job job = job(name);
        Task task = tasks.find(job, key)
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "Job " + name + " has no such task."));
        Map<String, Object> json = viewOf(job, tasks.totals(job)).apply(task);
        tasks.payload(job, task).ifPresent(payload -> {
            json.put("params", payload.params());
            if (!payload.json().isEmpty()) {
                json.put("payload", Json.read(payload.json()));
            }
        });
        runningMethod(job, task).map(workers::progress).ifPresent(json::putAll);
        call.query()
                .value("changed_by")
                .ifPresent(id -> json.put("changed", task.requests().contains(Headers.requestId(call, id))));
        return call.ok(Json.write(json)).build();
    }

    private Optional<Execution> runningMethod(Job job, Task task) {
        if (task.state() != TaskState.RUNNING) {
            return Optional.empty();
        }
        return executions.unsettled().stream()
                .filter(run -> run.job().equals(job.name()) && WorkerClaim.isForWorker(run))
                .filter(run -> run.input().task().map(TaskInput::sequence).equals(Optional.of(task.sequence())))
                .findFirst();
    }

    /** Only the execution of a running task tells that it is lost, and which chain run it has begun. */
    private Function<Task, Map<String, Object>> viewOf(Job job, TaskTotals totals) {
        Map<Long, List<Execution>> attempts = totals.count(TaskState.RUNNING) == 0
                ? Map.of()
                : executions.unsettled().stream()
                        .filter(run -> run.job().equals(job.name())
                                && run.input().task().isPresent())
                        .collect(Collectors.groupingBy(
                                run -> run.input().task().orElseThrow().sequence()));
        return task -> {
            Map<String, Object> json = TaskJson.shown(task, totals);
            if (task.state() == TaskState.RUNNING) {
                for (Execution run : attempts.getOrDefault(task.sequence(), List.of())) {
                    if (run.state() == ExecutionState.LOST) {
                        json.put("lost", true);
                    } else if (CompositeRun.is(run)) {
                        json.put("chain_run", run.input().chain());
                    }
                }
            }
            return json;
        };
    }

    @PUT
    @Path("{key}")
    @Needs(Role.RUN)
    @OpenToOwnWorkers
    @KnownParameters("replace")
    public CompletionStage<Response> put(
            @Context HttpServletRequest http,
            @PathParam("job") String job,
            @PathParam("key") String key,
            InputStream body) {
        Call call = Call.of(http);
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        Problems problems = new Problems();
        checkKey(http, key, problems);
        TaskSpec spec = TaskSpec.parse(sent.length == 0 ? Map.of() : Json.object(Json.readSent(sent)), "", problems);
        problems.unless(spec.key().isEmpty() || spec.key().equals(key), "key", "differs from the one in the path");
        requireNone(problems);
        return change(
                call,
                job,
                new TaskRequest.Add(List.of(spec.withKey(key)), call.query().flag("replace")),
                reply -> {
                    Map<String, Object> task = Json.object(((List<?>) reply.get("tasks")).get(0));
                    return warned(
                                    call.answer(Boolean.TRUE.equals(task.get("created")) ? 201 : 200, Json.write(task)),
                                    job,
                                    List.of(task))
                            .header(
                                    "Location",
                                    call.prefix().link(Headers.location(new JobName(job)) + "/tasks/" + key));
                });
    }

    /** Stores none of them if one is wrong. */
    @POST
    @Needs(Role.RUN)
    @OpenToOwnWorkers
    @KnownParameters("replace")
    public CompletionStage<Response> add(
            @Context HttpServletRequest http, @PathParam("job") String job, InputStream body) {
        Call call = Call.of(http);
        Object sent = Json.readSent(Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY)));
        if (!(sent instanceof List<?> items) || items.isEmpty() || items.size() > TaskRequest.MAX_TASKS) {
            throw ApiProblem.of(
                    ProblemType.INVALID_TASK, "The body must be an array of 1 to " + TaskRequest.MAX_TASKS + " tasks.");
        }
        Problems problems = new Problems();
        List<TaskSpec> specs = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof Map<?, ?> item) {
                specs.add(TaskSpec.parse(Json.object(item), items.size() == 1 ? "" : "[" + i + "].", problems));
            } else {
                problems.add("[" + i + "]", "must be an object, not " + Json.kind(items.get(i)));
            }
        }
        requireNone(problems);
        return change(
                call,
                job,
                new TaskRequest.Add(specs, call.query().flag("replace")),
                reply -> warned(call.ok(Json.write(reply.get("tasks"))), job, (List<?>) reply.get("tasks")));
    }

    /** 202 if it runs, since it may still succeed. */
    @DELETE
    @Path("{key}")
    @Needs(Role.RUN)
    @OpenToOwnWorkers
    public CompletionStage<Response> cancel(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("key") String key) {
        Call call = Call.of(http);
        requireKey(http, key);
        Parameters in = new Parameters(call.query());
        Optional<TaskState> state =
                in.choice("state", TaskState::named, "scheduled, running, success, failed, cancelled");
        in.check();
        return change(
                call,
                job,
                new TaskRequest.Cancel(key, state),
                task -> call.answer(TaskState.RUNNING.text().equals(task.get("state")) ? 202 : 200, Json.write(task)));
    }

    @POST
    @Path("{key}/retry")
    @Needs(Role.RUN)
    @OpenToOwnWorkers
    @KnownParameters
    public CompletionStage<Response> retry(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("key") String key) {
        Call call = Call.of(http);
        requireKey(http, key);
        return change(
                call, job, new TaskRequest.Retry(key), task -> warned(call.ok(Json.write(task)), job, List.of(task)));
    }

    @POST
    @Path("{key}/run")
    @Needs(Role.RUN)
    @OpenToOwnWorkers
    @KnownParameters
    public CompletionStage<Response> run(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("key") String key) {
        Call call = Call.of(http);
        requireKey(http, key);
        return change(
                call, job, new TaskRequest.RunNow(key), task -> warned(call.ok(Json.write(task)), job, List.of(task)));
    }

    private Response.ResponseBuilder warned(Response.ResponseBuilder response, String job, List<?> scheduled) {
        Headers.warn(response, taskExpiry.ofTasks(new JobName(job), scheduled));
        return response;
    }

    private CompletionStage<Response> change(
            Call call, String job, TaskRequest wanted, Function<Map<String, Object>, Response.ResponseBuilder> answer) {
        return Failures.answered(
                call,
                tasks.change(Headers.request(call), new JobName(job), wanted).thenApply(outcome -> {
                    if (outcome instanceof Outcome.Invalid invalid) {
                        throw ApiProblem.fields(ProblemType.INVALID_TASK, invalid.problems());
                    }
                    return outcome instanceof Outcome.Reply reply
                            ? answer.apply(reply.body())
                                    .header("Idempotent-Replayed", isReplayed(reply.body()) ? "true" : null)
                                    .build()
                            : OutcomeMapper.of(call, outcome);
                }));
    }

    private static boolean isReplayed(Map<String, Object> reply) {
        List<?> tasks = reply.get("tasks") instanceof List<?> several ? several : List.of(reply);
        return tasks.stream().anyMatch(task -> Json.object(task).containsKey("replayed"));
    }

    /** JAX-RS cuts a segment at a semicolon, which would name another task. */
    private static void checkKey(HttpServletRequest http, String key, Problems problems) {
        TaskSpec.checkKey("key", http.getRequestURI().contains(";") ? key + ";" : key, problems);
    }

    private static void requireKey(HttpServletRequest http, String key) {
        Problems problems = new Problems();
        checkKey(http, key, problems);
        requireNone(problems);
    }

    private static void requireNone(Problems problems) {
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.INVALID_TASK, problems.list());
        }
    }

    private Job job(String name) {
        return jobs.find(new JobName(name))
                .orElseThrow(() -> ApiProblem.jobNotFound(name))
                .job();
    }
}
