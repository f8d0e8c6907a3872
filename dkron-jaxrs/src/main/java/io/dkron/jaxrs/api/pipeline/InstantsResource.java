package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.json.Json;
import io.dkron.core.verdict.Verdict;
import io.dkron.core.verdict.VerdictReader;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.PipelineFinder;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.server.service.job.JobService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What became of a job's instants. */
@Path("v1/jobs/{job}/instants")
@ApplicationScoped
public class InstantsResource {
    static final int DEFAULT_LAST = 30;
    static final int MAX_LAST = 400;

    @Inject
    private JobService jobs;

    @Inject
    private SituationService situations;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http, @PathParam("job") String name) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        InstantRange range = InstantRange.read(call, in);
        int last = in.number("last", 1, MAX_LAST, DEFAULT_LAST);
        Optional<List<Long>> groups =
                in.choice("groups", InstantsResource::groups, "up to 100 numbers of run groups, with commas");
        in.check();
        Job job = new PipelineFinder(jobs, JobVisibility.of(call, jobs)).visible(name);
        VerdictReader verdicts = situations.verdicts().reader();
        List<WorkUnit> instants = groups.map(some -> some.stream()
                        .flatMap(group -> verdicts.ofGroup(job, group).stream())
                        .map(Verdict::unit)
                        .distinct()
                        .sorted(Comparator.comparing(WorkUnit::at))
                        .toList())
                .orElseGet(() -> new InstantSelector(verdicts, range)
                        .select(List.of(job), last)
                        .get(job));
        return call.ok(Json.write(VerdictJson.of(verdicts, job, instants, situations)))
                .build();
    }

    private static Optional<List<Long>> groups(String text) {
        return Optional.of(text)
                .filter(list -> list.matches("[0-8]?\\d{1,18}(,[0-8]?\\d{1,18}){0,99}"))
                .map(list -> Stream.of(list.split(",", -1)).map(Long::valueOf).toList());
    }
}
