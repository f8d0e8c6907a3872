package io.dkron.jaxrs.api.job;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Query;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.execution.RunAnswer;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.queue.ManualRunService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs jobs on request. */
@ApplicationScoped
public class ManualRuns {
    @Inject
    private ManualRunService runs;

    @Inject
    private JobService jobs;

    @Inject
    private JobAnswers answers;

    @Inject
    private Settings settings;

    @Inject
    private SituationService situations;

    @Inject
    private ExecutionService executions;

    /**
     * Starts a run, and waits for its end as long as the client wants.
     *
     * @param spelling what follows the job's name in the path of the request
     */
    CompletionStage<Response> run(Call call, String job, InputStream body, String spelling) {
        JobName named = new JobName(job);
        Headers.Wait wait = Headers.wait(call, settings.duration(Setting.RUN_WAIT));
        RunBody sent = RunBody.read(
                Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY)),
                named,
                jobs.find(named).map(found -> found.job().definition()));
        JobName name = sent.input().alone() ? named : jobs.startOf(named);
        RunInput input = withRecordedUnit(name, sent.input());
        missingInputs(call, name, input).ifPresent(problem -> {
            throw RunBody.invalid(List.of(problem));
        });
        Request request = Headers.request(call);
        boolean evenDisabled = call.v1();
        boolean inTurn = call.query().flag("queue");
        boolean force = isForced(call.query());
        Condition sameJob = Condition.NONE.withUid(call.header(Headers.JOB_UID).filter(any -> name.equals(named)));
        return Failures.answered(
                call,
                runs.run(
                                request,
                                now -> new Event.Run(now, request, name, evenDisabled, input, inTurn, force, sameJob),
                                wait.atMost())
                        .thenApply(progress -> withQueueId(progress, ran(call, name, progress, wait, spelling)))
                        .thenApply(response -> withWarnings(response, sent.warnings())));
    }

    /** A time that names recorded work means that work, with its date, whatever has been edited since. */
    private RunInput withRecordedUnit(JobName name, RunInput input) {
        return jobs.find(name)
                .filter(found -> input.at().isPresent())
                .map(found -> situations.verdicts().reader().withRecordedUnit(found.job(), input))
                .orElse(input);
    }

    /** A manual run follows no run of its parents. If those give results, it would work with empty values, and could succeed with them. */
    Optional<Problem> missingInputs(Call call, JobName name, RunInput input) {
        boolean hasInputs = jobs.find(name).stream()
                .map(found -> found.job().definition())
                .filter(job ->
                        job.hasParents() && !job.isHead() && call.caller().may(Role.RUN, job))
                .flatMap(job -> job.parents().stream())
                .flatMap(parent -> executions.list(parent).orElse(List.of()).stream())
                .anyMatch(run -> !run.result().isEmpty());
        if (!hasInputs) {
            return Optional.empty();
        }
        Optional<String> chain = input.at().isPresent()
                ? jobs.find(name)
                        .flatMap(found -> situations
                                .verdicts()
                                .reader()
                                .of(found.job(), input.at().get())
                                .chainRun())
                : executions.list(name).orElse(List.of()).stream()
                        .filter(run -> !run.input().upstream().isEmpty())
                        .max(Comparator.comparingLong(Execution::group))
                        .map(run -> run.input().chain());
        String advice = chain.map(id -> "To repeat its " + (input.at().isEmpty() ? "last run" : "run for that time")
                        + " with them: dkron chain resume " + id + " --from " + name)
                .orElse("Run the first job of its pipeline, or repair a day");
        return Optional.of(new Problem(
                "", name + " gets results from its parents, and a manual run would start without them. " + advice));
    }

    private static Response withWarnings(Response response, List<String> warnings) {
        if (warnings.isEmpty()) {
            return response;
        }
        Response.ResponseBuilder warned = Response.fromResponse(response);
        Headers.warn(warned, warnings);
        return warned.build();
    }

    private static Response withQueueId(ManualRunService.Progress progress, Response response) {
        progress.queueId().ifPresent(id -> response.getHeaders().putSingle("Dkron-Queue-Id", id));
        progress.reason().ifPresent(reason -> response.getHeaders().putSingle("Dkron-Drop-Reason", reason.text()));
        if (progress.first() instanceof Outcome.Repeated) {
            response.getHeaders().putSingle("Idempotent-Replayed", "true");
        }
        return response;
    }

    private Response ran(
            Call call, JobName name, ManualRunService.Progress progress, Headers.Wait wait, String spelling) {
        RunAnswer answer = progress.run();
        if (progress.state() == ManualRunService.Progress.State.DROPPED) {
            return ProblemAnswers.of(
                    call,
                    ProblemType.RUN_DROPPED,
                    progress.reason()
                            .map(reason -> "The run was dropped from the queue: " + reason.description() + ".")
                            .orElse("The run left the queue, and has no execution; see the missed runs of job " + name
                                    + "."));
        }
        boolean queued = progress.state() == ManualRunService.Progress.State.QUEUED;
        int status = queued || (wait.respondAsync() && !answer.ended()) ? 202 : 200;
        Response.ResponseBuilder response;
        if (answer.outcome() instanceof Outcome.RunStarted started) {
            Job job = answer.job().orElse(started.job());
            // The leader checks no permission of a repeated request, and the job may belong to another team by now.
            boolean hidden = progress.first() instanceof Outcome.Repeated
                    && !call.caller().may(Role.READ, job.definition());
            response = (hidden ? Response.status(status) : answers.changed(call, job, status))
                    .header("Dkron-Execution-Group", started.group());
        } else if (answer.outcome() instanceof Outcome.RunQueued) {
            response = answer.job()
                    .map(job -> answers.changed(call, job, status))
                    .orElseGet(() -> Response.status(status));
        } else if (answer.outcome() instanceof Outcome.Repeated repeated) {
            response = answers.again(
                    call, new Outcome.Repeated(repeated.before(), answer.job()), status, Optional.empty());
        } else if (answer.outcome() instanceof Outcome.Invalid invalid) {
            throw RunBody.invalid(invalid.problems());
        } else {
            return refusal(call, name, answer.outcome());
        }
        wait.applied().ifPresent(applied -> response.header("Preference-Applied", applied));
        return response.header("Location", call.prefix().link(Headers.location(name) + spelling))
                .build();
    }

    private Response refusal(Call call, JobName name, Outcome outcome) {
        return jobs.find(name)
                .filter(found -> outcome instanceof Outcome.NoTarget)
                .flatMap(found -> WorkerTarget.of(found.job().definition()))
                .map(target -> ProblemAnswers.of(
                        call,
                        ProblemType.NO_TARGET,
                        "No worker of the application " + target.app() + " has the method " + target.method() + "."))
                .orElseGet(() -> OutcomeMapper.of(call, outcome));
    }

    /** Stricter than other flags, since {@code force=no} must not start a second run. */
    private static boolean isForced(Query query) {
        if (query.value("force")
                .filter(value -> !value.matches("(?i)true|false|1|0"))
                .isPresent()) {
            throw ApiProblem.parameters(List.of(new Problem("force", "must be true or false")));
        }
        return query.flag("force");
    }
}
