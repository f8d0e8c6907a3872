package io.dkron.core.engine;

/** A forwarded command, or the stored kind that it names, is of a later version than this server. */
public final class UnknownCommandException extends IllegalArgumentException {
    /** Servers of all versions refuse with this text, and the sender recognizes the refusal by it. Never change it. */
    public static final String MESSAGE = "unknown kind of request; the sender may have a newer version";

    private static final long serialVersionUID = 1L;

    public UnknownCommandException() {
        super(MESSAGE);
    }
}
