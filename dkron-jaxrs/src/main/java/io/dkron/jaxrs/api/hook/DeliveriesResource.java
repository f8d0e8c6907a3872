package io.dkron.jaxrs.api.hook;

import io.dkron.core.access.Role;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.hook.HookReceiver;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/** The last deliveries to a job's webhook, newest first. */
@Path("v1/jobs/{job}/deliveries")
@ApplicationScoped
public class DeliveriesResource {
    @Inject
    private JobService jobs;

    @Inject
    private HookReceiver hooks;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http, @PathParam("job") String name) {
        Job job = jobs.find(new JobName(name))
                .orElseThrow(() -> ApiProblem.jobNotFound(name))
                .job();
        return Call.of(http)
                .ok(Json.write(
                        hooks.deliveries(job).stream().map(HookDelivery::json).toList()))
                .build();
    }
}
