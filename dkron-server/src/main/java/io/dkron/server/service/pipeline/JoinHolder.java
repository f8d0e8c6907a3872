package io.dkron.server.service.pipeline;

import io.dkron.core.chain.JoinHold;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Keeps a repair's {@link JoinHold} alive, since a join waits only for the resumes and backfills that are stored. For one use,
 * and one call at a time.
 */
final class JoinHolder {
    /** Leaves time for a start that has to wait for a new leader. */
    private static final long RENEWAL_NANOS = JoinHold.LENGTH.dividedBy(4).toNanos();

    private final ChainRunService chains;
    private final Request request;
    private final List<JobName> jobs;
    private final LongSupplier nanos;
    private final UUID id = UUID.randomUUID();
    private OptionalLong heldSince = OptionalLong.empty();

    JoinHolder(ChainRunService chains, Request request, List<JobName> jobs, LongSupplier nanos) {
        this.chains = chains;
        this.request = request;
        this.jobs = jobs;
        this.nanos = nanos;
    }

    /** Asks the leader only if the hold is new or due for renewal. */
    CompletionStage<Outcome> hold() {
        long now = nanos.getAsLong();
        if (heldSince.isPresent() && now - heldSince.getAsLong() < RENEWAL_NANOS) {
            return CompletableFuture.completedStage(new Outcome.Done());
        }
        return send(jobs).thenApply(outcome -> {
            if (outcome.done()) {
                heldSince = OptionalLong.of(now);
            }
            return outcome;
        });
    }

    /** If that fails, the hold expires. */
    CompletionStage<Outcome> release() {
        return send(List.of());
    }

    /** Without a deadline, since a late hold only delays. */
    private CompletionStage<Outcome> send(List<JobName> held) {
        return chains.holdJoins(request.part(UUID.randomUUID().toString(), Instant.MAX), id, held);
    }
}
