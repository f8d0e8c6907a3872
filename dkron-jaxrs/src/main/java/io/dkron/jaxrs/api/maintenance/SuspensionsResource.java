package io.dkron.jaxrs.api.maintenance;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.json.Json;
import io.dkron.core.maintenance.Suspension;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Times in which jobs do not start by themselves. */
@Path("v1/suspensions")
@ApplicationScoped
public class SuspensionsResource {
    private static final int ID_LENGTH = 16;

    @Inject
    private RecordService records;

    @Inject
    private JobService jobs;

    @Inject
    private Settings settings;

    /** Those that users created come first, each part with the newest first. */
    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Optional<String> only = call.query().value("job");
        List<Job> visible = visibleJobs(call);
        List<Job> asked = visible.stream()
                .filter(job -> only.map(job.name().value()::equals).orElse(true))
                .toList();
        List<Map<String, Object>> all = Stream.concat(
                        records.all(StoredKinds.SUSPENSIONS).values().stream()
                                .filter(each ->
                                        only.isPresent() ? count(each, asked) > 0 : isVisible(call, each, visible)),
                        asked.stream().flatMap(job -> Suspension.afterFailures(job).stream()))
                .sorted(Comparator.comparing(Suspension::isAutomatic)
                        .thenComparing(each -> each.window().since(), Comparator.reverseOrder()))
                .map(each -> shown(call, each, visible))
                .toList();
        return call.ok(Json.write(all)).header("X-Total-Count", all.size()).build();
    }

    @POST
    @Needs(Role.RUN)
    public CompletionStage<Response> suspend(@Context HttpServletRequest http, InputStream body) {
        Call call = Call.of(http);
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        MaintenanceBody in = new MaintenanceBody(call, sent, List.of("jobs", "reason", "until"));
        String scope = in.fields().text("jobs", Suspension.ALL);
        if (!Suspension.isScope(scope)) {
            in.fields()
                    .wrong("jobs", "must be a job, a pattern such as billing-*, metadata such as team=billing, or *");
        }
        Request request = Headers.request(call);
        Suspension wanted = new Suspension(idOf(request), scope, in.window()).madeBy(call.caller());
        requireRole(call, wanted);
        return Failures.answered(
                call,
                records.suspend(request, wanted)
                        .thenApply(
                                outcome -> outcome.done() ? created(call, wanted) : OutcomeMapper.of(call, outcome)));
    }

    /** A repeated request gets the id that the first one got. */
    private static String idOf(Request request) {
        String hash = UUID.nameUUIDFromBytes(request.id().getBytes(StandardCharsets.UTF_8))
                .toString();
        return hash.replace("-", "").substring(0, ID_LENGTH);
    }

    private Response created(Call call, Suspension wanted) {
        Suspension stored = records.find(StoredKinds.SUSPENSIONS, wanted.id()).orElse(wanted);
        List<Job> visible = visibleJobs(call);
        Response.ResponseBuilder response = call.answer(201, Json.write(shown(call, stored, visible)));
        if (!stored.jobs().equals(Suspension.ALL) && count(stored, visible) == 0) {
            Headers.warn(response, List.of("no job is in this scope now; * stands for all jobs"));
        }
        return response.build();
    }

    @DELETE
    @Path("{id}")
    @Needs(Role.RUN)
    public CompletionStage<Response> resume(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        Suspension found = records.find(StoredKinds.SUSPENSIONS, id)
                .or(() -> Suspension.failedJob(id)
                        .flatMap(jobs::find)
                        .flatMap(job -> Suspension.afterFailures(job.job())))
                .filter(each -> isVisible(call, each, visibleJobs(call)))
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "There is no suspension " + id + "."));
        requireRole(call, found);
        if (found.outranks(call.caller())) {
            throw ApiProblem.of(
                    ProblemType.FORBIDDEN,
                    found.window().by()
                            + " made this suspension with a grant for all jobs, so lifting it needs the role run for all jobs.");
        }
        return Failures.answered(
                call,
                records.resume(Headers.repeatable(call), id)
                        .thenApply(outcome ->
                                outcome.done() ? Response.noContent().build() : OutcomeMapper.of(call, outcome)));
    }

    /** The leader checks this again, but cannot say why it refuses. */
    private void requireRole(Call call, Suspension suspension) {
        if (!hasRole(call, Role.RUN, suspension)) {
            throw ApiProblem.of(
                    ProblemType.FORBIDDEN,
                    "This needs the role run for every job that " + suspension.jobs() + " can stand for, which "
                            + call.caller().name() + " does not have.");
        }
    }

    private boolean hasRole(Call call, Role role, Suspension suspension) {
        return suspension.liesWithin(
                call.caller(),
                role,
                name -> jobs.find(name).map(found -> found.job().definition()));
    }

    /** Callers see what holds back one of their jobs, even if it covers others too. */
    private boolean isVisible(Call call, Suspension suspension, List<Job> visible) {
        return suspension.jobs().equals(Suspension.ALL)
                || hasRole(call, Role.READ, suspension)
                || count(suspension, visible) > 0;
    }

    private List<Job> visibleJobs(Call call) {
        return jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .toList();
    }

    private static long count(Suspension suspension, List<Job> among) {
        return among.stream().map(Job::definition).filter(suspension::covers).count();
    }

    private Map<String, Object> shown(Call call, Suspension suspension, List<Job> visible) {
        Map<String, Object> fields = suspension.fields();
        fields.put("automatic", suspension.isAutomatic());
        fields.put("job_count", suspension.isAutomatic() ? 1 : count(suspension, visible));
        fields.put("may_resume", hasRole(call, Role.RUN, suspension) && !suspension.outranks(call.caller()));
        return fields;
    }
}
