package io.dkron.core.execution;

import java.util.Arrays;
import java.util.Optional;

/** The state of an execution. */
public enum ExecutionState {
    /** Recorded, but not started yet: a retry during its pause, a later wave, or its node is full or away. */
    WAITING("waiting"),
    /** Recorded and dispatched, or about to be. */
    RUNNING("running"),
    SUCCESS("success"),
    FAILED("failed"),
    CANCELLED("cancelled"),
    /**
     * Its node is unreachable. Counts as failed, but may still be running, so it blocks a job that forbids concurrent
     * runs (protocol P12). It is running again if it is found, and a later result replaces it.
     */
    LOST("lost");

    private final String text;

    ExecutionState(String text) {
        this.text = text;
    }

    /** The form in JSON. */
    public String text() {
        return text;
    }

    /** The state with this form in JSON; empty if there is none. */
    public static Optional<ExecutionState> named(String text) {
        return Arrays.stream(values()).filter(state -> state.text.equals(text)).findFirst();
    }

    /** Whether an execution in this state may change to that one. Other fields may change in any state. */
    public boolean canBecome(ExecutionState next) {
        return next == this
                || switch (this) {
                    // It can succeed: a store that went back in time shows a retry as waiting that has run (protocol
                    // P14).
                    case WAITING -> next != LOST;
                    case RUNNING -> true; // it waits again if its order did not reach a node that is expected back
                    case LOST -> next != WAITING;
                    case SUCCESS, FAILED, CANCELLED -> false;
                };
    }

    /** Whether there is a result, which for a lost execution is not final. */
    public boolean ended() {
        return this != WAITING && this != RUNNING;
    }

    /** Whether the result is final. */
    public boolean settled() {
        return ended() && this != LOST;
    }
}
