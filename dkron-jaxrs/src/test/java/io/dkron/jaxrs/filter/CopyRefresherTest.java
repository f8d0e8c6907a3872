package io.dkron.jaxrs.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyRefresherTest {
    private final CompletableFuture<Optional<String>> barrier = new CompletableFuture<>();
    private final Semaphore asked = new Semaphore(0);

    private CopyRefresher refresher(boolean leads, Duration patience) {
        return new CopyRefresher(
                () -> {
                    asked.release();
                    return barrier;
                },
                () -> leads,
                patience);
    }

    @Test
    void theLeaderAsksNobodyAndAFollowerGivesUpOnASilentLeader() {
        assertThat(refresher(true, Duration.ofMinutes(1)).refresh()).isFalse();
        assertThat(asked.availablePermits()).isZero();

        assertThat(refresher(false, Duration.ofMillis(1)).refresh()).isTrue();
        assertThat(barrier).as("others share it").isNotDone();
    }

    @Test
    void onlyAFewRequestsWait() throws Exception {
        CopyRefresher refresher = refresher(false, Duration.ofMinutes(1));
        List<FutureTask<Boolean>> requests = Stream.generate(() -> new FutureTask<>(refresher::refresh))
                .limit(CopyRefresher.MAX_WAITING)
                .toList();
        requests.forEach(request -> new Thread(request).start());
        asked.acquire(CopyRefresher.MAX_WAITING);

        assertThat(refresher.refresh()).isFalse();

        barrier.complete(Optional.empty());
        for (FutureTask<Boolean> request : requests) {
            assertThat(request.get()).isTrue();
        }
        assertThat(refresher.refresh()).isTrue();
    }
}
