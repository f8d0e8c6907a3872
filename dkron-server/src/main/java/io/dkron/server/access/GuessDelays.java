package io.dkron.server.access;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Slows down who guesses passwords: after some wrong ones each further attempt from the same address for the same name has to
 * wait, twice as long as before, at most half a minute. Others are not held up, and nobody is locked out for good. Keys are
 * those of {@link AttemptKey}, or addresses. Not thread-safe.
 */
final class GuessDelays {
    static final Duration LONGEST = Duration.ofSeconds(30);

    private static final int FREE = 5; // wrong ones that cost nothing: people mistype
    private static final int MOST = 10_000; // addresses and names that are remembered
    private static final long FORGOTTEN = Duration.ofMinutes(10).toNanos();

    private record Wrong(int count, long last) {}

    private final LongSupplier nanoTime;
    private final Map<String, Wrong> wrong = new HashMap<>();

    GuessDelays(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** How long this address has to wait before it may try this name again; zero where it need not. */
    Duration left(String key) {
        Wrong before = wrong.get(key);
        if (before == null || before.count() < FREE) {
            return Duration.ZERO;
        }
        long pause = Math.min(
                LONGEST.toNanos(),
                Duration.ofSeconds(1L << Math.min(before.count() - FREE, 10)).toNanos());
        long left = pause - (nanoTime.getAsLong() - before.last());
        return left <= 0 ? Duration.ZERO : Duration.ofNanos(left);
    }

    boolean isGuessing(String key) {
        Wrong before = wrong.get(key);
        return before != null && before.count() >= FREE && nanoTime.getAsLong() - before.last() <= FORGOTTEN;
    }

    void wrong(String key) {
        long now = nanoTime.getAsLong();
        if (wrong.size() >= MOST) {
            wrong.values().removeIf(each -> now - each.last() > FORGOTTEN);
        }
        if (wrong.size() >= MOST) { // so many at once are an attack from many addresses: the oldest go
            long oldest = wrong.values().stream().mapToLong(Wrong::last).min().orElse(now);
            wrong.values().removeIf(each -> each.last() == oldest);
        }
        wrong.merge(
                key,
                new Wrong(1, now),
                (old, one) -> now - old.last() > FORGOTTEN ? one : new Wrong(old.count() + 1, now));
    }

    /** Starts the current wait again, without counting an attempt. */
    void restart(String key) {
        wrong.computeIfPresent(key, (same, old) -> new Wrong(old.count(), nanoTime.getAsLong()));
    }

    /** An attempt that was counted in advance was right. The wrong ones stay counted: behind NAT they may be somebody else's. */
    void takeBack(String key) {
        wrong.computeIfPresent(
                key,
                (same, old) -> old.count() == 1 ? null : new Wrong(old.count() - 1, old.last() - LONGEST.toNanos()));
    }
}
