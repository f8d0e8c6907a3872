package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.time.Rfc3339;
import io.dkron.core.verdict.ChangedDay;
import io.dkron.core.verdict.RerunAdvisor;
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
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The verdicts of all visible jobs of a pipeline. */
@Path("v1/jobs/{job}/grid")
@ApplicationScoped
public class GridResource {
    @Inject
    private JobService jobs;

    @Inject
    private SituationService situations;

    @GET
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("job") String name) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        InstantRange range = InstantRange.read(call, in);
        int last = in.number("last", 1, InstantsResource.MAX_LAST, InstantsResource.DEFAULT_LAST);
        in.check();
        PipelineFinder finder = new PipelineFinder(jobs, JobVisibility.of(call, jobs));
        VerdictReader verdicts = situations.verdicts().reader();
        Map<Job, List<WorkUnit>> selected =
                new InstantSelector(verdicts, range).select(finder.of(finder.visible(name)), last);
        Stream<Verdict> shown = selected.entrySet().stream()
                .flatMap(each -> each.getValue().stream().map(unit -> verdicts.of(each.getKey(), unit)));
        List<ChangedDay> changed = verdicts.changedDays(shown).stream()
                .filter(day -> !day.isUnderWay())
                .toList();
        Map<String, Object> grid = new LinkedHashMap<>();
        grid.put(
                "jobs",
                selected.entrySet().stream()
                        .map(each -> row(verdicts, each.getKey(), each.getValue()))
                        .toList());
        grid.put("changed", ChangedDayJson.of(changed, new RerunAdvisor(verdicts, call.caller())));
        grid.put("hidden_undone", hiddenUndone(verdicts, selected));
        return call.ok(Json.write(grid)).build();
    }

    /** Only the days are told, as a chain run tells its state without its hidden steps. */
    private static List<String> hiddenUndone(VerdictReader verdicts, Map<Job, List<WorkUnit>> selected) {
        Set<JobName> shown = selected.keySet().stream().map(Job::name).collect(Collectors.toSet());
        return selected.entrySet().stream()
                .flatMap(each ->
                        each.getValue().stream().filter(unit -> verdicts.isUndoneBeyond(shown, each.getKey(), unit)))
                .map(unit -> unit.day().toString())
                .distinct()
                .sorted()
                .toList();
    }

    private Map<String, Object> row(VerdictReader verdicts, Job job, List<WorkUnit> instants) {
        ZoneId zone = verdicts.zoneOf(job);
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", job.name().value());
        row.put("timezone", zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId());
        verdicts.firstRecorded(job).ifPresent(at -> row.put("first_recorded", Rfc3339.format(at)));
        row.put("instants", VerdictJson.of(verdicts, job, instants, situations));
        return row;
    }
}
