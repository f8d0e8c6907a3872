package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobStatus;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the end of a run group means for its step. Pure. */
final class GroupEnds {
    private GroupEnds() {}

    /** @param withResult false if no job follows, so that the step need not hold a copy of the result */
    static ParentEnd of(RunGroup group, boolean withResult) {
        if (group.cancelled()) {
            return ParentEnd.of(StepState.CANCELLED);
        }
        Collection<Execution> last = group.lastAttempts();
        List<Integer> exitCodes = last.stream()
                .flatMap(
                        execution -> execution.termination().exitCode().stream().boxed())
                .distinct()
                .sorted()
                .toList();
        SortedMap<String, String> result = last.stream()
                .map(Execution::result)
                .filter(values -> withResult && !values.isEmpty())
                .findFirst()
                .orElseGet(TreeMap::new);
        StepState state = group.status() == JobStatus.SUCCESS ? StepState.SUCCESS : StepState.FAILED;
        return new ParentEnd(state, exitCodes, result, false);
    }

    static StepReason reason(RunGroup group) {
        boolean lost = group.lastAttempts().stream().anyMatch(execution -> execution.state() == ExecutionState.LOST);
        return lost && !group.cancelled() ? StepReason.of(StepReason.LOST) : StepReason.NONE;
    }
}
