package io.dkron.core.time;

import java.time.Instant;

/** Converts instants to nanoseconds since 1970, the numbers of executions and groups. Pure. */
public final class Nanos {
    private static final long SECOND = 1_000_000_000L;

    private Nanos() {}

    /** @throws ArithmeticException for an instant after the year 2262 or before 1677 */
    public static long of(Instant instant) {
        return Math.addExact(Math.multiplyExact(instant.getEpochSecond(), SECOND), instant.getNano());
    }

    public static Instant instant(long nanos) {
        return Instant.ofEpochSecond(Math.floorDiv(nanos, SECOND), Math.floorMod(nanos, SECOND));
    }
}
