package io.dkron.core.job;

import java.util.Locale;

/** What becomes of an attempt whose node or worker is gone. */
public enum OnLost {
    /** At most once: it blocks until its outcome is known, or it is given up. */
    WAIT,
    /** At least once: it runs again, although it may still be running. */
    RETRY;

    /** How often one run or task is repeated that way. Without a limit, a job that crashes its machine would crash them all. */
    public static final int MAX_REPEATS = 5;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
