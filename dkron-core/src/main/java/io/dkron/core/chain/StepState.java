package io.dkron.core.chain;

import java.util.Locale;

/** The state of one job in a chain run. */
public enum StepState {
    /** Some of its parents have not ended. */
    WAITING,
    /** A resume starts it next, whatever its parents did. Only the store shows this state. */
    READY,
    QUEUED,
    RUNNING,
    SUCCESS,
    FAILED,
    CANCELLED,
    /** Its condition was met, but it did not start: it is disabled, still ran, or left the queue. */
    SKIPPED,
    /** Its condition was not met. */
    NOT_REACHED,
    /** It waits for an independent parent, and is decided in the chain run of that one. */
    DEFERRED,
    /** A leader of a version without chain runs decided it. */
    UNKNOWN;

    /** The form in JSON. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean ended() {
        return this != WAITING && this != READY && !isActive();
    }

    /** Whether a run of the job exists and will end the step. */
    public boolean isActive() {
        return this == QUEUED || this == RUNNING;
    }
}
