package io.dkron.core.engine.dispatch;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.TargetSelector;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.job.ExecutionId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Finds another member for a run whose node certainly did not take the order (protocol P11). */
public final class SubstitutionHandler {
    private final RandomGenerator random;
    private final Members members;
    private final Writes writes;
    private final RunNumbers numbers;
    private final ExecutionFinisher finisher;

    public SubstitutionHandler(
            RandomGenerator random, Members members, Writes writes, RunNumbers numbers, ExecutionFinisher finisher) {
        this.random = random;
        this.members = members;
        this.writes = writes;
        this.numbers = numbers;
        this.finisher = finisher;
    }

    /**
     * Members that may take the place of the execution's node: those that the job could have chosen too, as it asks for a
     * number of members, and that the group does not use yet.
     */
    List<Member> of(JobEntry entry, Execution execution) {
        if (execution.attempt() > 1
                || !TargetSelector.counted(entry.definition().tags())) {
            return List.of(); // an attempt is repeated where it failed; a job that runs everywhere has no other member
        }
        Set<String> taken = new HashSet<>();
        entry.groups().get(execution.group()).executions().forEach(e -> taken.add(e.node()));
        return members.matching(entry.definition().tags()).stream()
                .filter(m -> !taken.contains(m.name()))
                .toList();
    }

    /**
     * Records an execution on another member, and the end of the one that it replaces.
     *
     * @param reason why the first node did not take the order
     * @return the new execution, to be started; empty if there is no other member
     */
    Optional<Execution> replace(JobEntry entry, Execution refused, String reason, Instant now) {
        List<Member> others = of(entry, refused);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        Member chosen = others.get(random.nextInt(others.size()));
        Execution instead = new Execution(
                        new ExecutionId(numbers.next(entry, now), chosen.name()),
                        entry.name(),
                        new RunKey(refused.key().jobUid(), refused.key().cause(), chosen.name(), 1),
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
                .build();
        entry.add(instead);
        writes.put(instead);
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
