package io.dkron.core.task;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A change of many tasks of a job, which the leader carries out bit by bit. The texts are stored and public. */
public enum BulkChange {
    RETRY_FAILED,
    CANCEL_FAILED,
    RETRY_HELD,
    CANCEL_HELD,
    CANCEL_SCHEDULED;

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<BulkChange> named(String text) {
        return Stream.of(values()).filter(change -> change.text().equals(text)).findFirst();
    }

    public TaskState state() {
        return this == RETRY_FAILED || this == CANCEL_FAILED ? TaskState.FAILED : TaskState.SCHEDULED;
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
