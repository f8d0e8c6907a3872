package io.dkron.jaxrs.api.backfill;

import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillJson;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.situation.ChainRunExplainer;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.validation.PipelineChecker;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.pipeline.ChainRunService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The backfills of a job. */
@Path("v1/jobs/{job}/backfills")
@ApplicationScoped
public class BackfillsResource {
    private static final long MAX_BODY = 64 << 10;
    private static final int MAX_CHAIN_RUNS = 1_000;

    @Inject
    private JobService jobs;

    @Inject
    private BackfillService backfills;

    @Inject
    private BackfillRenderer renderer;

    @Inject
    private PipelineChecker pipelines;

    @Inject
    private ExecutionService executions;

    @Inject
    private ChainRunService chains;

    @Inject
    private SituationService situations;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        in.check();
        return renderer.page(call, backfills.of(job(jobs.startOf(new JobName(job)))), rows);
    }

    @GET
    @Path("{id}")
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("job") String job, @PathParam("id") String id) {
        return renderer.single(Call.of(http), backfills.find(owner(job, id), id).orElseThrow(() -> notFound(job)));
    }

    @GET
    @Path("{id}/instants")
    @Needs(Role.READ)
    public Response instants(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("id") String id) {
        Job found = owner(job, id);
        Backfill backfill = backfills.find(found, id).orElseThrow(() -> notFound(job));
        BackfillInstantsView view = new BackfillInstantsView(
                backfill,
                backfills.instants(backfill),
                situations.verdicts().madeUp(backfill),
                executions.list(found.name()).orElse(List.of()),
                chains.ofDays(List.of(found), MAX_CHAIN_RUNS));
        Call call = Call.of(http);
        ChainRunExplainer explainer = situations.chainRunExplainer(call.caller());
        return call.ok(Rendered.json(json -> view.write(
                        json, run -> !explainer.restarts(run, chains.steps(run)).isEmpty())))
                .build();
    }

    @POST
    @Needs(Role.RUN)
    @AcceptsDryRun
    @KnownParameters
    public CompletionStage<Response> start(
            @Context HttpServletRequest http, @PathParam("job") String job, InputStream body) {
        Call call = Call.of(http);
        JobName name = jobs.startOf(new JobName(job));
        Map<String, Object> fields = new LinkedHashMap<>(Json.object(Json.readSent(Bodies.read(body, MAX_BODY))));
        // Like any other run of the job, it starts the followers unless the caller says otherwise.
        if (fields.getOrDefault("chain", Json.NULL) == Json.NULL) {
            fields.put(
                    "chain",
                    jobs.find(name)
                            .filter(found -> !found.dependents().isEmpty())
                            .isPresent());
        }
        Validated<BackfillRequest> wanted = BackfillRequest.parse(fields);
        if (!wanted.problems().isEmpty()) {
            throw ApiProblem.fields(ProblemType.INVALID_BACKFILL, wanted.problems());
        }
        return Failures.answered(
                call,
                backfills
                        .start(
                                Headers.request(call),
                                name,
                                wanted.orThrow(),
                                call.query().flag("dry_run"))
                        .thenApply(
                                outcome -> started(call, name, wanted.orThrow().chain(), outcome)));
    }

    /** Starts the rest of a stopped backfill as a new one. */
    @POST
    @Path("{id}/continue")
    @Needs(Role.RUN)
    @AcceptsDryRun
    @KnownParameters
    public CompletionStage<Response> resume(
            @Context HttpServletRequest http,
            @PathParam("job") String job,
            @PathParam("id") String id,
            InputStream body) {
        Call call = Call.of(http);
        refuseFields(Bodies.read(body, MAX_BODY));
        Backfill stopped = backfills.find(owner(job, id), id).orElseThrow(() -> notFound(job));
        BackfillRequest rest = backfills
                .remainder(stopped)
                .orElseThrow(() -> ApiProblem.of(
                        ProblemType.NOT_RESUMABLE,
                        "Only a backfill that was stopped before its last instant can be continued."));
        return Failures.answered(
                call,
                backfills
                        .resume(
                                Headers.repeatable(call),
                                stopped,
                                rest,
                                call.query().flag("dry_run"))
                        .thenApply(outcome -> started(call, stopped.job(), rest.chain(), outcome)));
    }

    private static void refuseFields(byte[] body) {
        Object sent = new String(body, StandardCharsets.UTF_8).isBlank() ? Json.NULL : Json.readSent(body);
        if (sent != Json.NULL && !Json.object(sent).isEmpty()) {
            String field = Json.object(sent).keySet().iterator().next();
            throw ApiProblem.fields(
                    ProblemType.INVALID_BACKFILL,
                    List.of(new Problem(field, "is unknown; a backfill is continued with the settings that it had")));
        }
    }

    private Response started(Call call, JobName job, boolean chain, Outcome outcome) {
        return switch (outcome) {
            case Outcome.BackfillPlanned planned -> {
                List<Instant> instants = planned.plan().instants();
                List<String> warnings = chain ? pipelines.ofBackfill(call, job, () -> instants) : List.of();
                yield warned(call, 200, Map.of("instants", BackfillJson.texts(instants)), warnings)
                        .build();
            }
            case Outcome.BackfillStored stored -> {
                Backfill backfill = stored.backfill();
                List<String> warnings =
                        chain ? pipelines.ofBackfill(call, job, () -> backfills.instants(backfill)) : List.of();
                yield warned(call, 201, BackfillJson.shown(backfill), warnings)
                        .header(
                                "Location",
                                call.prefix().link(Headers.location(backfill.job()) + "/backfills/" + backfill.id()))
                        .build();
            }
            case Outcome.Invalid invalid -> throw ApiProblem.fields(ProblemType.INVALID_BACKFILL, invalid.problems());
            default -> OutcomeMapper.of(call, outcome);
        };
    }

    private static Response.ResponseBuilder warned(
            Call call, int status, Map<String, Object> fields, List<String> warnings) {
        Map<String, Object> body = new LinkedHashMap<>(fields);
        body.put("warnings", warnings);
        Response.ResponseBuilder response = call.answer(status, Json.write(body));
        Headers.warn(response, warnings);
        return response;
    }

    @DELETE
    @Path("{id}")
    @Needs(Role.RUN)
    public CompletionStage<Response> stop(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("id") String id) {
        Call call = Call.of(http);
        return Failures.answered(
                call,
                backfills.stop(Headers.repeatable(call), ownerName(job, id), id).thenApply(outcome -> {
                    if (outcome instanceof Outcome.ExecutionNotFound) {
                        throw notFound(job);
                    }
                    return outcome instanceof Outcome.BackfillStored stored
                            ? call.ok(json(stored.backfill())).build()
                            : OutcomeMapper.of(call, outcome);
                }));
    }

    private Job owner(String job, String id) {
        return job(ownerName(job, id));
    }

    /** A first step can have backfills from before its pipeline had a head. */
    private JobName ownerName(String job, String id) {
        JobName named = new JobName(job);
        JobName start = jobs.startOf(named);
        return start.equals(named) || backfills.find(job(named), id).isPresent() ? named : start;
    }

    private Job job(JobName name) {
        return jobs.find(name)
                .orElseThrow(() -> ApiProblem.jobNotFound(name.value()))
                .job();
    }

    private static byte[] json(Backfill backfill) {
        return Json.write(BackfillJson.shown(backfill));
    }

    private static ApiProblem notFound(String job) {
        return ApiProblem.of(ProblemType.NOT_FOUND, "Job " + job + " has no such backfill.");
    }
}
