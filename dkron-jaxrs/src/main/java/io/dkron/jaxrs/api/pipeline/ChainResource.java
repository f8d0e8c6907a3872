package io.dkron.jaxrs.api.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.Need;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.CatalogJob;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The jobs before and after a job, with their status. */
@Path("v1/jobs/{job}/chain")
@ApplicationScoped
public class ChainResource {
    private static final int DEEPEST = 50; // many parsers refuse deeper JSON

    @Inject
    private JobService jobs;

    @GET
    @Needs(Role.READ)
    public Response chain(@Context HttpServletRequest http, @PathParam("job") String job) {
        CatalogJob found = jobs.find(new JobName(job)).orElseThrow(() -> ApiProblem.jobNotFound(job));
        Call call = Call.of(http);
        JobVisibility sight = JobVisibility.of(call, jobs);
        return call.ok(Rendered.json(json -> {
                    Set<JobName> above =
                            Lineage.reachable(found.job().definition().parents(), this::parentsOf);
                    json.startObject().text("job", job).name("parents").startArray();
                    above.stream().filter(sight::has).forEach(parent -> json.text(parent.value()));
                    json.endArray();
                    dependents(json, found.dependents(), 0, sight, new HashSet<>());
                    json.name("jobs").startArray();
                    Set<JobName> all = new LinkedHashSet<>(above);
                    all.addAll(withDependents(found, sight));
                    all.stream()
                            .flatMap(name -> jobs.find(name).stream())
                            .map(CatalogJob::job)
                            .filter(sight::has)
                            .forEach(each -> state(json, each, sight));
                    json.endArray().endObject();
                }))
                .build();
    }

    private static void state(JsonOut json, Job job, JobVisibility sight) {
        json.startObject()
                .text("name", job.name().value())
                .text("uid", job.state().uid())
                .text("status", JobHealth.status(job).text())
                .bool("disabled", job.definition().disabled());
        job.definition().parent().filter(sight::has).ifPresent(parent -> json.text("parent_job", parent.value()));
        if (job.definition().isSet(JobFields.NEEDS)) {
            needs(json, job.definition().get(JobFields.NEEDS), sight::has);
            json.text("join", job.definition().get(JobFields.JOIN).text());
        }
        List<RecentGroup> recent = job.state().recent();
        if (!recent.isEmpty()) {
            json.text("last_run", recent.get(recent.size() - 1).at().toString());
        }
        json.endObject();
    }

    /** Writes the field {@code needs}, without the parents that the caller may not see. */
    static void needs(JsonOut json, List<Need> needs, Predicate<JobName> visible) {
        json.name("needs").startArray();
        needs.stream().filter(need -> visible.test(need.job())).forEach(need -> edge(json, need));
        json.endArray();
    }

    private static void edge(JsonOut json, Need need) {
        json.startObject().text("job", need.job().value()).text("on", need.on().text());
        if (!need.when().isEmpty()) {
            json.name("when").value(need.when().json());
        }
        if (need.optional()) {
            json.bool("optional", true);
        }
        json.endObject();
    }

    /** The job and its visible dependents of any depth, nearest first, but each after its parents. */
    private List<JobName> withDependents(CatalogJob job, JobVisibility sight) {
        Set<JobName> met = new LinkedHashSet<>(List.of(job.job().name()));
        Deque<JobName> waiting = new ArrayDeque<>(job.dependents());
        while (!waiting.isEmpty()) {
            JobName name = waiting.remove();
            Optional<CatalogJob> next = jobs.find(name).filter(each -> sight.has(each.job()));
            if (next.isPresent() && met.add(name)) {
                waiting.addAll(next.get().dependents());
            }
        }
        return List.copyOf(Lineage.reachable(
                met, name -> parentsOf(name).stream().filter(met::contains).toList()));
    }

    private List<JobName> parentsOf(JobName job) {
        return jobs.find(job).map(known -> known.job().definition().parents()).orElse(List.of());
    }

    /** A job with several parents is listed under each, and its own dependents only once: else the tree could grow exponentially. */
    private void dependents(JsonOut json, List<JobName> names, int depth, JobVisibility sight, Set<JobName> listed) {
        json.name("dependents").startArray();
        for (JobName name : names.stream().filter(sight::has).toList()) {
            json.startObject().text("name", name.value());
            List<JobName> next = jobs.find(name).map(CatalogJob::dependents).orElse(List.of());
            dependents(json, depth < DEEPEST && listed.add(name) ? next : List.of(), depth + 1, sight, listed);
            json.endObject();
        }
        json.endArray();
    }
}
