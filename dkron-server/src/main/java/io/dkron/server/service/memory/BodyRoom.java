package io.dkron.server.service.memory;

import io.dkron.core.engine.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the memory for jobs in requests that wait for the leader's answer. The number of requests is limited
 * elsewhere, but a thousand large ones would exhaust the heap. Safe for many threads.
 */
public final class BodyRoom {
    private static final int SHARE = 8;
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final long most;
    private final AtomicLong taken = new AtomicLong();

    BodyRoom(long most) {
        this.most = most;
    }

    /** An eighth of the maximum heap. */
    public static BodyRoom ofHeap() {
        return new BodyRoom(Runtime.getRuntime().maxMemory() / SHARE);
    }

    /** Sends a request if there is room for its bytes until it is answered. A single request always has room. */
    public CompletionStage<Outcome> ask(long bytes, Supplier<CompletionStage<Outcome>> asking) {
        if (taken.addAndGet(bytes) > most && taken.get() > bytes) {
            taken.addAndGet(-bytes);
            return CompletableFuture.completedStage(new Outcome.NoLeader(AGAIN));
        }
        return asking.get().whenComplete((outcome, error) -> taken.addAndGet(-bytes));
    }
}
