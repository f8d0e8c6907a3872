package io.dkron.agent.platform;

/** A job's configuration cannot be run on this machine. The message is the execution's error. */
public final class CannotRunException extends Exception {
    private static final long serialVersionUID = 1;

    public CannotRunException(String message) {
        super(message);
    }
}
