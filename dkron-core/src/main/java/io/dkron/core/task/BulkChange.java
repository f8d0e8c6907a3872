package io.dkron.core.task;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A change of many tasks of a job, which the leader carries out bit by bit. The texts are stored and public. */
public enum BulkChange {
    RETRY_FAILED,
    CANCEL_FAILED,
    RETRY_HELD,
    CANCEL_HELD,
    CANCEL_SCHEDULED,
    /** Forgets the keys of succeeded and cancelled tasks before they expire. */
    DELETE_ENDED;

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<BulkChange> named(String text) {
        return Stream.of(values()).filter(change -> change.text().equals(text)).findFirst();
    }

    /** The states of the tasks that it applies to. */
    public List<TaskState> states() {
        return switch (this) {
            case RETRY_FAILED, CANCEL_FAILED -> List.of(TaskState.FAILED);
            case RETRY_HELD, CANCEL_HELD, CANCEL_SCHEDULED -> List.of(TaskState.SCHEDULED);
            case DELETE_ENDED -> List.of(TaskState.SUCCESS, TaskState.CANCELLED);
        };
    }

    public boolean onlyHeld() {
        return this == RETRY_HELD || this == CANCEL_HELD;
    }

    public boolean retries() {
        return this == RETRY_FAILED || this == RETRY_HELD;
    }

    /** Released tasks must all be back in their order before the next one starts, and cancelled ones must not start. */
    public boolean pausesStarts() {
        return this == RETRY_HELD || this == CANCEL_SCHEDULED;
    }
}
