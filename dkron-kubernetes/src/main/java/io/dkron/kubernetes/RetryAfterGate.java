package io.dkron.kubernetes;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The delay that the API server has asked for with a 429. It holds for all calls, as they share a login. Safe for many threads. */
final class RetryAfterGate {
    private final Duration longest;
    private final AtomicLong end = new AtomicLong(System.nanoTime());

    RetryAfterGate(Duration longest) {
        this.longest = longest;
    }

    /** Never shortens an earlier delay. */
    void delay(Duration wanted) {
        Duration delay = Collections.min(List.of(wanted, longest));
        if (!delay.isNegative()) {
            end.accumulateAndGet(System.nanoTime() + delay.toNanos(), (known, next) -> next - known > 0 ? next : known);
        }
    }

    Duration remaining() {
        return Duration.ofNanos(Math.max(0, end.get() - System.nanoTime()));
    }
}
