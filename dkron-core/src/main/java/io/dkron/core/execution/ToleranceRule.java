package io.dkron.core.execution;

import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import java.util.Collection;
import java.util.List;

/** Says which failures {@code allow_failure} covers: those of work that started, and is known to have failed (protocol P52). Pure. */
public final class ToleranceRule {
    private ToleranceRule() {}

    /** @param group the executions of a run that has failed, and that nobody has cancelled */
    public static boolean tolerates(JobDefinition job, Collection<Execution> group) {
        if (!job.get(JobFields.ALLOW_FAILURE) || group.stream().anyMatch(Execution::isLeftOut)) {
            return false;
        }
        // A retry that chain_timeout has called off leaves the failure before it.
        List<Execution> attempts = group.stream()
                .filter(run -> run.attempt() == 1 || !run.details().hasNotBegun())
                .toList();
        return new GroupResult(attempts).lastAttempts().stream().allMatch(run -> run.success() || isKnownFailure(run));
    }

    private static boolean isKnownFailure(Execution run) {
        Termination end = run.termination();
        return run.state() == ExecutionState.FAILED
                && !run.details().hasNotBegun()
                && (end.exitCode().isPresent() && end.reason().isEmpty()
                        || end.isAnyOf(
                                Reason.EXIT_CODE, Reason.SIGNAL, Reason.TIMEOUT, Reason.MEMORY_LIMIT, Reason.ERROR));
    }
}
