package io.dkron.core.task;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of a task. The texts are stored and public. */
public enum TaskState {
    /** It waits for its time, for the pause before a retry, or for room. */
    SCHEDULED,
    RUNNING,
    SUCCESS,
    FAILED,
    CANCELLED;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<TaskState> named(String text) {
        return Stream.of(values()).filter(state -> state.text().equals(text)).findFirst();
    }

    public boolean ended() {
        return this != SCHEDULED && this != RUNNING;
    }
}
