package io.dkron.core.execution;

import io.dkron.core.job.RetryCauses;
import io.dkron.core.json.JsonOut;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How an execution ended, in a form that programs can evaluate. Immutable.
 *
 * @param reason why it did not succeed; empty on success, and if an older version ran or stored it
 * @param exitCode present if a process exited, also with 0; empty if a signal ended it
 */
public record Termination(Optional<Reason> reason, OptionalInt exitCode) {
    public static final Termination NONE = new Termination(Optional.empty(), OptionalInt.empty());

    /** Why an execution did not succeed. The texts are public API. */
    public enum Reason {
        /** The process exited with a code other than 0. */
        EXIT_CODE("exit-code"),
        /** The process was ended by a signal that the node did not send. */
        SIGNAL("signal"),
        TIMEOUT("timeout"),
        MEMORY_LIMIT("memory-limit"),
        /** The executor reported any other error, such as an unexpected HTTP status. */
        ERROR("error"),
        CANCELLED("cancelled"),
        /** The node or its machine was stopped during the run. */
        NODE_STOPPED("node-stopped"),
        /** No node matched the job's tags. */
        NO_TARGET("no-target"),
        /** It had a node, but did not start there. */
        NOT_STARTED("not-started"),
        /** It may have run, and may have succeeded. */
        OUTCOME_UNKNOWN("outcome-unknown");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** The form in JSON. */
        public String text() {
            return text;
        }
    }

    public Termination {
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(exitCode, "exitCode");
    }

    /** For that reason, without an exit code. */
    public static Termination of(Reason reason) {
        return new Termination(Optional.of(reason), OptionalInt.empty());
    }

    /** From a stored or transmitted form. A reason that only a later version knows is left out. */
    public static Termination parse(String reason, OptionalInt exitCode) {
        Optional<Reason> known = Arrays.stream(Reason.values())
                .filter(each -> each.text.equals(reason))
                .findFirst();
        return known.isEmpty() && exitCode.isEmpty() ? NONE : new Termination(known, exitCode);
    }

    /** What follows from the state alone. */
    public static Termination impliedBy(ExecutionState state) {
        return switch (state) {
            case CANCELLED -> of(Reason.CANCELLED);
            case LOST -> of(Reason.OUTCOME_UNKNOWN);
            case FAILED -> of(Reason.ERROR);
            case WAITING, RUNNING, SUCCESS -> NONE;
        };
    }

    /** The reason's form in JSON; empty if there is none. */
    public String reasonText() {
        return reason.map(Reason::text).orElse("");
    }

    /** The words of {@link RetryCauses} that describe this failure. Older agents report only an exit code, or nothing. */
    public List<String> retryCauses() {
        Reason why = reason.orElse(exitCode.isPresent() ? Reason.EXIT_CODE : Reason.ERROR);
        if (why == Reason.EXIT_CODE && exitCode.isPresent()) {
            return List.of(why.text(), RetryCauses.EXIT + exitCode.getAsInt());
        }
        return List.of(
                switch (why) {
                    case OUTCOME_UNKNOWN -> RetryCauses.LOST;
                    case NO_TARGET -> Reason.NOT_STARTED.text();
                    default -> why.text();
                });
    }

    /** Whether its reason is one of these. */
    public boolean isAnyOf(Reason... reasons) {
        return reason.filter(List.of(reasons)::contains).isPresent();
    }

    /** Whether the node ended the run at a limit. Its error line may then name only the signal that was used. */
    public boolean isLimitExceeded() {
        return reason.filter(why -> why == Reason.TIMEOUT || why == Reason.MEMORY_LIMIT)
                .isPresent();
    }

    /** The first line of a failure's output, after the limit that was exceeded, if one was. */
    public String describe(String errorLine) {
        if (!isLimitExceeded()) {
            return errorLine;
        }
        return reasonText() + (errorLine.isEmpty() ? "" : " (" + errorLine + ")");
    }

    /** Writes {@code reason} and {@code exit_code} into an open object, each only if it is known. */
    public void write(JsonOut json) {
        reason.ifPresent(why -> json.text("reason", why.text()));
        exitCode.ifPresent(code -> json.number("exit_code", code));
    }
}
