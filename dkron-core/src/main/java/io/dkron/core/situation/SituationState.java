package io.dkron.core.situation;

import io.dkron.core.job.JobStatus;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a {@link SituationReason} amounts to. The texts are public API. */
public enum SituationState {
    QUARANTINED,
    RUNNING,
    RETRYING,
    /** Outside the queue: for a node, a worker, a wave or parents. */
    WAITING,
    QUEUED,
    RETIRED,
    DISABLED,
    EXPIRED,
    SUSPENDED,
    NOT_REACHED,
    MISSED,
    /** It did not run, and its users wanted that. */
    SKIPPED,
    FAILED,
    PARTIALLY_FAILED,
    CANCELLED,
    SUCCESS,
    /** It has had no runs but those of backfills. */
    BACKFILLED,
    UNTRIGGERED,
    UNKNOWN,
    EXCLUDED,
    // The following are states of instants only.
    NOT_SCHEDULED,
    SCHEDULED,
    /** It succeeded, but a job above it has run again for that instant since. */
    STALE;

    private final String text = name().toLowerCase(Locale.ROOT);

    public String text() {
        return text;
    }

    public static Optional<SituationState> named(String text) {
        return Stream.of(values()).filter(state -> state.text.equals(text)).findFirst();
    }

    static SituationState of(JobStatus status) {
        return switch (status) {
            case NONE -> UNTRIGGERED;
            case RUNNING -> RUNNING;
            case SUCCESS -> SUCCESS;
            case FAILED -> FAILED;
            case PARTIALLY_FAILED -> PARTIALLY_FAILED;
            case CANCELLED -> CANCELLED;
        };
    }
}
