package io.dkron.jaxrs.api.report;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.report.ReportPeriod;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.ReportingService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** How one job did, day by day. */
@Path("v1/jobs/{job}/report")
@ApplicationScoped
public class JobReportResource {
    @Inject
    private JobService jobs;

    @Inject
    private ReportingService reports;

    @GET
    @Needs(Role.READ)
    public Response report(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        ReportQuery query = ReportQuery.of(call, new Parameters(call.query()));
        Job found = jobs.find(new JobName(job))
                .orElseThrow(() -> ApiProblem.jobNotFound(job))
                .job();
        return query.answer(
                call,
                reports.make(
                        query.today(), reader -> reader.overTime(List.of(found), query.range(), ReportPeriod.DAY)));
    }
}
