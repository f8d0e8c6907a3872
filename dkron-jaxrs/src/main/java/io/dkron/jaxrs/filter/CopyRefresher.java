package io.dkron.jaxrs.filter;

import io.dkron.server.service.route.Consistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets a follower fetch the leader's newest commits before it refuses an unknown token, which may be a moment old. Anybody
 * can cause this, so only a few requests wait, and only briefly. Thread-safe.
 */
final class CopyRefresher {
    static final int MAX_WAITING = 8;

    private final Consistency consistency;
    private final BooleanSupplier leads;
    private final Duration patience;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    CopyRefresher(Consistency consistency, BooleanSupplier leads, Duration patience) {
        this.consistency = consistency;
        this.leads = leads;
        this.patience = patience;
    }

    /** @return whether it has waited, so that the copy may be newer now */
    boolean refresh() {
        if (leads.getAsBoolean() || !waiting.tryAcquire()) {
            return false;
        }
        try {
            consistency
                    .barrier()
                    .toCompletableFuture()
                    .copy()
                    .completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            return true;
        } finally {
            waiting.release();
        }
    }
}
