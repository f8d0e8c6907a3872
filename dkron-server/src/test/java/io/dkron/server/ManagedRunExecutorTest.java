package io.dkron.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ManagedRunExecutorTest {
    private final ExecutorService managed = Executors.newSingleThreadExecutor(work -> new Thread(work, "managed"));
    private final ExecutorService callers = Executors.newCachedThreadPool(work -> new Thread(work, "caller"));
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final ManagedRunExecutor runs = new ManagedRunExecutor(managed, callers, timer);

    @AfterEach
    void stop() {
        List.of(managed, callers, timer).forEach(ExecutorService::shutdownNow);
    }

    private Future<String> threadOfATask() {
        return runs.submit(() -> Thread.currentThread().getName());
    }

    @Test
    void workWaitsWhileTheManagedExecutorIsFullButATimerDoesNot() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        Future<Boolean> blocking = runs.submit(() -> {
            started.countDown();
            return end.await(60, SECONDS);
        });
        assertThat(started.await(60, SECONDS)).isTrue();
        Future<String> waiting = threadOfATask();

        assertThat(runs.schedule(waiting::isDone, 0, SECONDS).get(60, SECONDS)).isFalse();

        end.countDown();
        assertThat(blocking.get(60, SECONDS)).isTrue();
        assertThat(waiting.get(60, SECONDS)).isEqualTo("managed");
    }

    @Test
    void workThatTheManagedExecutorRefusesIsDoneAnyway() throws Exception {
        managed.shutdown();
        assertThat(threadOfATask().get(60, SECONDS)).isEqualTo("caller");
    }

    @Test
    void workThatFailsIsNotRepeated() {
        List<String> threads = new ArrayList<>();
        new ManagedRunExecutor(managed, Runnable::run, timer).execute(() -> {
            threads.add(Thread.currentThread().getName());
            throw new IllegalStateException("a fault of a plug-in");
        });
        assertThat(threads).containsExactly("managed");
    }
}
