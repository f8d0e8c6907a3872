package io.dkron.jaxrs.api.cluster;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Request;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.json.JsonOut;
import io.dkron.jaxrs.access.CallerConfirmer;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.ProblemAnswers;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.raft.RaftOperations;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.job.HistoryService;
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
import java.util.concurrent.CompletionStage;

/** The Raft group, for operators. With an external store there is none, and all requests answer 404. */
@Path("v1/raft")
@ApplicationScoped
public class RaftResource {
    @Inject
    private HistoryService history;

    @Inject
    private ClusterService cluster;

    @Inject
    private CallerConfirmer callers;

    @GET
    @Needs(Role.READ)
    public Response status(@Context HttpServletRequest http) {
        return shown(Call.of(http), raft());
    }

    /** Removes a server. @param id its Raft id or node name */
    @DELETE
    @Needs(Role.ADMIN)
    @Path("{id}")
    public CompletionStage<Response> remove(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        RaftOperations raft = raft();
        Request request = Headers.request(call);
        callers.confirm(call);
        return Failures.answered(
                call, raft.remove(id).thenApply(answer -> changed(call, raft, noted(request, id, "removed", answer))));
    }

    /** Transfers the leadership to a server. @param id its Raft id or node name */
    @POST
    @Needs(Role.ADMIN)
    @Path("{id}/promote")
    public CompletionStage<Response> promote(@Context HttpServletRequest http, @PathParam("id") String id) {
        Call call = Call.of(http);
        RaftOperations raft = raft();
        Request request = Headers.request(call);
        callers.confirm(call);
        return Failures.answered(
                call,
                raft.promote(id).thenApply(answer -> changed(call, raft, noted(request, id, "promoted", answer))));
    }

    private RaftOperations.Answer noted(Request request, String id, String action, RaftOperations.Answer answer) {
        if (answer.change() == RaftOperations.Change.DONE) {
            history.note(request, new Subject("raft", id), action);
        }
        return answer;
    }

    private RaftOperations raft() {
        return cluster.raft()
                .orElseThrow(() -> ApiProblem.of(
                        ProblemType.NOT_FOUND,
                        "There is no Raft group: store " + cluster.backend() + " does not use one."));
    }

    private static Response changed(Call call, RaftOperations raft, RaftOperations.Answer answer) {
        return switch (answer.change()) {
            case DONE -> shown(call, raft);
            case UNKNOWN -> ProblemAnswers.of(call, ProblemType.NOT_FOUND, answer.detail());
            case UNAVAILABLE -> ProblemAnswers.of(call, ProblemType.NO_LEADER, answer.detail());
            case REFUSED -> ProblemAnswers.of(call, ProblemType.RAFT_REFUSED, answer.detail());
        };
    }

    private static Response shown(Call call, RaftOperations raft) {
        RaftOperations.Status status = raft.status();
        return call.ok(Rendered.json(json -> write(json, status))).build();
    }

    static void write(JsonOut json, RaftOperations.Status status) {
        json.startObject()
                .number("term", status.term())
                .text("leader", status.leader().orElse(""))
                .number("commit", status.commit())
                .name("peers")
                .startArray();
        for (RaftOperations.Server server : status.servers()) {
            json.startObject()
                    .text("id", server.id())
                    .text("node", server.node())
                    .text("address", server.address())
                    .text("state", server.state())
                    .bool("voter", server.voter())
                    .endObject();
        }
        json.endArray().endObject();
    }
}
