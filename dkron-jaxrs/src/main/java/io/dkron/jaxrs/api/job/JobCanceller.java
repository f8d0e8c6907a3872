package io.dkron.jaxrs.api.job;

import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.queue.QueueService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Cancels the runs of a job. The body lists executions, so headers tell of queued runs and backfills. */
@ApplicationScoped
public class JobCanceller {
    @Inject
    private ExecutionService executions;

    @Inject
    private QueueService queue;

    @Inject
    private JobService jobs;

    @Inject
    private BackfillService backfills;

    CompletionStage<Response> cancel(Call call, JobName job) {
        boolean settle = call.query().flag("settle");
        boolean queued = call.query().flag("queued");
        List<String> running = backfills.running(job);
        return executions
                .cancel(Headers.request(call), job, Optional.empty(), settle, queued)
                .thenApply(outcome -> answer(call, job, outcome, queued ? backfills.countStopped(running) : 0));
    }

    private Response answer(Call call, JobName job, Outcome outcome, long stopped) {
        long queued = queue.count(job);
        int running = backfills.running(job).size();
        Response.ResponseBuilder response;
        if (outcome instanceof Outcome.Cancelling done) {
            response = accepted(call, done.executions())
                    .header("Dkron-Dequeued-Count", done.dequeued())
                    .header("Dkron-Stopped-Backfill-Count", stopped);
        } else if (outcome instanceof Outcome.Repeated repeated) {
            List<Execution> now = repeated.before().told().cancelled().stream()
                    .flatMap(id -> executions.find(job, id).stream())
                    .toList();
            response = accepted(call, now).header("Idempotent-Replayed", "true");
        } else if (outcome instanceof Outcome.NotRunning && queued + running > 0) {
            response = Response.fromResponse(ProblemAnswers.of(
                    call,
                    ProblemType.NOT_RUNNING,
                    "Job " + job + " has no execution to cancel, only " + remaining(queued, running)
                            + ", use cancel?queued."));
        } else if (outcome instanceof Outcome.NotRunning
                && jobs.find(job)
                        .filter(found -> found.job().definition().isHead())
                        .isPresent()) {
            return ProblemAnswers.of(
                    call,
                    ProblemType.NOT_RUNNING,
                    job + " is a pipeline, whose steps run in a chain run. Cancel that: dkron chain cancel ID");
        } else {
            return OutcomeMapper.of(call, outcome);
        }
        return response.header("Dkron-Queued-Count", queued)
                .header("Dkron-Backfill-Count", running)
                .build();
    }

    private static String remaining(long queued, int running) {
        String runs = queued + (queued == 1 ? " run" : " runs") + " in the queue";
        if (running == 0) {
            return runs + ". To drop queued runs";
        }
        return (queued == 0 ? "" : runs + " and ") + running
                + (running == 1 ? " running backfill" : " running backfills")
                + ". To stop backfills and drop queued runs";
    }

    private static Response.ResponseBuilder accepted(Call call, List<Execution> cancelled) {
        return Rendered.executions(call, cancelled, ExecutionJson.View.SINGLE, -1)
                .status(202);
    }
}
