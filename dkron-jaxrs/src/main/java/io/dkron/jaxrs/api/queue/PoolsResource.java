package io.dkron.jaxrs.api.queue;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.queue.QueueSnapshot.Holder;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.ReadOnly;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.AcceptsDryRun;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.model.JobQuery;
import io.dkron.server.service.queue.QueueService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Pools, whose slots limit how many runs use something at the same time. */
@Path("v1/pools")
@ApplicationScoped
public class PoolsResource {
    private static final int MAX_WARNED = 5;

    @Inject
    private RecordService records;

    @Inject
    private QueueService queue;

    @Inject
    private JobService jobs;

    @Inject
    private Settings settings;

    /** The use of all pools at one moment. Jobs that the caller may not see are only counted. */
    private record Usage(
            Map<String, List<Holder>> holders,
            Map<String, Long> waiting,
            Map<String, List<Job>> users,
            JobVisibility visible) {
        Map<String, Object> of(Pool pool) {
            List<Holder> all = holders.getOrDefault(pool.name(), List.of());
            List<Holder> seen = all.stream()
                    .filter(holder -> holder.deleted().map(visible::allows).orElseGet(() -> visible.has(holder.job())))
                    .toList();
            long used = all.stream().mapToLong(Holder::slots).sum();
            Map<String, Object> fields = pool.fields();
            fields.put("used", used);
            fields.put("free", Math.max(0, pool.slots() - used));
            fields.put("waiting", waiting.getOrDefault(pool.name(), 0L));
            fields.put("running", seen.stream().map(Usage::shown).toList());
            fields.put("hidden_running", (long) all.size() - seen.size());
            fields.put("used_by", usersOf(pool).map(job -> job.name().value()).toList());
            return fields;
        }

        Stream<Job> usersOf(Pool pool) {
            return users.getOrDefault(pool.name(), List.of()).stream();
        }

        private static Map<String, Object> shown(Holder holder) {
            Map<String, Object> fields = new TreeMap<>(
                    Map.of("job", holder.job().value(), "group", holder.group(), "slots", (long) holder.slots()));
            holder.deleted().ifPresent(any -> fields.put("job_deleted", true));
            return fields;
        }
    }

    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Collection<Pool> all = records.all(StoredKinds.POOLS).values();
        return call.ok(Json.write(all.stream().map(usage(call)::of).toList()))
                .header("X-Total-Count", all.size())
                .build();
    }

    @GET
    @Path("{name}")
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("name") String name) {
        Call call = Call.of(http);
        Usage usage = usage(call);
        return answer(call, 200, found(name), usage)
                .header("Cache-Control", "no-store")
                .build();
    }

    @PUT
    @Path("{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> set(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        Pool pool = read(name, body);
        int status = records.find(StoredKinds.POOLS, name).isPresent() ? 200 : 201;
        return change(call, name, Optional.of(pool), () -> {
            Usage usage = usage(call);
            Response.ResponseBuilder answer = answer(call, status, pool, usage);
            Headers.warn(answer, tooLarge(pool, usage));
            return answer.build();
        });
    }

    /** Checks a pool as a save would, but stores nothing. */
    @POST
    @Path("{name}/validate")
    @Needs(Role.ADMIN)
    @AcceptsDryRun
    @ReadOnly
    public CompletionStage<Response> validate(
            @Context HttpServletRequest http, @PathParam("name") String name, InputStream body) {
        Call call = Call.of(http);
        Pool pool = read(name, body);
        RecordChange<Pool> change = RecordChange.of(StoredKinds.POOLS, name, Optional.of(pool));
        Response.ResponseBuilder valid = Response.noContent();
        Headers.warn(valid, tooLarge(pool, usage(call)));
        return Failures.answered(
                call,
                records.check(Headers.repeatable(call), change)
                        .thenApply(outcome -> outcome.done() ? valid.build() : OutcomeMapper.of(call, outcome)));
    }

    @DELETE
    @Path("{name}")
    @Needs(Role.ADMIN)
    public CompletionStage<Response> delete(@Context HttpServletRequest http, @PathParam("name") String name) {
        return change(
                Call.of(http),
                found(name).name(),
                Optional.empty(),
                () -> Response.noContent().build());
    }

    private Pool read(String name, InputStream body) {
        Map<String, Object> sent = Json.object(Json.readSent(Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY))));
        return Pool.parse(name, sent).match(valid -> valid, problems -> {
            throw ApiProblem.fields(ProblemType.INVALID_POOL, problems);
        });
    }

    private CompletionStage<Response> change(Call call, String name, Optional<Pool> pool, Supplier<Response> done) {
        OptionalLong current = records.find(StoredKinds.POOLS, name).stream()
                .mapToLong(StoredKinds.POOLS::revision)
                .findFirst();
        RecordChange<Pool> change =
                Headers.condition(call, current, false).on(RecordChange.of(StoredKinds.POOLS, name, pool));
        return Failures.answered(
                call,
                records.change(Headers.repeatable(call), change)
                        .thenApply(outcome -> outcome.done() ? done.get() : OutcomeMapper.of(call, outcome)));
    }

    private static Response.ResponseBuilder answer(Call call, int status, Pool pool, Usage usage) {
        return call.answer(status, Json.write(usage.of(pool)))
                .header("ETag", Headers.etag(StoredKinds.POOLS.revision(pool)));
    }

    private static List<String> tooLarge(Pool pool, Usage usage) {
        return usage.usersOf(pool)
                .filter(job -> job.definition().get(JobFields.POOLS).get(pool.name()) > pool.slots())
                .limit(MAX_WARNED)
                .map(job -> "job " + job.name()
                        + " needs more slots than the pool has now; its runs wait until that changes")
                .toList();
    }

    private Pool found(String name) {
        return records.find(StoredKinds.POOLS, name)
                .orElseThrow(() -> ApiProblem.of(ProblemType.NOT_FOUND, "There is no pool " + name + "."));
    }

    private Usage usage(Call call) {
        JobVisibility visible = JobVisibility.of(call, jobs);
        Map<String, List<Job>> users = new HashMap<>();
        for (CatalogJob each : jobs.list(visible.within(JobQuery.ALL)).jobs()) {
            each.job()
                    .definition()
                    .get(JobFields.POOLS)
                    .keySet()
                    .forEach(pool -> users.computeIfAbsent(pool, any -> new ArrayList<>())
                            .add(each.job()));
        }
        QueueSnapshot now = queue.snapshot();
        return new Usage(now.holders(), now.waiting(), users, visible);
    }
}
