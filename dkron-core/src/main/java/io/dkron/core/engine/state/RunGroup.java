package io.dkron.core.engine.state;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.GroupResult;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunClass;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobStatus;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** All executions of one firing or manual run, while one of them runs, waits or is lost. Settled ones have no output here. */
public final class RunGroup {
    private final long number;
    private final BiConsumer<RunGroup, ExecutionId> onAdded;
    private final TreeMap<ExecutionId, Execution> executions = new TreeMap<>();

    public RunGroup(long number) {
        this(number, (group, id) -> {});
    }

    /** @param onAdded gets the group and the id of each execution that is new to the group */
    RunGroup(long number, BiConsumer<RunGroup, ExecutionId> onAdded) {
        this.number = number;
        this.onAdded = onAdded;
    }

    public long number() {
        return number;
    }

    /** When it was recorded. Its number says so, unless the clock was set back: numbers never fall. */
    public Instant at() {
        Instant at = Nanos.instant(
                executions.isEmpty() ? number : executions.firstKey().number());
        for (Execution execution : executions.values()) {
            at = execution.startedAt().isBefore(at) ? execution.startedAt() : at;
        }
        return at;
    }

    /**
     * Adds or replaces an execution. Every change of an execution's state passes here.
     *
     * @throws IllegalStateException if {@link ExecutionState#canBecome} forbids the change
     */
    public void put(Execution execution) {
        // A lost one may be stored again from this copy, and its output is only the reason.
        boolean printed = execution.output().size() > 0 && execution.state() != ExecutionState.LOST;
        int before = executions.size();
        executions.merge(
                execution.id(),
                printed ? execution.with().output(OutputTail.EMPTY).build() : execution,
                RunGroup::replace);
        if (executions.size() > before) {
            onAdded.accept(this, execution.id());
        }
    }

    private static Execution replace(Execution before, Execution after) {
        if (!before.state().canBecome(after.state())) {
            throw new IllegalStateException(
                    "execution " + after.id() + " of job " + after.job() + " cannot change from "
                            + before.state().text() + " to " + after.state().text());
        }
        return after;
    }

    public Optional<Execution> find(ExecutionId id) {
        return Optional.ofNullable(executions.get(id));
    }

    /** Whether the attempt before this one was given up because its node or worker was missing. */
    public boolean followsMissingNode(Execution attempt) {
        return executions().stream()
                .anyMatch(each -> each.attempt() == attempt.attempt() - 1
                        && each.node().equals(attempt.node())
                        && each.termination()
                                .isAnyOf(
                                        Termination.Reason.NOT_STARTED,
                                        Termination.Reason.NO_TARGET,
                                        Termination.Reason.OUTCOME_UNKNOWN));
    }

    public Collection<Execution> executions() {
        return executions.values();
    }

    /** What all its executions work for. */
    public RunInput input() {
        return executions.isEmpty()
                ? RunInput.NONE
                : executions.get(executions.firstKey()).input();
    }

    public Instant worksFor() {
        return executions.get(executions.firstKey()).worksFor();
    }

    public RunClass runClass() {
        return input().runClass();
    }

    /** Every execution has a result, though that of a lost one may change. */
    public boolean ended() {
        return all(ExecutionState::ended);
    }

    /** No execution can change any more, or still run. */
    public boolean settled() {
        return all(ExecutionState::settled);
    }

    private boolean all(Predicate<ExecutionState> wanted) {
        for (Execution execution : executions.values()) {
            if (!wanted.test(execution.state())) {
                return false;
            }
        }
        return true;
    }

    public boolean cancelled() {
        return new GroupResult(executions()).cancelled();
    }

    /** From its recording to the end of its last execution; zero while it runs. */
    public Duration took() {
        if (!ended()) {
            return Duration.ZERO;
        }
        Instant start = at();
        Instant end = start;
        for (Execution execution : executions.values()) {
            Instant finished = execution.finishedAt().orElse(start);
            end = finished.isAfter(end) ? finished : end;
        }
        return Duration.between(start, end);
    }

    public Collection<Execution> lastAttempts() {
        return new GroupResult(executions()).lastAttempts();
    }

    public JobStatus status() {
        return new GroupResult(executions()).status();
    }
}
