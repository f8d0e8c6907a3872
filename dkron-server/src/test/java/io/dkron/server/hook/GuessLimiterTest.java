package io.dkron.server.hook;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import io.dkron.server.hook.GuessLimiter.Decision;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuessLimiterTest {
    private static final String SENDER = "192.0.2.1";
    private static final JobName DEPLOY = new JobName("deploy");
    private static final JobName OTHER = new JobName("other");
    private static final JobName MISSING = new JobName("missing");

    private final AtomicLong nanos = new AtomicLong();
    private final GuessLimiter limiter = new GuessLimiter(nanos::get);

    private List<Decision> guess(JobName job, int times) {
        return Stream.generate(() -> limiter.acquire(SENDER, job, !job.equals(MISSING)))
                .limit(times)
                .toList();
    }

    @Test
    void wrongTokensThrottleOneAddressForOneJob() {
        assertThat(guess(DEPLOY, 10)).containsOnly(Decision.VERIFY);
        assertThat(guess(DEPLOY, 1)).containsOnly(Decision.THROTTLE);
        assertThat(guess(OTHER, 1)).containsOnly(Decision.VERIFY);
        assertThat(limiter.acquire("192.0.2.2", DEPLOY, true)).isEqualTo(Decision.VERIFY);

        nanos.addAndGet(limiter.retryAfter().toNanos());
        assertThat(guess(DEPLOY, 2)).containsExactly(Decision.VERIFY, Decision.THROTTLE);
    }

    @Test
    void aMissingJobIsThrottledAtTheSameCount() {
        assertThat(guess(MISSING, 10)).containsOnly(Decision.REFUSE);
        assertThat(guess(MISSING, 1)).containsOnly(Decision.THROTTLE);
    }

    @Test
    void rightTokensNeitherCountNorResetTheCount() {
        guess(DEPLOY, 9);
        for (int i = 0; i < 100; i++) {
            assertThat(guess(DEPLOY, 1)).containsOnly(Decision.VERIFY);
            limiter.release(SENDER, DEPLOY);
        }
        assertThat(guess(DEPLOY, 2)).containsExactly(Decision.VERIFY, Decision.THROTTLE);
    }

    @Test
    void madeUpNamesGainNoGuessRevealNoJobAndBlockNobody() {
        guess(DEPLOY, 10);
        guess(MISSING, 10);
        for (int i = 0; i < 2 * RateLimiter.MAX_KEYS; i++) {
            limiter.acquire(SENDER, new JobName("made-up-" + i), false);
        }

        assertThat(guess(DEPLOY, 20)).doesNotContain(Decision.VERIFY).isEqualTo(guess(MISSING, 20));
        assertThat(guess(OTHER, 1)).containsOnly(Decision.VERIFY);
    }
}
