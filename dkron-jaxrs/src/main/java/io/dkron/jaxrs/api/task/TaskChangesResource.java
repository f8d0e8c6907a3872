package io.dkron.jaxrs.api.task;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.task.BulkChange;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.task.TaskState;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.validation.TaskExpiryChecker;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.task.TaskService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Retries, cancels or deletes many tasks of a job. Not below {@code tasks}, where every word can be a key. */
@Path("v1/jobs/{job}/task-changes")
@ApplicationScoped
public class TaskChangesResource {
    private static final long MAX_BODY = 64 << 10;

    @Inject
    private TaskService tasks;

    @Inject
    private TaskExpiryChecker taskExpiry;

    @POST
    @Needs(Role.RUN)
    @KnownParameters
    public CompletionStage<Response> start(
            @Context HttpServletRequest http, @PathParam("job") String job, InputStream body) {
        Call call = Call.of(http);
        Map<String, Object> sent = Json.object(Json.readSent(Bodies.read(body, MAX_BODY)));
        // An unknown field may have been meant to narrow the change.
        BulkChange change = BulkChange.named(String.valueOf(sent.get("change")))
                .filter(any -> sent.size() == (sent.containsKey("failures") ? 2 : 1))
                .orElseThrow(() -> ApiProblem.fields(
                        ProblemType.INVALID_TASK,
                        List.of(new Problem(
                                "change",
                                "must be the only field beside failures, and one of "
                                        + Stream.of(BulkChange.values())
                                                .map(BulkChange::text)
                                                .collect(Collectors.joining(", "))))));
        Request request = Headers.request(call);
        CompletionStage<Outcome> started = sent.containsKey("failures")
                ? tasks.changeFailed(
                        request, new JobName(job), change.retries(), failures(sent.get("failures"), change))
                : tasks.change(request, new JobName(job), new TaskRequest.Bulk(change));
        return Failures.answered(
                call,
                started.thenApply(outcome -> outcome instanceof Outcome.Reply reply
                        ? begun(call, new JobName(job), change, reply)
                        : OutcomeMapper.of(call, outcome)));
    }

    private static ShownFailures failures(Object sent, BulkChange change) {
        if (!change.states().contains(TaskState.FAILED)) {
            throw invalidFailures("is only for retry-failed and cancel-failed");
        }
        return ShownFailures.parse(String.valueOf(sent))
                .orElseThrow(() -> invalidFailures("must be the value of failures in the job's list of tasks"));
    }

    private static ApiProblem invalidFailures(String message) {
        return ApiProblem.fields(ProblemType.INVALID_TASK, List.of(new Problem("failures", message)));
    }

    private Response begun(Call call, JobName job, BulkChange change, Outcome.Reply reply) {
        Response.ResponseBuilder response = call.answer(202, Json.write(reply.body()));
        if (reply.body().containsKey("replayed")) {
            response.header("Idempotent-Replayed", "true");
        }
        if (change.retries()) {
            Headers.warn(response, taskExpiry.ofRetryAll(job));
        }
        return response.build();
    }
}
