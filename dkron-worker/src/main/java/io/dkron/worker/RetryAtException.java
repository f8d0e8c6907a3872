package io.dkron.worker;

import java.time.Instant;
import java.util.Objects;

/**
 * Fails an attempt, and sets the time of the next one in place of the job's delay. It uses a retry, so after the last attempt
 * it is an ordinary failure. It also counts as the cause of another exception.
 */
public class RetryAtException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Instant time;

    /** @param time a past one means now; the delay is at most 365 days */
    public RetryAtException(Instant time, String message) {
        super(message);
        this.time = Objects.requireNonNull(time, "time");
    }

    public RetryAtException(Instant time, String message, Throwable cause) {
        super(message, cause);
        this.time = Objects.requireNonNull(time, "time");
    }

    public Instant time() {
        return time;
    }
}
