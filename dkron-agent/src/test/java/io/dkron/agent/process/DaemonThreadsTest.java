package io.dkron.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DaemonThreadsTest {
    private final AtomicInteger allowed = new AtomicInteger();

    @AutoClose("shutdownNow")
    private final ExecutorService pool = DaemonThreads.pool(
            task -> {
                if (allowed.getAndDecrement() <= 0) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                return new Thread(task);
            },
            8);

    @Test
    void atALimitOnProcessesAPoolUsesTheThreadsThatItHas() {
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        allowed.set(1);
        pool.execute(() -> {});
        assertThat(pool.submit(() -> "done")).succeedsWithin(Duration.ofSeconds(20));
    }
}
