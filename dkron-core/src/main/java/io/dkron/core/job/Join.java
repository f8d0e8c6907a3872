package io.dkron.core.job;

import java.util.Locale;

/** How many of a job's parents must meet their condition. */
public enum Join {
    ALL,
    ANY;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
