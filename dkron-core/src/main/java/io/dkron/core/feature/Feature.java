package io.dkron.core.feature;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A capability that may only be used once every server has it, because an older server would ignore or misread it.
 * Servers announce these names by gossip, so a constant is never renamed or removed.
 */
public enum Feature {
    SECRET_CALLERS("the callers of a secret"),
    HOLIDAYS_AND_WINDOWS("public holidays and repeating windows in calendars"),
    GRACE_PERIODS("@after with a time and a grace period"),
    NODE_LIMITS("limits to nodes"),
    WEEKDAY_BEFORE_LAST_DAY("schedules with a day such as L-3W");

    private final String description;

    Feature(String description) {
        this.description = description;
    }

    /** Completes the sentence "This server does not support ...". */
    public String description() {
        return description;
    }

    /** What a server of this version announces: the names of all features, joined by commas. */
    public static String announcement() {
        return Arrays.stream(values()).map(Feature::text).collect(Collectors.joining(","));
    }

    /** Whether a server that made this announcement has the feature. */
    public boolean isIn(String announcement) {
        return Arrays.asList(announcement.split(",")).contains(text());
    }

    private String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
