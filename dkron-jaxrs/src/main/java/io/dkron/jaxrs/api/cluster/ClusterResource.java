package io.dkron.jaxrs.api.cluster;

import io.dkron.agent.config.OwnKey;
import io.dkron.core.access.Role;
import io.dkron.core.access.VerifiedAccess;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberJson;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Outcome;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonOut;
import io.dkron.core.time.ZoneData;
import io.dkron.jaxrs.access.JobVisibility;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.NeedsNoLeader;
import io.dkron.jaxrs.api.execution.ExecutionsResource;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.execution.ExecutionService;
import io.dkron.server.service.execution.ShownExecutions;
import io.dkron.server.service.job.HistoryService;
import io.dkron.server.service.job.JobService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The node and its cluster: index, leader, busy, pause, leave. */
@Path("v1")
@ApplicationScoped
public class ClusterResource {
    @Inject
    private HistoryService history;

    @Inject
    private ClusterService cluster;

    @Inject
    private JobService jobs;

    @Inject
    private ExecutionService executions;

    @Inject
    private Settings settings;

    @GET
    @Needs(Role.READ)
    public Response index(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        int status = cluster.storeUp() ? 200 : 503;
        return call.answer(status, Rendered.json(json -> index(json, status))).build();
    }

    @GET
    @Needs(Role.READ)
    @Path("leader")
    public Response leader(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return cluster.leader()
                .map(leader -> call.ok(Rendered.json(json -> MemberJson.write(json, leader, false)))
                        .build())
                .orElseGet(() -> ProblemAnswers.of(call, ProblemType.NO_LEADER, "There is no leader at present."));
    }

    @GET
    @Needs(Role.READ)
    @Path("isleader")
    public Response isLeader(@Context HttpServletRequest http) {
        boolean leads = cluster.leads();
        return Call.of(http)
                .answer(leads ? 200 : 404, Json.write(leads ? "I am a leader" : "I am a follower"))
                .build();
    }

    /** The command line of 1.0.0 asks this before it uses many of its options. */
    @GET
    @Needs(Role.READ)
    @Path("features")
    public Response features(@Context HttpServletRequest http) {
        return Call.of(http).ok(Rendered.json(ClusterResource::writeFeatures)).build();
    }

    private static void writeFeatures(JsonOut json) {
        json.startArray();
        for (String feature : StoreFormat.FEATURES_OF_1_0) {
            json.startObject()
                    .text("name", feature)
                    .text("description", "available on every server") // that command line takes an empty one for a no
                    .bool("in_use", true)
                    .name("missing_on")
                    .value(List.of())
                    .endObject();
        }
        json.endArray();
    }

    @GET
    @Needs(Role.READ)
    @Path("busy")
    public Response busy(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        int limit = ExecutionsResource.outputLimit(call.query());
        JobVisibility sight = JobVisibility.of(call, jobs);
        List<Execution> running =
                executions.busy().stream().filter(each -> sight.has(each.job())).toList();
        ShownExecutions busy = executions.shown(running, limit);
        List<String> incomplete = busy.incomplete();
        Response.ResponseBuilder answer =
                Rendered.executions(http, busy, ExecutionJson.View.SINGLE).header("X-Total-Count", busy.size());
        return incomplete.isEmpty()
                ? answer.build()
                : answer.header("Dkron-Incomplete", String.join(",", incomplete))
                        .build();
    }

    @GET
    @Needs(Role.READ)
    @Path("pause")
    public Response pauseState(@Context HttpServletRequest http) {
        return paused(Call.of(http), jobs.paused()).build();
    }

    @POST
    @Needs(Role.ADMIN)
    @Path("pause")
    public CompletionStage<Response> pause(@Context HttpServletRequest http) {
        return pause(Call.of(http), true);
    }

    @POST
    @Needs(Role.ADMIN)
    @Path("unpause")
    public CompletionStage<Response> unpause(@Context HttpServletRequest http) {
        return pause(Call.of(http), false);
    }

    /** Leaves the cluster for good. Answers once the node's executions have ended. */
    @POST
    @Needs(Role.ADMIN)
    @Path("leave")
    @NeedsNoLeader
    public CompletionStage<Response> leave(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return Failures.answered(
                call,
                refusalToLeave(call)
                        .thenCompose(refusal ->
                                refusal.map(CompletableFuture::completedStage).orElseGet(() -> leave(call))));
    }

    /**
     * This server's accounts may be behind, so a stored account needs the leader's confirmation. A cluster without accounts can
     * be taken apart without a leader (protocol P54).
     */
    private CompletionStage<Optional<Response>> refusalToLeave(Call call) {
        CompletionStage<Outcome> announced = history.announce(
                Headers.request(call), new Subject("member", cluster.self().name()), "asked to leave");
        boolean byAccount = call.verified()
                .filter(VerifiedAccess.ByAccount.class::isInstance)
                .isPresent();
        if (!byAccount && (call.verified().isEmpty() || cluster.leader().isEmpty())) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return announced.thenApply(outcome -> {
            if (outcome instanceof Outcome.AccessRevoked) {
                return Optional.of(OutcomeMapper.of(call, outcome));
            }
            return outcome.done() || !byAccount
                    ? Optional.empty()
                    : Optional.of(
                            ProblemAnswers.of(
                                    call,
                                    ProblemType.NO_LEADER,
                                    "No leader has confirmed your access, so this server stays. Try again, or use dkron leave."));
        });
    }

    private CompletionStage<Response> leave(Call call) {
        return cluster.leave().thenApply(answer -> {
            if (answer == ClusterService.LeaveAnswer.LAST_SERVER) {
                return ProblemAnswers.of(
                        call, ProblemType.LAST_SERVER, "This is the last server, and agents still need it.");
            }
            Response.ResponseBuilder left = call.v1()
                    ? Response.ok()
                    : call.ok(Rendered.json(json -> json.startObject().endObject()));
            if (answer == ClusterService.LeaveAnswer.STILL_VOTER) {
                Headers.warn(
                        left,
                        List.of("this server exits, but still counts as a voter, since no leader could remove it;"
                                + " start it again, or once there is a leader run: dkron node remove "
                                + cluster.self().name()));
            }
            return left.build();
        });
    }

    private CompletionStage<Response> pause(Call call, boolean paused) {
        return Failures.answered(call, jobs.pause(Headers.request(call), paused).thenApply(outcome -> {
            if (outcome instanceof Outcome.Repeated) {
                return paused(call, paused)
                        .header("Idempotent-Replayed", "true")
                        .build();
            }
            return outcome instanceof Outcome.PauseSet ? paused(call, paused).build() : OutcomeMapper.of(call, outcome);
        }));
    }

    private static Response.ResponseBuilder paused(Call call, boolean paused) {
        return call.ok(
                Rendered.json(json -> json.startObject().bool("paused", paused).endObject()));
    }

    private void index(JsonOut json, int status) {
        Member self = cluster.self();
        json.startObject().name("agent").startObject();
        json.text("name", self.name())
                .text("version", self.tags().getOrDefault("version", ""))
                .text("backend", cluster.backend())
                .text("backend_status", Integer.toString(status))
                .text("time_zones", ZoneData.version())
                .endObject();
        // Dkron shows the figures of its gossip library here. Ours has no such queues and clocks.
        json.name("serf").startObject();
        json.text("coordinate_resets", "0")
                .text("encrypted", Boolean.toString(!OwnKey.orEncrypt(settings).isEmpty()))
                .text("event_queue", "0")
                .text("event_time", "1")
                .text("failed", Integer.toString(cluster.count(MemberStatus.FAILED)))
                .text("health_score", "0")
                .text("intent_queue", "0")
                .text("left", Integer.toString(cluster.count(MemberStatus.LEFT)))
                .text("member_time", "1")
                .text("members", Integer.toString(cluster.members().size()))
                .text("query_queue", "0")
                .text("query_time", "1")
                .endObject();
        json.name("tags").map(self.tags()).endObject();
    }
}
