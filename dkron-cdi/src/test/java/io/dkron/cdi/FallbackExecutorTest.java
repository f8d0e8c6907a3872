package io.dkron.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class FallbackExecutorTest {
    @Test
    void aRunUsesTheContainersThreadsUntilTheseAreShutDown() {
        ExecutorService managed = Executors.newCachedThreadPool(work -> new Thread(work, "managed"));
        Executor executor = new FallbackExecutor(managed);
        assertThat(threadOfRun(executor)).isEqualTo("managed");

        managed.shutdown();

        assertThat(threadOfRun(executor)).isEqualTo("dkron-worker-run");
    }

    private static String threadOfRun(Executor executor) {
        return CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), executor)
                .join();
    }
}
