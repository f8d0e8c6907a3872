package io.dkron.server.hook;

import io.dkron.core.job.JobName;
import io.dkron.server.access.AttemptKey;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits wrong webhook tokens by address and job, in bounded memory. Thread-safe.
 *
 * <p>It counts twice. The count of all names decides who gets 429, so that response never depends on whether a hook exists.
 * Made-up names can evict its entries, so a second count, of existing hooks only, decides whether a token is checked.
 */
final class GuessLimiter {
    private static final int WRONG_TOKENS_PER_MINUTE = 10;

    enum Decision {
        VERIFY,
        /** Respond as to a wrong token, without checking it. */
        REFUSE,
        THROTTLE
    }

    private final RateLimiter allNames;
    private final RateLimiter existingHooks;

    GuessLimiter(LongSupplier nanoTime) {
        allNames = new RateLimiter(WRONG_TOKENS_PER_MINUTE, nanoTime);
        existingHooks = new RateLimiter(WRONG_TOKENS_PER_MINUTE, nanoTime);
    }

    /** Counts a token as wrong before it is checked, so that parallel guesses cannot exceed the limit. */
    Decision acquire(String address, JobName job, boolean hookExists) {
        String key = AttemptKey.of(address, job.value());
        if (!allNames.tryAcquire(key)) {
            return Decision.THROTTLE;
        }
        return hookExists && existingHooks.tryAcquire(key) ? Decision.VERIFY : Decision.REFUSE;
    }

    /** Takes back the count of a token that was right. */
    void release(String address, JobName job) {
        String key = AttemptKey.of(address, job.value());
        existingHooks.release(key); // first, or a parallel delivery could be refused instead of throttled
        allNames.release(key);
    }

    /** How long a throttled sender has to wait at most. */
    Duration retryAfter() {
        return allNames.interval();
    }
}
