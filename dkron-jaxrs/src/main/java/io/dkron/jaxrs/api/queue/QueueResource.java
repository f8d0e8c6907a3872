package io.dkron.jaxrs.api.queue;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.queue.ForcedStartRule;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueueSnapshot.Item;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.store.StoreException;
import io.dkron.core.verdict.PreviousDayRule;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.execution.RunQuery;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Parameters;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.KnownParameters;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.queue.QueueService;
import io.dkron.server.situation.SituationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs that wait for their turn. */
@Path("v1/queue")
@ApplicationScoped
public class QueueResource {
    private static final System.Logger LOG = System.getLogger(QueueResource.class.getName());
    private static final int DEFAULT_ROWS = 1_000;

    @Inject
    private QueueService queue;

    @Inject
    private JobService jobs;

    @Inject
    private RecordService records;

    @Inject
    private SituationService situations;

    /** In the order in which the runs get slots. Those of jobs that the caller may not see are only counted. */
    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        Parameters in = new Parameters(call.query());
        Parameters.Rows rows = in.rows();
        RunQuery query = RunQuery.read(call.query(), in);
        in.check();
        Optional<String> job = call.query().value("job").filter(name -> !name.isEmpty());
        Optional<String> pool = call.query().value("pool").filter(name -> !name.isEmpty());
        JobVisibility visible = JobVisibility.of(call, jobs);
        Predicate<Job> inPool = each ->
                pool.map(each.definition().get(JobFields.POOLS)::containsKey).orElse(true);
        // The count ignores the filter by job, or it would tell which foreign jobs exist.
        long hidden = visible.all() ? 0 : queue.count(inPool.and(each -> !visible.has(each)));
        List<Item> matching = queue
                .items(run -> job.map(run.job().value()::equals).orElse(true))
                .stream()
                .filter(item -> inPool.test(item.job()) && visible.has(item.job()))
                .filter(searched(call, query, visible))
                .toList();
        Stream<Item> page = rows.of(matching).stream()
                .limit(call.query().value("_end").isPresent() ? 10L * DEFAULT_ROWS : DEFAULT_ROWS);
        return call.ok(Json.write(shown(call, page.toList())))
                .header("X-Total-Count", matching.size())
                .header("Dkron-Hidden-Count", hidden)
                .build();
    }

    /** The filters that the queue shares with the search of executions. */
    private Predicate<Item> searched(Call call, RunQuery query, JobVisibility visible) {
        Optional<String> trigger = call.query().value("trigger");
        Predicate<Item> matches = item -> query.overlaps(item.run().queuedAt(), Instant.MAX)
                && trigger.map(item.run().run().trigger().text()::equals).orElse(true);
        if (query.owner().isEmpty() && query.search().isEmpty()) {
            return matches;
        }
        Set<JobName> names = query.jobs(jobs, visible).stream().map(Job::name).collect(Collectors.toSet());
        return matches.and(item -> names.contains(item.job().name()));
    }

    @GET
    @Path("{id}")
    @Needs(Role.READ)
    public Response get(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        return queue.jobOf(id)
                .filter(JobVisibility.of(call, jobs)::has)
                .flatMap(job -> queue.items().stream()
                        .filter(item -> item.run().id().equals(id))
                        .findFirst())
                .map(item -> call.ok(Json.write(shown(call, List.of(item)).getFirst()))
                        .build())
                .orElseGet(() -> left(call, id));
    }

    /** Tells a client that polls what became of its run. Repeating its request could start another one. */
    private Response left(Call call, String id) {
        RequestRecord record = queue.outcome(id)
                .filter(known ->
                        known.job().filter(JobVisibility.of(call, jobs)::has).isPresent())
                .orElseThrow(() -> notQueued(id));
        Response.ResponseBuilder response = Response.fromResponse(
                ProblemAnswers.of(call, ProblemType.NOT_FOUND, "Run " + id + " has left the queue."));
        record.group().ifPresent(group -> response.header("Dkron-Execution-Group", group));
        record.dropped().ifPresent(reason -> response.header("Dkron-Drop-Reason", reason.text()));
        return response.build();
    }

    @DELETE
    @Path("{id}")
    @Needs(Role.RUN)
    public CompletionStage<Response> cancel(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        return Failures.answered(
                call,
                queue.cancel(Headers.request(call), visibleJob(call, id), id)
                        .thenApply(outcome ->
                                outcome.done() ? Response.noContent().build() : OutcomeMapper.of(call, outcome)));
    }

    /** Starts the run beyond all limits. */
    @POST
    @Path("{id}/start")
    @Needs(Role.EDIT)
    @KnownParameters
    public CompletionStage<Response> start(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        JobName job = visibleJob(call, id);
        return Failures.answered(
                call,
                queue.start(Headers.request(call), job, id).thenApply(outcome -> started(call, job, id, outcome)));
    }

    private static Response started(Call call, JobName job, String id, Outcome outcome) {
        if (outcome instanceof Outcome.Forbidden refusal && refusal.job().isEmpty()) {
            throw ApiProblem.of(
                    ProblemType.FORBIDDEN,
                    "Starting this run now would exceed a pool or the slots of a node. That needs the role edit for all jobs that share them.");
        }
        if (!outcome.done()) {
            return OutcomeMapper.of(call, outcome);
        }
        long group = outcome instanceof Outcome.Repeated repeated
                ? repeated.before().group().orElseThrow()
                : ((Outcome.RunStarted) outcome).group();
        byte[] body = Rendered.json(json -> json.startObject()
                .text("id", id)
                .text("job", job.value())
                .number("group", group)
                .endObject());
        return call.ok(body).header("Dkron-Execution-Group", group).build();
    }

    private JobName visibleJob(Call call, String id) {
        return queue.jobOf(id).filter(JobVisibility.of(call, jobs)::has).orElseThrow(() -> notQueued(id));
    }

    private static ApiProblem notQueued(String id) {
        return ApiProblem.of(ProblemType.NOT_FOUND, "No run " + id + " waits in the queue.");
    }

    private static Map<String, Integer> pools(Item item) {
        return item.job().definition().get(JobFields.POOLS);
    }

    private List<Map<String, Object>> shown(Call call, List<Item> items) {
        Map<String, PreviousDayRule.Awaited> awaited = awaitedDays(items);
        return items.stream()
                .map(item -> shown(
                        call, item, Optional.ofNullable(awaited.get(item.run().id()))))
                .toList();
    }

    /** By the id of the run. The queue is still listed while the store is away, only without these. */
    private Map<String, PreviousDayRule.Awaited> awaitedDays(List<Item> items) {
        Map<String, PreviousDayRule.Awaited> days = new TreeMap<>();
        if (items.stream().anyMatch(item -> item.waitsFor().contains(WaitReason.PREVIOUS_DAY.text()))) {
            try {
                PreviousDayRule rule = new PreviousDayRule(situations.verdicts().reader());
                items.forEach(item -> rule.awaitedBy(item.run(), item.job())
                        .ifPresent(day -> days.put(item.run().id(), day)));
            } catch (StoreException e) {
                LOG.log(System.Logger.Level.DEBUG, "the days that queued runs wait for cannot be read", e);
            }
        }
        return days;
    }

    private Map<String, Object> shown(Call call, Item item, Optional<PreviousDayRule.Awaited> awaited) {
        JobDefinition job = item.job().definition();
        PendingRun run = item.run().run();
        Map<String, Long> pools = new TreeMap<>();
        pools(item).forEach((pool, slots) -> pools.put(pool, (long) slots));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", item.run().id());
        fields.put("position", (long) item.position());
        fields.put("job", job.name().value());
        fields.put("trigger", run.trigger().text());
        fields.put("due_at", run.dueAt().toString());
        fields.put("queued_at", item.run().queuedAt().toString());
        item.run().expiresAt(job).ifPresent(at -> fields.put("expires_at", at.toString()));
        fields.put("priority", (long) job.get(JobFields.PRIORITY));
        fields.put("effective_priority", item.run().effectivePriority(job, Instant.now()));
        fields.put("pools", pools);
        fields.put("waits_for", item.waitsFor());
        awaited.ifPresent(day -> fields.put("previous_day", day.name()));
        awaited.flatMap(PreviousDayRule.Awaited::repairCommand)
                .ifPresent(command -> fields.put("repair_command", command));
        Optional.of(run.startedBy()).filter(name -> !name.isEmpty()).ifPresent(name -> fields.put("started_by", name));
        run.input().at().ifPresent(at -> fields.put("at", at.toString()));
        Optional.of(run.input().params()).filter(all -> !all.isEmpty()).ifPresent(all -> fields.put("params", all));
        run.input().backfill().ifPresent(backfill -> fields.put("backfill", backfill));
        fields.put("may_cancel", call.caller().may(Role.RUN, job));
        fields.put("may_start", mayStart(call, item));
        return fields;
    }

    private boolean mayStart(Call call, Item item) {
        List<Pool> full = pools(item).keySet().stream()
                .filter(pool -> item.waitsFor().contains("pool:" + pool))
                .flatMap(pool -> records.find(StoredKinds.POOLS, pool).stream())
                .toList();
        return !item.waitsFor().contains("quarantine")
                && ForcedStartRule.allows(
                        call.caller(),
                        item.job().definition(),
                        full,
                        item.waitsFor().contains("nodes"));
    }
}
