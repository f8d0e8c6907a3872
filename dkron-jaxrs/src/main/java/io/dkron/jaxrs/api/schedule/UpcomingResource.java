package io.dkron.jaxrs.api.schedule;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The next firing of each job that no suspension or quarantine will stop, soonest first. */
@Path("v1/upcoming")
@ApplicationScoped
public class UpcomingResource {
    @Inject
    private JobService jobs;

    @Inject
    private SituationService situations;

    private record Row(Job job, Instant at) {}

    @GET
    @Needs(Role.READ)
    public Response upcoming(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        int limit = in.number("limit", 1, 1000, 20);
        Optional<Instant> until = in.time("until");
        in.check();
        Function<Job, Optional<Instant>> firings = situations.nextFirings();
        List<Row> next = jobs.list(JobVisibility.of(call, jobs).within(JobQuery.ALL)).jobs().stream()
                .map(CatalogJob::job)
                .flatMap(job -> firings.apply(job).map(at -> new Row(job, at)).stream())
                .filter(row -> until.filter(row.at()::isAfter).isEmpty())
                .sorted(Comparator.comparing(Row::at)
                        .thenComparing(row -> row.job().name()))
                .limit(limit)
                .toList();
        return call.ok(Rendered.json(json -> {
                    json.startArray();
                    for (Row row : next) {
                        json.startObject()
                                .text("job", row.job().name().value())
                                .time("at", row.at())
                                .text("timezone", row.job().definition().timezone())
                                .endObject();
                    }
                    json.endArray();
                }))
                .build();
    }
}
