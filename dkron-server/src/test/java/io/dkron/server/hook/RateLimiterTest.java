package io.dkron.server.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1); // nanoTime may wrap
    private final RateLimiter limiter = new RateLimiter(10, nanos::get);

    private long passing(String key) {
        return IntStream.range(0, 100).filter(i -> limiter.tryAcquire(key)).count();
    }

    @Test
    void eachKeyGetsAMinutesWorthAtOnceAndThenItsRate() {
        assertThat(passing("a")).isEqualTo(10);
        assertThat(passing("b")).isEqualTo(10);
        nanos.addAndGet(Duration.ofSeconds(13).toNanos());
        assertThat(passing("a")).isEqualTo(2);
        limiter.release("a");
        assertThat(passing("a")).isEqualTo(1);
        nanos.addAndGet(Duration.ofHours(1).toNanos());
        assertThat(passing("a")).isEqualTo(10);
    }
}
