package io.dkron.agent.container;

/** A call to the engine failed. The message has the engine's own reason, if it gave one. */
final class EngineException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int NO_ANSWER = 0;

    private final int status;

    private EngineException(int status, String message, Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    /** The engine answered with an error, or with something that is not its API. */
    static EngineException refused(int status, String reason) {
        return new EngineException(status, reason, null);
    }

    /** There was no complete answer, so the call may have had its effect. */
    static EngineException unanswered(String message, Throwable cause) {
        return new EngineException(NO_ANSWER, message, cause);
    }

    boolean isUnanswered() {
        return status == NO_ANSWER;
    }

    boolean isNotFound() {
        return status == 404;
    }

    /** Docker answers 409, Podman 500; both have these words. */
    boolean isNameTaken() {
        return status == 409 || getMessage().contains("already in use");
    }
}
