package io.dkron.jaxrs.api.execution;

import io.dkron.core.access.Role;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Firings that did not run, newest first. */
@Path("v1/jobs/{job}/missed")
@ApplicationScoped
public class MissedResource {
    @Inject
    private JobService jobs;

    @GET
    @Needs(Role.READ)
    public Response missed(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        in.check();
        List<MissedFirings> all = new ArrayList<>(jobs.find(new JobName(job))
                .orElseThrow(() -> ApiProblem.jobNotFound(job))
                .job()
                .state()
                .missed());
        Collections.reverse(all);
        Response.ResponseBuilder answer = call.ok(Rendered.json(json -> {
            json.startArray();
            rows.of(all).forEach(m -> m.write(json.startObject()).endObject());
            json.endArray();
        }));
        return Rendered.counted(answer, call, all.size(), rows).build();
    }
}
