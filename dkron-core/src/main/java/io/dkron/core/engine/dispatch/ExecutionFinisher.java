package io.dkron.core.engine.dispatch;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import java.time.Instant;

/** Records the end of an execution that no agent reported. */
public interface ExecutionFinisher {
    /**
     * Records the end, if the job still exists.
     *
     * @param message for a person; becomes the output
     * @param mayRetry whether a failure may be repeated
     */
    void end(Execution execution, ExecutionState end, Reason reason, String message, boolean mayRetry, Instant now);
}
