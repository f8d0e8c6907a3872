package io.dkron.core.execution;

import io.dkron.core.job.ExecutionId;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What retention needs to know of a stored execution. It is flat, since a leader holds one for each of them.
 *
 * @param endedMillis never before its number, which stays in order when the clock is set back
 * @param failed and no retry of it succeeded
 * @param bucket see {@link RunClass#retainedWith}
 */
public record ExecutionSummary(
        long number, String node, long group, long endedMillis, boolean failed, RunClass bucket) {
    private record Attempts(long group, String firstNode) {
        static Attempts of(Execution one) {
            return new Attempts(one.group(), one.origin());
        }
    }

    /** @param executions of whole groups */
    public static List<ExecutionSummary> of(Collection<Execution> executions) {
        Set<Attempts> recovered = executions.stream()
                .filter(each -> each.success() && each.attempt() > 1)
                .map(Attempts::of)
                .collect(Collectors.toSet());
        return executions.stream()
                .map(each -> of(each, recovered.contains(Attempts.of(each))))
                .toList();
    }

    private static ExecutionSummary of(Execution execution, boolean recovered) {
        Instant recorded = Nanos.instant(execution.id().number());
        return new ExecutionSummary(
                execution.id().number(),
                execution.id().node().intern(),
                execution.group(),
                execution
                        .finishedAt()
                        .filter(recorded::isBefore)
                        .orElse(recorded)
                        .toEpochMilli(),
                execution.state() == ExecutionState.FAILED
                        && execution.replacement().isEmpty()
                        && !recovered,
                execution.runClass().retainedWith());
    }

    /** Of a record that cannot be read. It is deleted in its turn. */
    public static ExecutionSummary unreadable(ExecutionId id) {
        return new ExecutionSummary(
                id.number(),
                id.node(),
                id.number(),
                Nanos.instant(id.number()).toEpochMilli(),
                false,
                RunClass.REGULAR);
    }

    public ExecutionId id() {
        return new ExecutionId(number, node);
    }

    static boolean isRetainedAsRegular(Execution execution) {
        return execution.runClass().retainedWith() == RunClass.REGULAR;
    }
}
