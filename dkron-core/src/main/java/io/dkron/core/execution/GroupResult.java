package io.dkron.core.execution;

import io.dkron.core.job.JobStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the executions of one run group amount to. Pure. */
public record GroupResult(Collection<Execution> executions) {
    /** The status of each group of these executions, by its number. */
    public static Map<Long, JobStatus> statuses(Collection<Execution> executions) {
        return executions.stream()
                .collect(Collectors.groupingBy(
                        Execution::group,
                        Collectors.collectingAndThen(Collectors.toList(), group -> new GroupResult(group).status())));
    }

    /** Whether an execution was cancelled: then no dependents run. Nodes that a failed wave left out do not count. */
    public boolean cancelled() {
        return executions.stream()
                .anyMatch(execution -> execution.state() == ExecutionState.CANCELLED
                        && !execution.termination().reason().equals(Optional.of(Termination.Reason.NOT_STARTED)));
    }

    /** The last attempt of each first execution, by the name of that one's node. Cancelled and replaced ones do not count. */
    public Collection<Execution> lastAttempts() {
        Map<String, Execution> last = new TreeMap<>();
        for (Execution execution : executions) {
            if (execution.state() != ExecutionState.CANCELLED
                    && execution.replacement().isEmpty()) {
                last.merge(execution.origin(), execution, (a, b) -> a.attempt() > b.attempt() ? a : b);
            }
        }
        return last.values();
    }

    /** The status over the {@link #lastAttempts}. A run that was cancelled on a node, or left nodes out, is never a success. */
    public JobStatus status() {
        for (Execution execution : executions) {
            if (!execution.state().ended()) {
                return JobStatus.RUNNING;
            }
        }
        Collection<Execution> last = lastAttempts();
        if (last.isEmpty()) {
            return JobStatus.CANCELLED;
        }
        int good = 0;
        for (Execution execution : last) {
            good += execution.success() ? 1 : 0;
        }
        if (good < last.size()) {
            return good == 0 ? JobStatus.FAILED : JobStatus.PARTIALLY_FAILED;
        }
        for (Execution execution : executions) {
            if (execution.isLeftOut()
                    && execution.termination().reason().equals(Optional.of(Termination.Reason.NOT_STARTED))) {
                return JobStatus.PARTIALLY_FAILED; // stopped for a lost execution that succeeded after all
            }
        }
        return cancelled() ? JobStatus.CANCELLED : JobStatus.SUCCESS;
    }
}
