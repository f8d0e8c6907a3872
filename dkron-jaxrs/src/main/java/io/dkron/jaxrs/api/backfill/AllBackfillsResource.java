package io.dkron.jaxrs.api.backfill;

import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.pipeline.BackfillService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The backfills of all jobs that the caller may see. */
@Path("v1/backfills")
@ApplicationScoped
public class AllBackfillsResource {
    @Inject
    private JobService jobs;

    @Inject
    private BackfillService backfills;

    @Inject
    private BackfillRenderer renderer;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        Optional<Backfill.State> state = in.choice(
                "state",
                text -> Stream.of(Backfill.State.values())
                        .filter(each -> each.text().equals(text))
                        .findFirst(),
                "running, stopping, stopped, finished");
        in.check();
        Optional<String> name = call.query().value("job").filter(text -> !text.isEmpty());
        JobVisibility visible = JobVisibility.of(call, jobs);
        List<Backfill> shown = backfills.all().stream()
                .filter(backfill -> name.map(backfill.job().value()::equals).orElse(true))
                .filter(backfill -> state.map(backfill.state()::equals).orElse(true))
                .filter(backfill -> jobs.find(backfill.job())
                        .map(CatalogJob::job)
                        .filter(job -> job.state().uid().equals(backfill.jobUid()) && visible.has(job))
                        .isPresent())
                .toList();
        return renderer.page(call, shown, rows);
    }
}
