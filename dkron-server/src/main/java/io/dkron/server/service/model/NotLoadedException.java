package io.dkron.server.service.model;

/**
 * The jobs are not in memory: the server is starting, or the store has not answered since the start. Try again later.
 */
public final class NotLoadedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotLoadedException() {
        this("the jobs are not read from the store yet; if that lasts, /health/ready says why");
    }

    /** For any other cause. @param reason for people */
    public NotLoadedException(String reason) {
        super(reason);
    }
}
