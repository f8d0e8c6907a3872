package io.dkron.jaxrs.access;

import io.dkron.jaxrs.message.Call;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.route.Consistency;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Optional;

/** Checks the caller of a change to the cluster's membership, which the leader's engine does not see (protocol P54). */
@ApplicationScoped
public class CallerConfirmer {
    /** Longer than an election. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(100);

    @Inject
    private Consistency consistency;

    /**
     * Waits a few seconds at most for the leader's newest accounts.
     *
     * @throws ApiProblem if they do not arrive, or no longer admit the caller
     */
    public void confirm(Call call) {
        Optional<String> behind = call.verified().flatMap(any -> catchUp());
        if (behind.isPresent()) {
            throw ApiProblem.of(ProblemType.NO_LEADER, behind.get() + " Nothing was changed.");
        }
        call.refuseIfRevoked();
    }

    /** Why this server's copy may still be behind; empty if it is not. */
    private Optional<String> catchUp() {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Optional<String> behind = consistency.barrier().toCompletableFuture().join();
        try {
            while (behind.isPresent() && deadline - System.nanoTime() > 0) {
                Thread.sleep(PAUSE.toMillis());
                behind = consistency.barrier().toCompletableFuture().join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return behind;
    }
}
