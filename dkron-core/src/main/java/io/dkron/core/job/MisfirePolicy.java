package io.dkron.core.job;

import java.util.Objects;

/**
 * What to do about missed firings of a job.
 *
 * @param mode which missed firings still run
 * @param limit maximum number of missed firings that {@link Misfire#ALL} runs, at least 0
 * @param grace how late a firing may still start, as a Go duration or {@link #UNLIMITED}; empty for the setting
 *     {@code misfire-grace}
 */
public record MisfirePolicy(Misfire mode, int limit, String grace) {
    public static final MisfirePolicy DEFAULT = new MisfirePolicy(Misfire.ONCE, 100, "");

    /** The grace period of {@link UnlimitedGraceRule}. */
    public static final String UNLIMITED = "unlimited";

    public MisfirePolicy {
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(grace, "grace");
    }
}
