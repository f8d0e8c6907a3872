package io.dkron.core.verdict;

import java.util.Locale;

/** What became of a job for an instant. The names are public API. */
public enum VerdictState {
    SUCCESS,
    FAILED,
    /** It was due, but did not start. */
    MISSED,
    /** A job above it did not succeed, or did not start it. */
    NOT_REACHED,
    RUNNING,
    /** It is not due yet, is queued, or its parents have not ended. */
    WAITING,
    /** It is on a branch that was not taken, or is switched off. */
    NOT_NEEDED,
    /** It succeeded, but a job above it has run again for that instant since. */
    STALE,
    CANCELLED,
    /** The records have expired, a run is lost, or the store went back in time. */
    UNKNOWN;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether the work is known to be missing, and nobody has decided against it. */
    public boolean needsRepair() {
        return this == FAILED || this == MISSED || this == NOT_REACHED || this == STALE;
    }

    public boolean isUnderWay() {
        return this == RUNNING || this == WAITING;
    }

    public boolean isDone() {
        return this == SUCCESS || this == NOT_NEEDED;
    }
}
