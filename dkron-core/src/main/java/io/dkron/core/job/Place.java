package io.dkron.core.job;

import java.util.Locale;

/** How a job chooses its nodes if more match than its tags ask for. */
public enum Place {
    RANDOM,
    /** Those with the least load. */
    LEAST_BUSY,
    /** Those of its last run, as long as they can take it. */
    SAME;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
