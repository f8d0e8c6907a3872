package io.dkron.jaxrs.api.cluster;

import io.dkron.agent.metrics.MetricSet;
import io.dkron.agent.web.HealthStatus;
import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.jaxrs.access.Everybody;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.OpenUntilLoaded;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.microprofile.InternalHost;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.access.Identification;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.warning.WarningService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.lang.annotation.Annotation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/**
 * Requests about the process: health, metrics, redirects to the dashboard. With the setting {@code microprofile}, the
 * container's mpHealth and mpMetrics write the responses.
 */
@Path("/")
@ApplicationScoped
public class SystemResource {
    @Inject
    private WarningService warnings;

    @Inject
    @Any
    private Instance<HealthCheck> checks;

    @Inject
    private JobService jobs;

    @Inject
    private ServerMetrics metrics;

    @Inject
    private Settings settings;

    @Inject
    private Supplier<HealthStatus> health;

    @Inject
    private InternalHost container;

    /**
     * Redirects browsers to the dashboard. They may have cached the permanent redirect of Dkron 1.x to /dashboard/;
     * ours is never cached.
     */
    @GET
    @Everybody
    public Response root(@Context HttpServletRequest http) {
        String accept = Call.of(http).header("Accept").orElse("");
        if (settings.bool(Setting.UI) && (accept.contains("text/html") || accept.contains("*/*"))) {
            return seeOther(http, "/ui/");
        }
        throw ApiProblem.of(ProblemType.NOT_FOUND, "404 page not found");
    }

    @GET
    @Everybody
    @Path("dashboard")
    public Response dashboard(@Context HttpServletRequest http) {
        return seeOther(http, "/ui/");
    }

    /** Redirects pages of Dkron 1.x's dashboard to ours, which have the same names. */
    @GET
    @Everybody
    @Path("dashboard/{page: .*}")
    public Response dashboard(@Context HttpServletRequest http, @PathParam("page") String page) {
        String path = http.getRequestURI().substring("/dashboard/".length());
        return seeOther(http, "/ui/" + path.replaceFirst("/executions(/.*)?$", ""));
    }

    @GET
    @Everybody
    @Path("health")
    public Response health(@Context HttpServletRequest http) {
        if (settings.bool(Setting.MICROPROFILE)) {
            return container.health("", http);
        }
        HealthStatus status = health.get();
        return Call.of(http)
                .answer(status.httpStatus(), Rendered.json(status::write))
                .build();
    }

    @GET
    @Everybody
    @Path("health/live")
    public Response live(@Context HttpServletRequest http) {
        return checked("/live", Liveness.Literal.INSTANCE, http);
    }

    @GET
    @Everybody
    @Path("health/ready")
    public Response ready(@Context HttpServletRequest http) {
        return checked("/ready", Readiness.Literal.INSTANCE, http);
    }

    @GET
    @Everybody
    @Path("health/started")
    public Response started(@Context HttpServletRequest http) {
        return checked("/started", Startup.Literal.INSTANCE, http);
    }

    @GET
    @Needs(Role.READ)
    @OpenUntilLoaded
    @Path("metrics")
    public Response metrics(@Context HttpServletRequest http) {
        if (!settings.bool(Setting.ENABLE_PROMETHEUS)) {
            throw ApiProblem.of(ProblemType.NOT_FOUND, "404 page not found");
        }
        Call call = Call.of(http);
        if (call.identification() instanceof Identification.NotLoaded) {
            return text(storeUpOnly());
        }
        JobVisibility visible = JobVisibility.of(call, jobs);
        Supplier<MetricSet> collected = () -> warnings.addMetrics(metrics.collect(visible::has), call.caller());
        if (settings.bool(Setting.MICROPROFILE) && visible.all()) { // all clients share the one registry
            return container.metrics(collected, http);
        }
        return text(collected.get());
    }

    /** Monitoring must learn of a store that is down from the start, and /health/ready tells that to everybody too. */
    private MetricSet storeUpOnly() {
        MetricSet shown = new MetricSet();
        for (MetricSet.Metric metric : metrics.collect(job -> false).all()) {
            if (metric.name().equals("dkron_store_up")) {
                shown.metric(metric.kind(), metric.name(), metric.help());
                metric.samples().forEach(sample -> shown.sample(sample.name(), sample.labels(), sample.value()));
            }
        }
        return shown;
    }

    private static Response text(MetricSet set) {
        return Response.ok(set.toString())
                .header("Content-Type", MetricSet.MEDIA_TYPE)
                .build();
    }

    /** The figures of Go's expvar. The command line is left out, since it may contain secrets. */
    @GET
    @Needs(Role.READ)
    @Path("debug/vars")
    public Response vars(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return Rendered.sent(call, json -> vars(json, JobVisibility.of(call, jobs)))
                .build();
    }

    private static Response seeOther(HttpServletRequest http, String path) {
        return Response.status(303)
                .header("Location", Call.of(http).prefix().link(path))
                .header("Cache-Control", "no-store")
                .build();
    }

    private Response checked(String path, Annotation kind, HttpServletRequest http) {
        if (settings.bool(Setting.MICROPROFILE)) {
            return container.health(path, http);
        }
        Call call = Call.of(http);
        List<HealthCheckResponse> answers =
                checks.select(kind).stream().map(HealthCheck::call).toList();
        boolean up = answers.stream().allMatch(a -> a.getStatus() == HealthCheckResponse.Status.UP);
        return call.answer(up ? 200 : 503, Rendered.json(json -> {
                    json.startObject()
                            .text("status", up ? "UP" : "DOWN")
                            .name("checks")
                            .startArray();
                    answers.forEach(answer -> check(json, answer));
                    json.endArray().endObject();
                }))
                .header("Cache-Control", "no-cache")
                .build();
    }

    private static void check(JsonOut json, HealthCheckResponse answer) {
        json.startObject()
                .text("name", answer.getName())
                .text("status", answer.getStatus().name());
        json.name("data").startObject();
        answer.getData().ifPresent(data -> data.forEach((name, value) -> json.text(name, value.toString())));
        json.endObject().endObject();
    }

    private void vars(JsonOut json, JobVisibility sight) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        json.startObject()
                .text("node", settings.string(Setting.NODE_NAME))
                .name("cron_entries")
                .startObject();
        jobs.list(sight.within(JobQuery.ALL)).jobs().stream()
                .filter(entry -> entry.job().state().next().isPresent())
                .forEach(entry -> json.name(entry.job().name().value())
                        .raw(new String(sight.json(entry, Profile.V4), StandardCharsets.UTF_8)));
        json.endObject();
        json.name("memstats").startObject();
        json.number("HeapAlloc", memory.getHeapMemoryUsage().getUsed())
                .number("HeapSys", memory.getHeapMemoryUsage().getCommitted())
                .number("HeapMax", memory.getHeapMemoryUsage().getMax())
                .number("NonHeapAlloc", memory.getNonHeapMemoryUsage().getUsed())
                .number("Threads", ManagementFactory.getThreadMXBean().getThreadCount())
                .number("Uptime", ManagementFactory.getRuntimeMXBean().getUptime())
                .endObject()
                .endObject();
    }
}
