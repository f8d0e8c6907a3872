package io.dkron.jaxrs.api.cluster;

import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.access.NeedsNoLeader;
import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.message.Headers;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.Failures;
import io.dkron.jaxrs.problem.OutcomeMapper;
import io.dkron.server.service.cluster.StoreService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;

/** The store, for operators. */
@Path("v1/store")
@ApplicationScoped
public class StoreResource {
    @Inject
    private StoreService store;

    /** Accepts a store that went back in time. Answers once this server leads again. */
    @POST
    @Needs(Role.ADMIN)
    @Path("accept-rollback")
    @NeedsNoLeader
    public CompletionStage<Response> acceptRollback(@Context HttpServletRequest http) {
        Call call = Call.of(http);
        return Failures.answered(
                call,
                store.acceptRollback(Headers.request(call))
                        .thenApply(outcome -> outcome instanceof Outcome.RollbackAccepted accepted
                                ? call.ok(Rendered.json(json -> json.startObject()
                                                .number("term", accepted.term())
                                                .endObject()))
                                        .build()
                                : OutcomeMapper.of(call, outcome)));
    }
}
