package io.dkron.agent.container;

import io.dkron.core.execution.Termination.Reason;

/** A run ends without an exit status. The message is the execution's error. */
final class RunFailure extends Exception {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    RunFailure(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static RunFailure notStarted(String why) {
        return new RunFailure(Reason.NOT_STARTED, "docker: " + why);
    }

    static RunFailure outcomeUnknown(String why) {
        return new RunFailure(Reason.OUTCOME_UNKNOWN, "outcome unknown: " + why);
    }

    Reason reason() {
        return reason;
    }
}
