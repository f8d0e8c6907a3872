package io.dkron.core.time;

import io.dkron.core.problem.Problems;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The ranges of the instants, durations and counts that come from outside.
 *
 * <p>Any instant that {@link Rfc3339} reads can be stored and compared, and any duration that {@link GoDuration} reads
 * (292 years at most) can be added to the present and stored. Only a {@linkplain #isRunnable runnable} instant may be
 * converted to {@link Nanos}. A count with a small range of its own, such as a page size, names it where it is read.
 */
public final class InputLimits {
    /** Completes "must be ..." for {@link #isRunnable}. */
    public static final String RUNNABLE = "in the years 1678 to 2261";

    /** The largest offset in bytes or duration in milliseconds that a worker may report; sums stay within a long. */
    public static final long MAX_REPORTED = 1L << 50;

    private static final long FIRST_STORABLE_SECOND = -62_167_219_200L; // 0000-01-01T00:00:00Z
    private static final long LAST_STORABLE_SECOND = 253_402_300_799L; // 9999-12-31T23:59:59Z
    private static final Instant FIRST_RUNNABLE = Instant.parse("1678-01-01T00:00:00Z");
    private static final Instant END_OF_RUNNABLE = Instant.parse("2262-01-01T00:00:00Z");
    private static final Instant END_OF_MANUAL_RUNS = Instant.parse("2200-01-01T00:00:00Z");
    private static final Duration MAX_MAINTENANCE = Duration.ofDays(10_000); // further ahead it is a typing error

    private InputLimits() {}

    /** Whether this second is in the years 0000 to 9999 in UTC, which {@link Rfc3339} can write and read back. */
    static boolean isStorable(long epochSecond) {
        return epochSecond >= FIRST_STORABLE_SECOND && epochSecond <= LAST_STORABLE_SECOND;
    }

    /** Whether a run can be due at this instant: its key holds the instant as {@link Nanos}. */
    public static boolean isRunnable(Instant at) {
        return !at.isBefore(FIRST_RUNNABLE) && at.isBefore(END_OF_RUNNABLE);
    }

    /** Checks the instant that a manual run is for. */
    public static void checkManualRun(String field, Instant at, Problems problems) {
        problems.unless(
                !at.isBefore(Instant.EPOCH) && at.isBefore(END_OF_MANUAL_RUNS),
                field,
                "must be in the years 1970 to 2199");
    }

    /** Checks the end of something that begins now. */
    public static void checkEnd(String field, Instant end, Instant now, Problems problems) {
        problems.unless(end.isAfter(now), field, "must be in the future");
    }

    /** Checks the end of a suspension or a cordon. */
    public static void checkMaintenanceEnd(String field, Instant end, Instant now, Problems problems) {
        checkEnd(field, end, now, problems);
        problems.unless(
                end.isBefore(now.plus(MAX_MAINTENANCE)),
                field,
                "must be within " + MAX_MAINTENANCE.toDays() + " days; omit it for no end");
    }

    /** Reads how long a token is valid; empty for an empty or invalid text. */
    public static Optional<Duration> lifetime(String field, String text, Problems problems) {
        Optional<Duration> lifetime = GoDuration.parse(text).filter(time -> !time.isNegative() && !time.isZero());
        problems.unless(text.isEmpty() || lifetime.isPresent(), field, "must be a duration such as 720h");
        return lifetime;
    }

    /** A counter after an addition: it stays at the largest value, which a restore can set, instead of wrapping. */
    public static long saturated(long counter) {
        return counter < 0 ? Long.MAX_VALUE : counter;
    }
}
