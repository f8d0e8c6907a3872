package io.dkron.server.service.memory;

/** Other requests hold the memory that this one needs; the same request may succeed a moment later. */
public final class BusyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BusyException(String message) {
        super(message, null, false, false); // without a stack trace, since it is no bug
    }
}
