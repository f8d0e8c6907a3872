package io.dkron.worker.internal;

import java.util.Locale;
import java.util.Map;

/** How a job ended in a chain run without a server, as far as its followers care. */
public record StepEnd(State state, Map<String, String> result) {
    /** The server's states, as far as they can occur here. */
    public enum State {
        SUCCESS,
        TOLERATED,
        FAILED,
        SKIPPED,
        NOT_NEEDED,
        NOT_REACHED;

        /** As in {@code JobRun.parentState}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static StepEnd of(State state) {
        return new StepEnd(state, Map.of());
    }

    boolean countsAsSuccess() {
        return state == State.SUCCESS || state == State.TOLERATED;
    }

    boolean isNotNeeded() {
        return state == State.NOT_NEEDED;
    }

    /** A method has no exit code, so it meets no condition on one. */
    boolean meets(String on) {
        return switch (on) {
            case "success" -> countsAsSuccess();
            case "failure" -> state == State.FAILED || state == State.TOLERATED;
            default -> on.equals("always");
        };
    }
}
