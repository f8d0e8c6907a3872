package io.dkron.jaxrs.api.schedule;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.schedule.At;
import io.dkron.core.time.GoDuration;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Duration;

/** When a job fires next. */
@Path("v1/jobs/{job}/schedule")
@ApplicationScoped
public class ScheduleResource {
    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    public Response schedule(@Context HttpServletRequest http, @PathParam("job") String job) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        int count = count(in);
        in.check();
        Job found = jobs.find(new JobName(job))
                .orElseThrow(() -> ApiProblem.jobNotFound(job))
                .job();
        Firings firings = Firings.of(found, count, records.all(StoredKinds.CALENDARS));
        String ownGrace = found.definition().misfire().grace();
        Duration usual = At.withGrace(found.definition().schedule())
                .map(At::grace)
                .orElse(settings.duration(Setting.MISFIRE_GRACE));
        String grace = ownGrace.isEmpty() ? GoDuration.format(usual) : ownGrace;
        return call.ok(Rendered.json(json -> firings.writeFields(json.startObject())
                        .text("misfire_grace", grace)
                        .endObject()))
                .build();
    }

    /** How many firings to show. */
    public static int count(Parameters in) {
        return in.number("count", 1, 100, 10);
    }
}
