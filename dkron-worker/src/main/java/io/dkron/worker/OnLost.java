package io.dkron.worker;

/** What happens to an attempt whose instance died, is out of reach, or interrupted it to shut down. */
public enum OnLost {
    /** A lost attempt is awaited for the job's {@code lost_after}, and then fails. An interrupted one fails at once. */
    WAIT,
    /**
     * It runs again on any instance, up to five times apart from the job's retries. The first attempt may have done its
     * work or still be running, so the method must be idempotent.
     */
    RETRY
}
