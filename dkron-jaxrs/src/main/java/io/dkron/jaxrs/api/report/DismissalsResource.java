package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.UndoneWorkDismissal;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.problem.Problem;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskState;
import io.dkron.core.task.TaskTotals;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.task.TaskService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes undone work off the overview until something new fails. */
@Path("v1/jobs/{job}/dismissals")
@ApplicationScoped
public class DismissalsResource {
    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private TaskService tasks;

    @Inject
    private UndoneWorkRenderer undoneWork;

    /** Each job has its own dismissal, so a caller hides only those of the pipeline's jobs that they may run. */
    @POST
    @Path("days")
    @Needs(Role.RUN)
    public CompletionStage<Response> dismissDays(@Context HttpServletRequest http, @PathParam("job") String name) {
        Call call = Call.of(http);
        List<UndoneWorkDismissal> dismissals = new ArrayList<>();
        List<String> left = new ArrayList<>();
        Predicate<LocalDate> seen = seenDays(call);
        undoneWork
                .finder()
                .read(find(name), JobVisibility.of(call, jobs)::has)
                .undone()
                .forEach((job, undone) -> {
                    if (call.caller().may(Role.RUN, job.definition())) {
                        dismissals.add(stored(job).withDays(undone.days(), seen));
                    } else if (!stored(job).covers(undone.days())) {
                        left.add(job.name().value());
                    }
                });
        return save(call, dismissals, left);
    }

    @POST
    @Path("tasks")
    @Needs(Role.RUN)
    public CompletionStage<Response> dismissTasks(@Context HttpServletRequest http, @PathParam("job") String name) {
        Job job = find(name);
        TaskTotals totals = tasks.totals(job);
        Optional<String> shown = Call.of(http).query().value("failures");
        if (shown.isPresent() && !shown.equals(ShownFailures.of(totals).map(ShownFailures::text))) {
            throw ApiProblem.of(
                    ProblemType.TASK_CONFLICT,
                    "The failed tasks of job " + name + " have changed since they were counted. Look at them again.");
        }
        List<UndoneWorkDismissal> dismissals = totals.count(TaskState.FAILED) == 0
                        && totals.dropped().countAfter(stored(job).tasksUntil()) == 0
                ? List.of()
                : List.of(stored(job).withTasksUntil(Instant.now()));
        return save(Call.of(http), dismissals, List.of());
    }

    private static Predicate<LocalDate> seenDays(Call call) {
        Optional<String> listed = call.query().value("days");
        if (listed.isEmpty()) {
            return day -> true;
        }
        try {
            return Stream.of(listed.get().split(",", -1)).map(LocalDate::parse).collect(Collectors.toSet())::contains;
        } catch (DateTimeParseException e) {
            throw ApiProblem.parameters(
                    List.of(new Problem("days", "must be dates such as 2027-01-31, separated by commas")));
        }
    }

    private Job find(String name) {
        return jobs.find(new JobName(name)).map(CatalogJob::job).orElseThrow(() -> ApiProblem.jobNotFound(name));
    }

    private UndoneWorkDismissal stored(Job job) {
        return records.find(StoredKinds.DISMISSALS, job.name().value()).orElse(UndoneWorkDismissal.none(job.name()));
    }

    /** One after the other, so that a large pipeline does not hold up the leader. The first refusal ends it. */
    private CompletionStage<Response> save(Call call, List<UndoneWorkDismissal> dismissals, List<String> left) {
        Request request = Headers.repeatable(call);
        List<String> names = new ArrayList<>();
        CompletionStage<Outcome> last = CompletableFuture.completedStage(new Outcome.Done());
        for (UndoneWorkDismissal dismissal : dismissals) {
            String name = dismissal.job().value();
            Request part = request.part(request.id() + "/" + names.size(), request.until());
            RecordChange<UndoneWorkDismissal> change =
                    RecordChange.of(StoredKinds.DISMISSALS, name, Optional.of(dismissal));
            last = last.thenCompose(outcome ->
                    outcome.done() ? records.change(part, change) : CompletableFuture.completedStage(outcome));
            names.add(name);
        }
        byte[] body = Json.write(Map.of("dismissed", names, "left", left));
        return Failures.answered(
                call,
                last.thenApply(outcome -> outcome.done() ? call.ok(body).build() : OutcomeMapper.of(call, outcome)));
    }
}
