package io.dkron.jaxrs.api.worker;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import io.dkron.core.problem.Problem;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRequest.Kind;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Applications, and the protocol of their workers. */
@Path("v1/apps")
@ApplicationScoped
public class AppsResource {
    private static final String WORKER = "{app}/workers/{id}";

    @Inject
    private WorkerService workers;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    public CompletionStage<Response> list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return describe(call, "", apps -> call.ok(Json.write(apps)).build());
    }

    @GET
    @Path("{app}")
    @Needs(Role.READ)
    public CompletionStage<Response> get(@Context HttpServletRequest http, @PathParam("app") String app) {
        Call call = Call.of(http);
        return describe(call, app, apps -> {
            if (apps.isEmpty()) {
                throw ApiProblem.of(ProblemType.NOT_FOUND, "There is no application " + app + ".");
            }
            return call.ok(Json.write(apps.get(0))).build();
        });
    }

    private CompletionStage<Response> describe(Call call, String app, Function<List<?>, Response> response) {
        WorkerRequest request = WorkerRequest.parse(Kind.DESCRIBE, app, "", Map.of());
        return Failures.answered(
                call, workers.ask(Headers.repeatable(call), request).thenApply(outcome -> {
                    if (outcome instanceof Outcome.Reply reply) {
                        return response.apply((List<?>) reply.body().get("apps"));
                    }
                    return OutcomeMapper.of(call, outcome);
                }));
    }

    @PUT
    @Path(WORKER)
    @Needs(Role.WORK)
    public CompletionStage<Response> register(
            @Context HttpServletRequest http,
            @PathParam("app") String app,
            @PathParam("id") String id,
            InputStream body) {
        return work(Call.of(http), Kind.REGISTER, app, id, body);
    }

    @POST
    @Path(WORKER + "/poll")
    @Needs(Role.WORK)
    public CompletionStage<Response> poll(
            @Context HttpServletRequest http,
            @PathParam("app") String app,
            @PathParam("id") String id,
            InputStream body) {
        return work(Call.of(http), Kind.POLL, app, id, body);
    }

    @POST
    @Path(WORKER + "/claims")
    @Needs(Role.WORK)
    public CompletionStage<Response> claim(
            @Context HttpServletRequest http,
            @PathParam("app") String app,
            @PathParam("id") String id,
            InputStream body) {
        return work(Call.of(http), Kind.CLAIM, app, id, body);
    }

    @POST
    @Path(WORKER + "/reports")
    @Needs(Role.WORK)
    public CompletionStage<Response> report(
            @Context HttpServletRequest http,
            @PathParam("app") String app,
            @PathParam("id") String id,
            InputStream body) {
        return work(Call.of(http), Kind.REPORT, app, id, body);
    }

    @DELETE
    @Path(WORKER)
    @Needs(Role.WORK)
    public CompletionStage<Response> leave(
            @Context HttpServletRequest http, @PathParam("app") String app, @PathParam("id") String id) {
        return work(Call.of(http), Kind.LEAVE, app, id, InputStream.nullInputStream());
    }

    private CompletionStage<Response> work(Call call, Kind kind, String app, String id, InputStream body) {
        if (!call.caller().mayWork(app)) {
            throw ApiProblem.of(
                    ProblemType.FORBIDDEN,
                    "This needs the grant work:" + app + ", which "
                            + call.caller().name() + " does not have.");
        }
        WorkerRequest request = parse(kind, app, id, Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY)));
        return Failures.answered(
                call,
                workers.ask(Headers.repeatable(call), request).thenApply(outcome -> respond(call, kind, outcome)));
    }

    private static WorkerRequest parse(Kind kind, String app, String id, byte[] body) {
        Map<String, Object> fields = body.length == 0 ? Map.of() : Json.object(Json.readSent(body));
        try {
            return WorkerRequest.parse(kind, app, id, fields);
        } catch (InvalidInputException e) {
            throw invalid(kind, e.problems());
        }
    }

    private static ApiProblem invalid(Kind kind, List<Problem> problems) {
        return ApiProblem.fields(
                kind == Kind.REGISTER ? ProblemType.INVALID_DECLARATIONS : ProblemType.MALFORMED, problems);
    }

    private static Response respond(Call call, Kind kind, Outcome outcome) {
        if (outcome instanceof Outcome.Invalid invalid) {
            throw invalid(kind, invalid.problems());
        }
        if (!(outcome instanceof Outcome.Reply reply)) {
            return OutcomeMapper.of(call, outcome);
        }
        return kind == Kind.LEAVE
                ? Response.noContent().build()
                : call.ok(Json.write(reply.body())).build();
    }
}
