package io.dkron.core.time;

import java.time.Instant;

/** The ranges of the values that come from outside. */
public final class InputLimits {
    /** Completes "must be ..." for {@link #isRunnable}. */
    public static final String RUNNABLE = "in the years 1678 to 2261";

    private static final Instant FIRST_RUNNABLE = Instant.parse("1678-01-01T00:00:00Z");
    private static final Instant END_OF_RUNNABLE = Instant.parse("2262-01-01T00:00:00Z");

    private InputLimits() {}

    /** Whether a run can be due at this instant: its key holds the instant as {@link Nanos}. */
    public static boolean isRunnable(Instant at) {
        return !at.isBefore(FIRST_RUNNABLE) && at.isBefore(END_OF_RUNNABLE);
    }
}
