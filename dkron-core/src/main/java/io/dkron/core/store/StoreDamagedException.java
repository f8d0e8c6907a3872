package io.dkron.core.store;

/** The files of a store are damaged, so neither waiting nor free space helps. The message has the remedy. */
public final class StoreDamagedException extends StoreException {
    private static final long serialVersionUID = 1L;

    public StoreDamagedException(String message) {
        super(message);
    }

    public StoreDamagedException(String message, Throwable cause) {
        super(message, cause);
    }
}
