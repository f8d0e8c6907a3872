package io.dkron.core.job;

import java.util.Locale;

/** Where a failed attempt is repeated. */
public enum RetryNode {
    SAME,
    /** On a node that has not failed this run, if there is one. */
    OTHER;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
