package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.PipelineHead;
import io.dkron.core.json.JsonOut;
import io.dkron.core.maintenance.Suspension;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.job.PipelineFinder;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The structure of pipelines. {@link ChainRunsResource} has their runs. */
@Path("v1/pipelines")
@ApplicationScoped
public class PipelinesResource {
    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        in.check();
        JobVisibility sight = JobVisibility.of(call, jobs);
        PipelineFinder finder = new PipelineFinder(jobs, sight);
        String job = call.query().value("job").orElse("");
        String search = call.query().value("search").orElse("").toLowerCase(Locale.ROOT);
        List<List<Job>> candidates = job.isEmpty() ? finder.all() : List.of(finder.of(finder.visible(job)));
        List<List<Job>> found = candidates.stream()
                .filter(pipeline -> pipeline.stream()
                        .anyMatch(each ->
                                each.name().value().toLowerCase(Locale.ROOT).contains(search)))
                .toList();
        byte[] body = Rendered.json(json -> {
            json.startArray();
            rows.of(found).forEach(pipeline -> write(json, pipeline, sight));
            json.endArray();
        });
        return Rendered.counted(call.ok(body), call, found.size(), rows).build();
    }

    private static Optional<Job> headOf(Job job, Map<JobName, Job> visible) {
        return job.definition().isHead()
                ? Optional.of(job)
                : PipelineHead.of(job.definition(), name -> Optional.ofNullable(visible.get(name)));
    }

    private void write(JsonOut json, List<Job> pipeline, JobVisibility sight) {
        Collection<Suspension> suspensions =
                records.all(StoredKinds.SUSPENSIONS).values();
        Map<JobName, Job> byName = pipeline.stream().collect(Collectors.toMap(Job::name, job -> job));
        json.startObject().name("jobs").startArray();
        for (Job job : pipeline) {
            json.startObject().text("name", job.name().value());
            headOf(job, byName).ifPresent(head -> json.text("head", head.name().value()));
            ChainResource.needs(json, job.definition().needs(), sight::has);
            if (job.definition().isSet(JobFields.ON_FAILURE)) {
                json.bool("on_failure", true);
            }
            json.text("join", job.definition().get(JobFields.JOIN).text())
                    .bool("disabled", job.definition().disabled())
                    .bool("suspended", Suspension.isSuspended(job, suspensions))
                    .endObject();
        }
        json.endArray().endObject();
    }
}
