package io.dkron.jaxrs.api.job;

import io.dkron.core.job.JobName;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.ListParameters;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobPage;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.situation.SituationService;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Answers one request for the list of jobs. */
final class JobLister {
    private final Call call;
    private final JobService jobs;
    private final JobVisibility sight;
    private final SituationRenderer explained;
    private final JobListFolder folder;

    JobLister(Call call, JobService jobs, SituationService situations) {
        this.call = call;
        this.jobs = jobs;
        this.sight = JobVisibility.of(call, jobs);
        this.explained = new SituationRenderer(call, situations);
        this.folder = new JobListFolder(jobs, sight);
    }

    Response list() {
        JobQuery query = query();
        Parameters.Rows rows = new Parameters.Rows(query.start(), query.end());
        if (call.query().flag("fold")) {
            return folded(folder.fold(query), rows);
        }
        return response(jobs.list(query), rows, this::json);
    }

    private JobQuery query() {
        Parameters in = new Parameters(call.query());
        JobQuery query =
                explained.filter(sight.within(ListParameters.jobs(call.query(), in, explained.orders(call))), in);
        in.check();
        return call.query()
                .value("pipeline")
                .filter(name -> !name.isEmpty())
                .map(name -> folder.within(query, new JobName(name)))
                .orElse(query);
    }

    private Response folded(List<FoldedRow> all, Parameters.Rows rows) {
        List<FoldedRow> shown = rows.of(all);
        Map<JobName, FoldedRow> byFirst = new HashMap<>();
        shown.forEach(row -> byFirst.put(row.first().job().name(), row));
        JobPage page =
                new JobPage(all.size(), shown.stream().map(FoldedRow::first).toList());
        return response(
                page,
                rows,
                job -> explained.addPipelineTo(json(job), byFirst.get(job.job().name())));
    }

    private byte[] json(CatalogJob job) {
        return explained.addTo(sight.json(job, call.dialect()), job.job());
    }

    private Response response(JobPage page, Parameters.Rows rows, Function<CatalogJob, byte[]> json) {
        return Rendered.counted(Rendered.jobs(call, page.jobs(), json), call, page.total(), rows)
                .build();
    }
}
