package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.ExecutionId;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All executions that were ever stored of one group, each in its newest state. */
final class ObservedGroup {
    final Execution first;

    /** An execution was deleted in the batch of its end. {@link RetentionChecker} judges that. */
    boolean endUnknown;

    private final Map<ExecutionId, Execution> executions = new TreeMap<>();
    private final Set<String> onceLost = new HashSet<>(); // by first node

    ObservedGroup(Execution first) {
        this.first = first;
    }

    void put(Execution execution) {
        executions.put(execution.id(), execution);
        if (execution.state() == ExecutionState.LOST) {
            onceLost.add(execution.origin());
        }
    }

    Stream<Execution> executions() {
        return executions.values().stream();
    }

    Stream<Execution> lastAttempts() {
        return executions()
                .filter(e -> e.replacement().isEmpty())
                .filter(e -> executions()
                        .noneMatch(next -> next.origin().equals(e.origin()) && next.attempt() > e.attempt()));
    }

    /** Its end may have counted as a failure, whatever it is now. */
    boolean wasLost() {
        return !onceLost.isEmpty();
    }

    boolean wasLost(Execution execution) {
        return onceLost.contains(execution.origin());
    }

    boolean ended() {
        return executions().allMatch(e -> e.state().ended());
    }

    /** A user's cancellation counts whatever the result is. Nodes that a failed wave left out do not count. */
    boolean cancelled() {
        return executions().anyMatch(ObservedCommit::cancelledByUser)
                || executions()
                        .anyMatch(e -> e.state() == ExecutionState.CANCELLED
                                && !e.termination().reason().equals(Optional.of(Termination.Reason.NOT_STARTED)));
    }

    boolean succeeded() {
        return lastAttempts().allMatch(Execution::success);
    }
}
