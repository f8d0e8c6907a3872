package io.dkron.agent.container;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A transfer on a thread of its own, so that the run's thread stays free for its deadlines. */
final class BackgroundTransfer {
    private static final int ABORT_SECONDS = 30;

    private final EngineApi.Transfer transfer;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    BackgroundTransfer(EngineApi.Transfer transfer, Executor threads, Runnable onEnd) {
        this.transfer = transfer;
        threads.execute(() -> {
            try {
                transfer.run();
                end.complete(null);
            } catch (EngineException | RuntimeException | Error e) {
                end.completeExceptionally(e);
            }
            onEnd.run();
        });
    }

    boolean isDone() {
        return end.isDone();
    }

    void abort() {
        transfer.abort();
    }

    /** Waits for the end of one that is done or aborted, and throws what ended it. */
    void join() throws EngineException, InterruptedException {
        try {
            end.get(ABORT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof EngineException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException("a transfer from the engine does not end", e);
        }
    }
}
