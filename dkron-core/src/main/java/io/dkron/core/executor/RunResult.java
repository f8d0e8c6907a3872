package io.dkron.core.executor;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import java.time.Instant;
import java.util.Objects;

/**
 * The result of a run, without its output.
 *
 * @param state success, failed or cancelled
 * @param error what went wrong, in one line; empty on success
 * @param termination reason and exit code
 */
public record RunResult(
        ExecutionState state, Instant startedAt, Instant finishedAt, String error, Termination termination) {
    /** A result without an exit code. A failure has the reason {@code error}. */
    public RunResult(ExecutionState state, Instant startedAt, Instant finishedAt, String error) {
        this(state, startedAt, finishedAt, error, Termination.impliedBy(state));
    }

    public RunResult {
        Objects.requireNonNull(termination, "termination");
        Objects.requireNonNull(startedAt, "startedAt");
        Objects.requireNonNull(finishedAt, "finishedAt");
        Objects.requireNonNull(error, "error");
        if (!state.ended()) {
            throw new IllegalArgumentException("the state of a result must be an end, not " + state);
        }
    }

    @Override
    public String toString() {
        return "RunResult[" + state + " " + termination + "]";
    }
}
