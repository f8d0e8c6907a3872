package io.dkron.core.execution;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.Objects;

/**
 * An agent's report on the result of a run. The agent repeats it until the leader acknowledges it, so it can arrive
 * more than once (protocol P19).
 *
 * @param state an end, but never {@link ExecutionState#LOST}
 * @param startedAt the real start; equal to {@code finishedAt} if the run never started
 * @param error what went wrong, in one line ({@code exit status 3}); empty on success
 * @param output the last part of the output, without the error line
 * @param lost which part of the output is missing, and why, in one line; usually empty
 * @param termination {@link Termination#NONE} from older agents
 * @param result what the run hands on to its followers
 * @param details what its executor says about the run
 */
public record RunReport(
        ExecutionId id,
        RunKey key,
        JobName job,
        ExecutionState state,
        Instant startedAt,
        Instant finishedAt,
        String error,
        OutputTail output,
        String lost,
        Termination termination,
        ResultValues result,
        RunDetails details) {
    /** A report without a result. */
    public RunReport(
            ExecutionId id,
            RunKey key,
            JobName job,
            ExecutionState state,
            Instant startedAt,
            Instant finishedAt,
            String error,
            OutputTail output,
            String lost,
            Termination termination) {
        this(
                id,
                key,
                job,
                state,
                startedAt,
                finishedAt,
                error,
                output,
                lost,
                termination,
                ResultValues.NONE,
                RunDetails.NONE);
    }

    /** A report without reason and exit code. */
    public RunReport(
            ExecutionId id,
            RunKey key,
            JobName job,
            ExecutionState state,
            Instant startedAt,
            Instant finishedAt,
            String error,
            OutputTail output,
            String lost) {
        this(id, key, job, state, startedAt, finishedAt, error, output, lost, Termination.NONE);
    }

    /** A report without a missing part of the output. */
    public RunReport(
            ExecutionId id,
            RunKey key,
            JobName job,
            ExecutionState state,
            Instant startedAt,
            Instant finishedAt,
            String error,
            OutputTail output) {
        this(id, key, job, state, startedAt, finishedAt, error, output, "");
    }

    public RunReport {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(job, "job");
        Objects.requireNonNull(startedAt, "startedAt");
        Objects.requireNonNull(finishedAt, "finishedAt");
        Objects.requireNonNull(error, "error");
        Objects.requireNonNull(output, "output");
        Objects.requireNonNull(lost, "lost");
        Objects.requireNonNull(termination, "termination");
        Objects.requireNonNull(result, "result");
        Objects.requireNonNull(details, "details");
        if (!state.ended() || state == ExecutionState.LOST) {
            throw new IllegalArgumentException("an agent does not report " + state);
        }
    }

    /**
     * This report with a result. An invalid one turns a success into a failure, or followers would work with missing values.
     * That failure is not retried, since the work itself is done, and has no exit code, which would meet {@code exit:0}.
     */
    public RunReport with(ResultValues values) {
        if (state != ExecutionState.SUCCESS || values.fault().isEmpty()) {
            return new RunReport(
                    id, key, job, state, startedAt, finishedAt, error, output, lost, termination, values, details);
        }
        return new RunReport(
                id,
                key,
                job,
                ExecutionState.FAILED,
                startedAt,
                finishedAt,
                "invalid result: " + values.fault(),
                output,
                lost,
                Termination.of(Termination.Reason.ERROR),
                values,
                details.with(RunDetails.LATE, "").with(RunDetails.RETRY, RunDetails.NEVER));
    }

    /** The bytes of its output and its result, by which batches of reports are bounded. */
    public int size() {
        return output.bytes().length + result.size();
    }

    @Override
    public String toString() {
        return "RunReport[" + id + " of " + job + ", " + state + "]";
    }
}
