package io.dkron.jaxrs.api;

import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.ExecutionService;
import io.dkron.server.service.JobService;
import io.dkron.server.service.RunAnswer;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs jobs on request. */
@ApplicationScoped
public class ManualRuns {
    @Inject
    private ExecutionService executions;

    @Inject
    private JobService jobs;

    @Inject
    private JobAnswers answers;

    @Inject
    private Settings settings;

    /**
     * Starts a run, and waits for its end as long as the client wants.
     *
     * @param spelling what follows the job's name in the path of the request
     */
    CompletionStage<Response> run(Call call, String job, InputStream body, String spelling) {
        JobName name = new JobName(job);
        Headers.Wait wait = Headers.wait(call, settings.duration(Setting.RUN_WAIT));
        RunInput input = RunBody.read(
                Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY)),
                jobs.find(name).map(found -> found.job().definition()));
        return Failures.answered(
                call,
                executions
                        .run(Headers.request(call), name, call.v1(), input, wait.atMost())
                        .thenApply(answer -> ran(call, name, answer, wait, spelling)));
    }

    private Response ran(Call call, JobName name, RunAnswer answer, Headers.Wait wait, String spelling) {
        int status = wait.respondAsync() && !answer.ended() ? 202 : 200;
        Response.ResponseBuilder response;
        if (answer.outcome() instanceof Outcome.RunStarted started) {
            response = answers.changed(call, answer.job().orElse(started.job()), status)
                    .header("Dkron-Execution-Group", started.group());
        } else if (answer.outcome() instanceof Outcome.Repeated repeated) {
            response = answers.again(
                    call, new Outcome.Repeated(repeated.before(), answer.job()), status, Optional.empty());
        } else if (answer.outcome() instanceof Outcome.Invalid invalid) {
            throw RunBody.invalid(invalid.problems());
        } else {
            return OutcomeMapper.of(call, answer.outcome());
        }
        wait.applied().ifPresent(applied -> response.header("Preference-Applied", applied));
        return response.header("Location", call.prefix().link(Headers.location(name) + spelling))
                .build();
    }
}
