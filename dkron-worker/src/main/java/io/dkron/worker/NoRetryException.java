package io.dkron.worker;

/** Fails a run or task for good, even if it has retries left. It also counts as the cause of another exception. */
public class NoRetryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoRetryException(String message) {
        super(message);
    }

    public NoRetryException(String message, Throwable cause) {
        super(message, cause);
    }
}
