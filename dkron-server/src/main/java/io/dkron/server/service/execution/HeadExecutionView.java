package io.dkron.server.service.execution;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Shows the execution of a pipeline's head with the state and end of its steps. The stored one has succeeded at once (protocol P55).
 *
 * @param chainRuns reads the store, and is asked only for a run that the job's own record no longer lists
 */
record HeadExecutionView(Function<String, Optional<ChainRun>> chainRuns) {
    private record Result(JobStatus status, Instant end) {}

    Execution of(Job job, Execution stored) {
        if (!job.definition().isHead() || !stored.success() || CompositeRun.is(stored)) {
            return stored;
        }
        return job.state().lastGroups().stream()
                .filter(run -> run.group() == stored.group())
                .map(run -> new Result(run.status(), run.at().plus(run.took())))
                .findFirst()
                .or(() -> chainRuns
                        .apply(stored.input().chain())
                        .map(run -> new Result(
                                run.state().asStatus(), run.finishedAt().orElse(stored.startedAt()))))
                .map(result -> withResult(stored, result))
                .orElse(stored);
    }

    private static Execution withResult(Execution stored, Result result) {
        Instant end = result.end().isBefore(stored.startedAt()) ? stored.startedAt() : result.end();
        return switch (result.status()) {
            case NONE, RUNNING -> stored.found();
            case SUCCESS -> stored.ended(ExecutionState.SUCCESS, stored.startedAt(), end, stored.output());
            case CANCELLED -> stored.ended(ExecutionState.CANCELLED, stored.startedAt(), end, stored.output());
            case FAILED, PARTIALLY_FAILED ->
                stored.ended(ExecutionState.FAILED, stored.startedAt(), end, stored.output());
        };
    }
}
