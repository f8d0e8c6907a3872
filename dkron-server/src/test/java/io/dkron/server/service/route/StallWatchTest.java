package io.dkron.server.service.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallWatchTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1_000); // the monotonic clock may begin anywhere
    private final StallWatch watch = new StallWatch(nanos::get);

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void aWatchThatTurnsSeesNoPause() {
        for (int i = 0; i < 50; i++) {
            pass(StallWatch.EACH);
            assertThat(watch.stalled()).isFalse();
            watch.run();
            assertThat(watch.stalled()).isFalse();
        }
    }

    @Test
    void aPauseIsSeenByWhoeverComesFirstAndForAWhileAfter() {
        pass(StallWatch.STALL.plusMillis(1));
        assertThat(watch.stalled()).isTrue(); // before the watch had its turn
        watch.run();
        assertThat(watch.stalled()).isTrue();
        pass(StallWatch.SETTLING.minusMillis(1));
        watch.run();
        assertThat(watch.stalled()).isTrue();
        pass(Duration.ofMillis(1));
        assertThat(watch.stalled()).isFalse();
    }
}
