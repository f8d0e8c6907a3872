package io.dkron.core.engine.run;

import io.dkron.core.job.RetryPolicy;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** How long to wait before a failed attempt is repeated. */
public final class RetryPause {
    private static final long HALF_SECOND = 500_000_000L;
    private static final Duration LONGEST = Duration.ofDays(365);
    private static final int MAX_SUMMED = 100; // later pauses count as the last of these

    private RetryPause() {}

    /**
     * The pause.
     *
     * @param failed how long the failed attempt took
     * @param attempt number of the attempt to come, from 2
     */
    static Duration of(RetryPolicy policy, Duration failed, int attempt, RandomGenerator random) {
        if (policy.delay().isEmpty()) {
            return likeDkron4(failed, attempt);
        }
        double pause = withoutJitter(policy, attempt) * (1 + policy.jitter() * (2 * random.nextDouble() - 1));
        return Duration.ofNanos((long) Math.max(0, Math.min(pause, LONGEST.toNanos())));
    }

    /** The pause up to a time that the work has asked for. */
    public static Duration until(Instant asked, Instant now) {
        return asked.isAfter(now) ? Collections.min(List.of(Duration.between(now, asked), LONGEST)) : Duration.ZERO;
    }

    /** How long all attempts take that each wait that long for a node in vain, with their pauses but without jitter. */
    public static Duration ofAllAttempts(RetryPolicy policy, Duration each) {
        double total = (policy.retries() + 1.0) * each.toMillis() * 1e6;
        if (!policy.delay().isEmpty()) {
            int summed = Math.min(policy.retries(), MAX_SUMMED);
            for (int retry = 1; retry <= summed; retry++) {
                total += withoutJitter(policy, retry + 1) * (retry < summed ? 1 : policy.retries() - summed + 1);
            }
        }
        return Duration.ofNanos((long) Math.min(total, LONGEST.toNanos()));
    }

    private static double withoutJitter(RetryPolicy policy, int attempt) {
        double grown = nanos(policy.delay())
                * Math.min(Double.MAX_VALUE, Math.pow(Math.max(1, policy.backoff()), attempt - 2.0));
        return policy.longestDelay().map(max -> Math.min(grown, max.toNanos())).orElse(grown);
    }

    /** {@code (floor(log2(d / 500 ms)) + attempt) * 500 ms}, d in whole halves of a second; none below the first. */
    private static Duration likeDkron4(Duration failed, int attempt) {
        long halves = failed.toNanos() / HALF_SECOND;
        if (halves < 1) {
            return Duration.ZERO;
        }
        int log = Long.SIZE - 1 - Long.numberOfLeadingZeros(halves);
        return Duration.ofNanos(HALF_SECOND).multipliedBy((long) log + attempt);
    }

    private static double nanos(String duration) {
        return GoDuration.parse(duration).orElse(Duration.ZERO).toNanos();
    }
}
