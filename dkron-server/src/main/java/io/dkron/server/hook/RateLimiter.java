package io.dkron.server.hook;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A token bucket for each key, which holds what it gains in a minute. If there are too many keys, the one that was used
 * least recently is forgotten. Thread-safe.
 */
final class RateLimiter {
    static final int MAX_KEYS = 10_000;
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final long interval;
    private final LongSupplier nanoTime;
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    RateLimiter(int perMinute, LongSupplier nanoTime) {
        this.interval = MINUTE / perMinute;
        this.nanoTime = nanoTime;
    }

    /** Takes a token; false if there is none. */
    synchronized boolean tryAcquire(String key) {
        long now = nanoTime.getAsLong();
        long untilFull = Math.max(0, fullAt.getOrDefault(key, now) - now) + interval;
        if (untilFull > MINUTE) {
            return false;
        }
        fullAt.put(key, now + untilFull);
        if (fullAt.size() > MAX_KEYS) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return true;
    }

    /** The time in which a bucket gains one token. */
    Duration interval() {
        return Duration.ofNanos(interval);
    }

    /** Gives a token back. */
    synchronized void release(String key) {
        fullAt.computeIfPresent(key, (same, at) -> at - interval);
    }
}
