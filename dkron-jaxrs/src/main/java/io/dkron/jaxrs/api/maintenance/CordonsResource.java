package io.dkron.jaxrs.api.maintenance;

import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.json.Json;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.cluster.MembersResource;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.job.RecordService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes on which nothing new starts. {@link MembersResource} routes the changes here. */
@Path("v1/cordons")
@ApplicationScoped
public class CordonsResource {
    @Inject
    private RecordService records;

    @Inject
    private ClusterService cluster;

    @Inject
    private ExecutionService executions;

    @Inject
    private Settings settings;

    /** Also those of nodes that are no longer members. */
    @GET
    @Needs(Role.READ)
    public Response list(@Context HttpServletRequest http) {
        Map<String, Long> running = running();
        List<Map<String, Object>> all = records.all(StoredKinds.CORDONS).values().stream()
                .map(cordon -> shown(cordon, running))
                .toList();
        return Call.of(http)
                .ok(Json.write(all))
                .header("X-Total-Count", all.size())
                .build();
    }

    /** Cordons the node, or replaces the reason and the end of its cordon. */
    public CompletionStage<Response> cordon(Call call, String node, InputStream body) {
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        Cordon cordon = new Cordon(node, new MaintenanceBody(call, sent, List.of("reason", "until")).window());
        requireKnown(node);
        return change(
                call,
                node,
                Optional.of(cordon),
                () -> call.ok(Json.write(shown(cordon, running()))).build());
    }

    public CompletionStage<Response> lift(Call call, String node) {
        requireKnown(node);
        return change(call, node, Optional.empty(), () -> Response.noContent().build());
    }

    private void requireKnown(String node) {
        if (records.find(StoredKinds.CORDONS, node).isEmpty()
                && cluster.members().stream().noneMatch(member -> member.name().equals(node))) {
            throw ApiProblem.of(ProblemType.NOT_FOUND, "There is no member " + node + ".");
        }
    }

    private CompletionStage<Response> change(Call call, String node, Optional<Cordon> cordon, Supplier<Response> done) {
        return Failures.answered(
                call,
                records.change(Headers.repeatable(call), RecordChange.of(StoredKinds.CORDONS, node, cordon))
                        .thenApply(outcome -> outcome.done() ? done.get() : OutcomeMapper.of(call, outcome)));
    }

    /** Counts the executions of all jobs, whoever asks: a part of them would make a busy node look idle. */
    private Map<String, Long> running() {
        Stream<Execution> orphaned = records.all(StoredKinds.ORPHANED_RUNS).values().stream()
                .filter(run -> !run.isLost())
                .map(OrphanedRun::execution);
        return Stream.concat(executions.busy().stream(), orphaned)
                .collect(Collectors.groupingBy(Execution::node, Collectors.counting()));
    }

    private static Map<String, Object> shown(Cordon cordon, Map<String, Long> running) {
        Map<String, Object> fields = cordon.fields();
        fields.put("running", running.getOrDefault(cordon.node(), 0L));
        return fields;
    }
}
