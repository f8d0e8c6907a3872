package io.dkron.core.engine.dispatch;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.ExecutionId;
import java.time.Instant;
import java.util.Optional;

/** Moves a run to another member if its node certainly did not take the order (protocol P11). */
public final class SubstitutionHandler {
    private final Placement placement;
    private final NodeSlots slots;
    private final Writes writes;
    private final RunNumbers numbers;
    private final ExecutionFinisher finisher;

    public SubstitutionHandler(
            Placement placement, NodeSlots slots, Writes writes, RunNumbers numbers, ExecutionFinisher finisher) {
        this.placement = placement;
        this.slots = slots;
        this.writes = writes;
        this.numbers = numbers;
        this.finisher = finisher;
    }

    /**
     * Records an execution on another member, and the end of the one that it replaces.
     *
     * @param reason why the first node did not take the order
     * @param awaited whether that node has been away for the grace
     * @return the new execution, to be started unless it waits for slots; empty if there is no other member
     */
    public Optional<Execution> replace(JobEntry entry, Execution refused, String reason, boolean awaited, Instant now) {
        Optional<Member> other = placement.chooseSubstitute(entry, refused, awaited);
        if (other.isEmpty()) {
            return Optional.empty();
        }
        Member chosen = other.get();
        Execution running = new Execution(
                        new ExecutionId(numbers.next(entry, now), chosen.name()),
                        entry.name(),
                        new RunKey(refused.key().jobUid(), refused.key().cause(), chosen.name(), refused.attempt()),
                        refused.group(),
                        refused.trigger(),
                        refused.scheduledAt(),
                        Optional.empty(),
                        ExecutionState.RUNNING,
                        now,
                        Optional.empty(),
                        chosen.journalId(),
                        false,
                        OutputTail.EMPTY)
                .with()
                .startedBy(refused.startedBy())
                .input(refused.input())
                .wave(refused.wave())
                .firstNode(Optional.of(refused.origin())
                        .filter(first -> refused.attempt() > 1 && !first.equals(chosen.name())))
                .build();
        Execution instead = slots.admits(chosen, entry.definition()) ? running : running.waiting(now);
        entry.add(instead);
        writes.put(instead);
        if (instead.state() == ExecutionState.WAITING) {
            slots.enqueue(instead);
        }
        Execution replaced = refused.with().replacement(chosen.name()).build();
        finisher.end(
                replaced,
                ExecutionState.FAILED,
                Reason.NOT_STARTED,
                reason + "; node " + chosen.name() + " runs it instead",
                false,
                now);
        return Optional.of(instead);
    }
}
