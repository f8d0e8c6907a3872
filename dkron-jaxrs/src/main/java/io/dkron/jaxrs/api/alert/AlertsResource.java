package io.dkron.jaxrs.api.alert;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkFault;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.Problems;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.JobQuery;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Expectations that are or were broken. */
@Path("v1/alerts")
@ApplicationScoped
public class AlertsResource {
    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private ExecutionService executions;

    @Inject
    private Settings settings;

    /** Unacknowledged alerts come first, then the other open ones, then the closed ones. */
    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        AlertQuery query = new AlertQuery(
                call.query().value("job"),
                in.choice(
                        "kind",
                        Alert.Kind::named,
                        "start_within, done_by, longest, unusual, suspend_after, quarantine, tasks_held, tasks_late, run_lost, work_stalled"),
                AlertQuery.states(
                        in.choice("state", AlertQuery.State::named, "unacknowledged, acknowledged, closed"),
                        call.query().flag("open")));
        in.check();
        JobQuery wanted = JobQuery.searching(call.query().value("search").orElse(""));
        JobVisibility visibility = JobVisibility.of(call, jobs);
        List<AlertQuery.Row> all = query.select(
                jobs.list(visibility.within(wanted)).jobs().stream()
                        .map(each -> WorkFault.withAlert(each.job(), records.all(StoredKinds.QUARANTINE))),
                visibility.alertedAmong(records.all(StoredKinds.ORPHANED_RUNS).values()).stream()
                        .filter(wanted::matches),
                Instant.now());
        Map<JobName, List<String>> lost =
                rows.of(all).stream().anyMatch(AlertQuery.Row::isOpenRunLost) ? lostRuns(call.caller()) : Map.of();
        Response.ResponseBuilder response = Rendered.sent(call, json -> {
            json.startArray();
            rows.of(all).forEach(row -> write(json, row, call.caller(), lost));
            json.endArray();
        });
        return Rendered.counted(response, call, all.size(), rows).build();
    }

    /** The alert also opens for a run that has not started, which cannot be settled. */
    private Map<JobName, List<String>> lostRuns(Caller caller) {
        Stream<Execution> orphans = records.all(StoredKinds.ORPHANED_RUNS).values().stream()
                .filter(run -> caller.may(Role.RUN, run.job()))
                .map(OrphanedRun::execution);
        return Stream.concat(executions.unsettled().stream(), orphans)
                .filter(run -> run.state() == ExecutionState.LOST)
                .collect(Collectors.groupingBy(
                        Execution::job, Collectors.mapping(run -> run.id().toString(), Collectors.toList())));
    }

    private static void write(JsonOut json, AlertQuery.Row row, Caller caller, Map<JobName, List<String>> lost) {
        boolean mayRun = caller.may(Role.RUN, row.job());
        List<String> toSettle =
                mayRun && row.isOpenRunLost() ? lost.getOrDefault(row.job().name(), List.of()) : List.of();
        json.startObject()
                .text("job", row.job().name().value())
                .text("owner", row.job().owner());
        row.alert()
                .write(json)
                .bool("may_acknowledge", mayRun && row.alert().isOpen() && !row.jobDeleted())
                .bool("may_settle", !toSettle.isEmpty())
                .bool("job_deleted", row.jobDeleted())
                .name("lost_executions")
                .value(toSettle)
                .endObject();
    }

    @POST
    @Path("{job}/{kind}/acknowledge")
    @Needs(Role.RUN)
    public CompletionStage<Response> acknowledge(
            @Context HttpServletRequest http,
            @PathParam("job") String job,
            @PathParam("kind") String kind,
            InputStream body) {
        Call call = Call.of(http);
        ApiProblem none = ApiProblem.of(ProblemType.NOT_FOUND, "The job " + job + " has no open alert " + kind + ".");
        Alert.Acknowledgement seen = read(call, Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY)));
        return Failures.answered(
                call,
                jobs.acknowledge(
                                Headers.repeatable(call),
                                new JobName(job),
                                Alert.Kind.named(kind).orElseThrow(() -> none),
                                seen)
                        .thenApply(outcome ->
                                outcome.done() ? Response.noContent().build() : OutcomeMapper.of(call, outcome)));
    }

    private static Alert.Acknowledgement read(Call call, byte[] body) {
        Problems problems = new Problems();
        JsonFields in = new JsonFields(
                body.length == 0 ? Map.of() : Json.object(Json.readSent(body)), List.of("note", "until"), "", problems);
        String by = call.caller().name().isEmpty()
                ? call.origin().address()
                : call.caller().name();
        Alert.Acknowledgement seen = Alert.Acknowledgement.requested(in, by, Instant.now(), problems);
        if (!problems.isEmpty()) {
            throw ApiProblem.fields(ProblemType.MALFORMED, problems.list());
        }
        return seen;
    }
}
