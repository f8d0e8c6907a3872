package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.ExecutionId;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One run of a job for an instant, as its executions or its step tell it.
 *
 * @param end as followers see it; without results if only the step is left
 * @param inputs the results that it got, by parent; empty if only the step is left
 * @param isLost it may still run, or may have succeeded
 * @param execution the one that shows the outcome; empty if none is kept
 * @param chain the id of its chain run; empty text for none
 * @param alone it starts no followers
 * @param mark who has marked its failure as done, and why
 */
public record InstantRun(
        ChainStep.Run times,
        ParentEnd end,
        SortedMap<String, SortedMap<String, String>> inputs,
        boolean isLost,
        Optional<ExecutionId> execution,
        String chain,
        boolean alone,
        Optional<String> mark) {

    static InstantRun of(List<Execution> group) {
        GroupResult result = new GroupResult(group);
        Execution first = Collections.min(group, Comparator.comparing(Execution::id));
        Collection<Execution> last = result.lastAttempts();
        Execution decisive =
                last.stream().min(Comparator.comparing(Execution::success)).orElse(first);
        StepState state = switch (result.status()) {
            case SUCCESS -> StepState.SUCCESS;
            case CANCELLED -> StepState.CANCELLED;
            case FAILED, PARTIALLY_FAILED, NONE -> StepState.FAILED;
            case RUNNING ->
                group.stream().allMatch(each -> each.state() == ExecutionState.WAITING)
                        ? StepState.QUEUED
                        : StepState.RUNNING;
        };
        Optional<Instant> finished = group.stream()
                .flatMap(each -> each.finishedAt().stream())
                .max(Comparator.naturalOrder())
                .filter(any -> state.ended());
        return new InstantRun(
                new ChainStep.Run(first.group(), first.startedAt(), finished),
                ParentEnd.of(state, last),
                first.input().upstream(),
                last.stream()
                        .anyMatch(each -> each.state() == ExecutionState.LOST
                                || each.termination().isAnyOf(Termination.Reason.OUTCOME_UNKNOWN)),
                Optional.of(decisive.id()),
                first.input().chain(),
                first.input().alone(),
                Optional.empty());
    }

    /** @param step one that has a run */
    static InstantRun of(ChainRun chain, ChainStep step, Optional<InstantRun> executed) {
        return new InstantRun(
                step.run().orElseThrow(),
                step.status(),
                new TreeMap<>(),
                step.reason().code().equals(StepReason.LOST),
                executed.flatMap(InstantRun::execution),
                chain.id(),
                false,
                Optional.of(step.reason().note()).filter(any -> step.isMarked()));
    }

    public long group() {
        return times.group();
    }

    public StepState state() {
        return end.state();
    }
}
