package io.dkron.jaxrs.api;

import io.dkron.core.access.Role;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.JobService;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
                    Map<JobName, CatalogJob> met = new LinkedHashMap<>();
                    json.startObject().text("job", job).name("parents").startArray();
                    parents(found, met).stream().filter(sight::has).forEach(parent -> json.text(parent.value()));
                    json.endArray();
                    addWithDependents(found, met, sight);
                    dependents(json, found.dependents(), 0, sight);
                    json.name("jobs").startArray();
                    met.values().stream()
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
                .text("status", job.state().status().text())
                .bool("disabled", job.definition().disabled());
        job.definition().parent().filter(sight::has).ifPresent(parent -> json.text("parent_job", parent.value()));
        List<RecentGroup> recent = job.state().recent();
        if (!recent.isEmpty()) {
            json.text("last_run", recent.get(recent.size() - 1).at().toString());
        }
        json.endObject();
    }

    /** The job and its visible dependents of any depth, each after its parent. */
    private void addWithDependents(CatalogJob job, Map<JobName, CatalogJob> met, JobVisibility sight) {
        met.put(job.job().name(), job);
        Deque<JobName> waiting = new ArrayDeque<>(job.dependents());
        while (!waiting.isEmpty()) {
            JobName name = waiting.remove();
            Optional<CatalogJob> next = jobs.find(name).filter(each -> sight.has(each.job()));
            if (next.isPresent() && met.putIfAbsent(name, next.get()) == null) {
                waiting.addAll(next.get().dependents());
            }
        }
    }

    /** All ancestors, from the root to the parent. */
    private Deque<JobName> parents(CatalogJob job, Map<JobName, CatalogJob> met) {
        Deque<JobName> parents = new ArrayDeque<>();
        Set<JobName> seen = new HashSet<>();
        Optional<JobName> parent = job.job().definition().parent();
        while (parent.isPresent() && seen.add(parent.get())) { // a half-applied change may form a cycle
            JobName name = parent.get();
            parents.addFirst(name);
            Optional<CatalogJob> known = jobs.find(name);
            known.ifPresent(each -> met.put(name, each));
            parent = known.flatMap(each -> each.job().definition().parent());
        }
        return parents;
    }

    private void dependents(JsonOut json, List<JobName> names, int depth, JobVisibility sight) {
        json.name("dependents").startArray();
        for (JobName name : names.stream().filter(sight::has).toList()) {
            json.startObject().text("name", name.value());
            List<JobName> next = jobs.find(name).map(CatalogJob::dependents).orElse(List.of());
            dependents(json, depth < DEEPEST ? next : List.of(), depth + 1, sight);
            json.endObject();
        }
        json.endArray();
    }
}
