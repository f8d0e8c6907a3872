package io.dkron.jaxrs.api.execution;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.RetentionRule;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.JobAnswers;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.ListParameters;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Query;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Executions of one job: list, read, delete, cancel. */
@Path("v1/jobs/{job}/executions")
@ApplicationScoped
public class ExecutionsResource {
    @Inject
    private ExecutionService executions;

    @Inject
    private JobService jobs;

    @Inject
    private Settings settings;

    @Inject
    private JobAnswers answers;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Comparator<Execution> order = ListParameters.executionOrder(in, call.v1());
        Parameters.Rows rows = in.rows();
        in.check();
        List<Execution> all = executions.list(new JobName(job)).orElseThrow(() -> ApiProblem.jobNotFound(job)).stream()
                .sorted(order)
                .toList();
        Response.ResponseBuilder answer = Rendered.executions(
                http,
                executions.shown(rows.of(all), outputLimit(call.query())),
                ExecutionJson.View.LISTED,
                GroupResult.statuses(all));
        jobs.find(new JobName(job))
                .ifPresent(found -> new RetentionRule(
                                found.job().definition().get(JobFields.KEEP), settings.integer(Setting.EXECUTIONS_KEPT))
                        .oldestWholeRun(all, found.job().state().successCount())
                        .ifPresent(group -> answer.header("Dkron-Oldest-Whole-Run", group)));
        return Rendered.counted(answer, call, all.size(), rows).build();
    }

    @DELETE
    @Needs(Role.EDIT)
    public CompletionStage<Response> deleteAll(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        return Failures.answered(
                call,
                executions.deleteAll(Headers.request(call), new JobName(job)).thenApply(outcome -> {
                    if (outcome instanceof Outcome.ExecutionsDeleted done) {
                        return answers.changed(call, done.job(), 200).build();
                    }
                    return outcome instanceof Outcome.Repeated repeated
                            ? answers.again(call, repeated, 200, Optional.empty())
                                    .build()
                            : OutcomeMapper.of(call, outcome);
                }));
    }

    @GET
    @Needs(Role.READ)
    @Path("{id}")
    public Response get(@Context HttpServletRequest http, @PathParam("job") String job, @PathParam("id") String id) {
        int limit = outputLimit(Call.of(http).query());
        return Rendered.execution(http, executions.shown(List.of(executions.withDetails(found(job, id))), limit))
                .build();
    }

    @POST
    @Needs(Role.RUN)
    @Path("{id}/cancel")
    public CompletionStage<Response> cancel(
            @Context HttpServletRequest http, @PathParam("job") String job, @PathParam("id") String id) {
        Call call = Call.of(http);
        ExecutionId execution = ExecutionId.parse(id).orElseThrow(() -> ApiProblem.executionNotFound(job, id));
        JobName name = new JobName(job);
        return Failures.answered(
                call,
                executions
                        .cancel(
                                Headers.request(call),
                                name,
                                Optional.of(execution),
                                call.query().flag("settle"),
                                false)
                        .thenApply(outcome -> {
                            if (outcome instanceof Outcome.Cancelling c) {
                                return cancelled(call, c.executions().get(0)).build();
                            }
                            return outcome instanceof Outcome.Repeated
                                    ? cancelledBefore(call, name, execution)
                                    : OutcomeMapper.of(call, outcome);
                        }));
    }

    private static Response.ResponseBuilder cancelled(Call call, Execution execution) {
        return call.answer(202, ExecutionJson.write(execution, call.dialect(), ExecutionJson.View.SINGLE));
    }

    /** The execution as it is now, or only its id and job if it was deleted since. */
    private Response cancelledBefore(Call call, JobName job, ExecutionId id) {
        return executions
                .find(job, id)
                .map(execution -> cancelled(call, execution))
                .orElseGet(() -> call.answer(
                        202,
                        Rendered.json(json -> json.startObject()
                                .text("id", id.toString())
                                .text("job_name", job.value())
                                .endObject())))
                .header("Idempotent-Replayed", "true")
                .build();
    }

    private Execution found(String job, String id) {
        JobName name = new JobName(job);
        if (jobs.find(name).isEmpty()) {
            throw ApiProblem.jobNotFound(job);
        }
        return ExecutionId.parse(id)
                .flatMap(parsed -> executions.find(name, parsed))
                .orElseThrow(() -> ApiProblem.executionNotFound(job, id));
    }

    /** How many bytes of output to show; -1 for all. As in Dkron, an invalid number is ignored. */
    public static int outputLimit(Query query) {
        return query.value("output_size_limit")
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(-1);
    }
}
