package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * When failed attempts are repeated.
 *
 * @param retries maximum number of retries, 0 to 2147483647
 * @param delay pause before the first retry, as a Go duration; empty for the pauses of Dkron 4
 * @param maxDelay maximum pause, as a Go duration; see {@link #longestDelay}
 * @param backoff factor by which each pause is longer than the last one, at least 1
 * @param jitter maximum random deviation, as a fraction of the pause, 0 to 1
 */
public record RetryPolicy(int retries, String delay, String maxDelay, double backoff, double jitter) {
    /** No retries, and the defaults for the rest. */
    public static final RetryPolicy NONE = new RetryPolicy(0, "", "60s", 2, 0.2);

    /** For tasks and for jobs with a backoff factor, unless they set a delay. */
    static final String FIRST_DELAY = "1s";

    public RetryPolicy {
        Objects.requireNonNull(delay, "delay");
        Objects.requireNonNull(maxDelay, "maxDelay");
    }

    /** The pause at which the growth ends; empty if there is none. It is never shorter than the first pause. */
    public Optional<Duration> longestDelay() {
        Duration first = GoDuration.parse(delay).orElse(Duration.ZERO);
        return GoDuration.parse(maxDelay).map(max -> max.compareTo(first) < 0 ? first : max);
    }

    /** Whether the maximum shortens the pause before the last retry. */
    boolean reachesMaximum() {
        double first = GoDuration.parse(delay).orElse(Duration.ZERO).toNanos();
        return retries > 0
                && first * Math.pow(backoff, retries - 1.0)
                        > longestDelay().orElse(GoDuration.MAX).toNanos();
    }

    /** The pauses of Dkron 4 would use up the retries of a short task within seconds. */
    public RetryPolicy forTasks() {
        return delay.isEmpty() ? new RetryPolicy(retries, FIRST_DELAY, maxDelay, backoff, jitter) : this;
    }
}
