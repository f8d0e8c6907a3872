package io.dkron.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineThreadsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger created = new AtomicInteger();
    private final Queue<Thread> all = new ConcurrentLinkedQueue<>();
    private final CountDownLatch blocked = new CountDownLatch(1);
    private final Queue<Runnable> scheduled = new ConcurrentLinkedQueue<>();
    private final EngineThreads threads = new EngineThreads(
            work -> {
                created.incrementAndGet();
                Thread thread = new Thread(work);
                all.add(thread);
                return thread;
            },
            nanos::get,
            scheduled::add);

    @AfterEach
    void release() {
        blocked.countDown();
    }

    private static void hold(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void block(int times) {
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < times; i++) {
            threads.execute(() -> {
                begun.incrementAndGet();
                hold(blocked);
            });
        }
        await("the work to begin").atMost(20, SECONDS).until(() -> begun.get() == Math.min(times, EngineThreads.USUAL));
    }

    @Test
    void periodicWorkKeepsOneThreadAndNotAllThatABurstNeeded() throws Exception {
        block(EngineThreads.USUAL);
        blocked.countDown();
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < 30; i++) {
            // A thread of the burst that becomes idle later would get the next work.
            await("all threads to be idle")
                    .atMost(20, SECONDS)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> all.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));
            CompletableFuture<Thread> ran = new CompletableFuture<>();
            threads.execute(() -> ran.complete(Thread.currentThread()));
            used.add(ran.get(20, SECONDS));
        }

        assertThat(used).hasSizeLessThan(EngineThreads.USUAL / 2);
        assertThat(created.get()).isLessThanOrEqualTo(EngineThreads.USUAL + 1);
    }

    @Test
    void workThatBlocksForLongDoesNotHoldUpTheRest() throws Exception {
        block(EngineThreads.USUAL + 10);
        CompletableFuture<Void> next = new CompletableFuture<>();
        threads.execute(() -> next.complete(null));
        assertThat(created).hasValue(EngineThreads.USUAL);
        assertThat(next).isNotDone();

        nanos.addAndGet(SECONDS.toNanos(1));
        threads.execute(() -> {}); // the next periodic work
        next.get(20, SECONDS);
        assertThat(created.get()).isGreaterThan(EngineThreads.USUAL).isLessThanOrEqualTo(EngineThreads.USUAL + 12);
    }

    @Test
    void theTimerIsUsedOnlyWhileWorkWaits() throws Exception {
        block(EngineThreads.USUAL);
        assertThat(scheduled).isEmpty();

        CompletableFuture<Void> last = new CompletableFuture<>();
        threads.execute(() -> hold(blocked));
        threads.execute(() -> last.complete(null));
        assertThat(scheduled).hasSize(1);
        scheduled.remove().run(); // too early
        assertThat(created).hasValue(EngineThreads.USUAL);

        nanos.addAndGet(SECONDS.toNanos(1));
        scheduled.remove().run();
        last.get(20, SECONDS);
        assertThat(scheduled).isEmpty();
    }

    @Test
    void workIsTakenAfterTheTimerHasStopped() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        EngineThreads growing = EngineThreads.growingBy(timer, Thread::new);
        timer.shutdownNow();
        for (int i = 0; i < EngineThreads.USUAL; i++) {
            growing.execute(() -> hold(blocked));
        }
        CompletableFuture<Void> last = new CompletableFuture<>();
        growing.execute(() -> last.complete(null));
        blocked.countDown();
        assertThat(last).succeedsWithin(20, SECONDS);
    }

    @Test
    void atALimitOnProcessesTheReserveDoesAllWork() throws Exception {
        AtomicBoolean limited = new AtomicBoolean();
        EngineThreads few = new EngineThreads(
                work -> {
                    if (limited.get()) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    return new Thread(work);
                },
                nanos::get);
        AutoCloseable reserve = few.reserve();
        limited.set(true);
        AtomicInteger done = new AtomicInteger();
        for (int i = 0; i < 10; i++) {
            few.execute(() -> {
                hold(blocked);
                done.incrementAndGet();
            });
        }
        blocked.countDown();
        await("all work").until(() -> {
            few.execute(() -> {}); // the next periodic work
            return done.get() == 10;
        });
        reserve.close();
    }

    @Test
    void thereIsAnEndToAddingThreads() {
        block(EngineThreads.MOST + 50);
        nanos.addAndGet(SECONDS.toNanos(1));
        threads.execute(() -> {});
        assertThat(created).hasValue(EngineThreads.MOST);
    }

    @Test
    void workThatFailsOrWasInterruptedDoesNoHarmToTheNext() throws Exception {
        threads.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        for (int i = 0; i < 2 * EngineThreads.USUAL; i++) {
            threads.execute(() -> Thread.currentThread().interrupt());
        }
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        threads.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
        assertThat(interrupted.get(20, SECONDS)).isFalse();
    }

    @Test
    void workGoesOnAfterTheContainerStoppedItsFactory() throws Exception {
        EngineThreads orphaned = new EngineThreads(
                work -> {
                    throw new IllegalStateException("the application stops");
                },
                nanos::get);
        CompletableFuture<String> name = new CompletableFuture<>();
        orphaned.execute(() -> name.complete(Thread.currentThread().getName()));
        assertThat(name.get(20, SECONDS)).isEqualTo("dkron-last-work");
    }
}
