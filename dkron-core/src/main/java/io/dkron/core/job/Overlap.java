package io.dkron.core.job;

/** What a run does while an earlier run of its job has not ended. */
public enum Overlap {
    /** {@link Concurrency} decides. */
    UNSET(""),
    SKIP("skip"),
    /** It waits, and takes the place of a run that waits already. */
    QUEUE_ONE("queue_one"),
    /** It waits behind those that wait already. */
    QUEUE("queue"),
    /** As {@link #QUEUE_ONE}, and the earlier run is cancelled. */
    REPLACE("replace");

    private final String text;

    Overlap(String text) {
        this.text = text;
    }

    /** The form in JSON. */
    public String text() {
        return text;
    }

    /** Whether the run waits, instead of being skipped. */
    public boolean waits() {
        return this == QUEUE || keepsNewestOnly();
    }

    public boolean keepsNewestOnly() {
        return this == QUEUE_ONE || this == REPLACE;
    }
}
