package io.dkron.jaxrs.access;

import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.cluster.ClusterService;
import io.dkron.server.service.route.Consistency;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;

/** Checks the caller of a change to the cluster's membership, which the leader's engine does not see (protocol P54). */
@ApplicationScoped
public class CallerConfirmer {
    @Inject
    private ClusterService cluster;

    @Inject
    private Consistency consistency;

    /**
     * Waits a few seconds at most for the leader's newest accounts. Without a leader, this server's copy decides.
     *
     * @throws ApiProblem if they do not arrive, or no longer admit the caller
     */
    public void confirm(Call call) {
        Optional<String> behind =
                call.verified().isPresent() && cluster.leader().isPresent()
                        ? consistency.barrier().toCompletableFuture().join()
                        : Optional.empty();
        if (behind.isPresent()) {
            throw ApiProblem.of(ProblemType.NO_LEADER, behind.get() + " Nothing was changed.");
        }
        call.refuseIfRevoked();
    }
}
