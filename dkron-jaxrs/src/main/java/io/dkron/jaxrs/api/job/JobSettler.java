package io.dkron.jaxrs.api.job;

import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.execution.ExecutionService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Settles the lost runs of a job. */
@ApplicationScoped
public class JobSettler {
    @Inject
    private ExecutionService executions;

    CompletionStage<Response> settle(Call call, JobName job) {
        Parameters in = new Parameters(call.query());
        boolean retry = in.bool("retry").orElse(call.query().flag("retry"));
        Optional<ExecutionId> id = call.query().value("execution").flatMap(ExecutionId::parse);
        if (id.isEmpty() && call.query().has("execution")) { // an empty one must not mean all of them
            in.wrong("execution", "must be the id of an execution");
        }
        in.check();
        return executions.settle(Headers.request(call), job, id, retry).thenApply(outcome -> {
            if (outcome instanceof Outcome.Cancelling done) {
                return Rendered.executions(call, done.executions(), ExecutionJson.View.SINGLE, -1)
                        .build();
            }
            return outcome instanceof Outcome.Repeated repeated
                    ? replay(call, job, repeated.before().told().cancelled())
                    : OutcomeMapper.of(call, outcome);
        });
    }

    private Response replay(Call call, JobName job, List<ExecutionId> settled) {
        byte[] body = Rendered.json(json -> {
            json.startArray();
            settled.forEach(id -> write(json, call, job, id));
            json.endArray();
        });
        return call.ok(body).header("Idempotent-Replayed", "true").build();
    }

    /** The execution as it is now, or only its id and job if it was deleted. */
    private void write(JsonOut json, Call call, JobName job, ExecutionId id) {
        executions
                .find(job, id)
                .ifPresentOrElse(
                        run -> ExecutionJson.write(json, run, call.dialect(), ExecutionJson.View.SINGLE, -1),
                        () -> json.startObject()
                                .text("id", id.toString())
                                .text("job_name", job.value())
                                .endObject());
    }
}
