package io.dkron.jaxrs.api.job;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Problem;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.ReadOnly;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Checks the deletion of a job. */
@Path("v1/jobs/{job}/validate-deletion")
@ApplicationScoped
public class DeletionCheckResource {
    @Inject
    private JobService jobs;

    @POST
    @Needs(Role.EDIT)
    @AcceptsDryRun
    @ReadOnly
    public CompletionStage<Response> check(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        if (call.query().flag("cascade")) {
            throw ApiProblem.parameters(
                    List.of(new Problem("cascade", "is not supported; check each job with ignore_dependents")));
        }
        JobName name = new JobName(job);
        return Failures.answered(
                call,
                jobs.checkDeletion(Headers.repeatable(call), name)
                        .thenApply(outcome -> outcome instanceof Outcome.HasDependents
                                        && call.query().flag("ignore_dependents")
                                ? withoutVisibleDependents(call, name)
                                : outcome)
                        .thenApply(outcome ->
                                outcome.done() ? Response.noContent().build() : OutcomeMapper.of(call, outcome)));
    }

    /** The leader checks dependents last, so nothing else is in the way. The caller cannot remove the hidden ones. */
    private Outcome withoutVisibleDependents(Call call, JobName name) {
        boolean allVisible = jobs.find(name).stream()
                .flatMap(found -> found.dependents().stream())
                .allMatch(JobVisibility.of(call, jobs)::has);
        return allVisible ? new Outcome.Done() : new Outcome.HasDependents(name, List.of());
    }
}
