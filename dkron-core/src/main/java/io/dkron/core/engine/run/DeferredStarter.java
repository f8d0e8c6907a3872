package io.dkron.core.engine.run;

import io.dkron.core.cluster.Member;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.Delivery;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.dispatch.SubstitutionHandler;
import io.dkron.core.engine.placement.NodeSlots;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Starts executions that were recorded as waiting: retries, later waves, and those whose node was full or away. Each starts once its
 * time has come, its node is there, and it is next in line for that node's slots (protocol P29).
 */
final class DeferredStarter implements LeaderTask {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final LeaderContext context;
    private final Jobs jobs;
    private final Members members;
    private final Placement placement;
    private final NodeSlots slots;
    private final Timers timers;
    private final Writes writes;
    private final Delivery delivery;
    private final SubstitutionHandler substitutes;
    private final ExecutionFinisher finisher;
    private final Set<String> woken = new LinkedHashSet<>();
    private final Deque<Execution> ready = new ArrayDeque<>();

    DeferredStarter(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Placement placement,
            NodeSlots slots,
            Timers timers,
            Writes writes,
            Delivery delivery,
            SubstitutionHandler substitutes,
            ExecutionFinisher finisher) {
        this.context = context;
        this.jobs = jobs;
        this.members = members;
        this.placement = placement;
        this.slots = slots;
        this.timers = timers;
        this.writes = writes;
        this.delivery = delivery;
        this.substitutes = substitutes;
        this.finisher = finisher;
    }

    /** Looks at the execution when its {@code notBefore} has come. */
    void schedule(Execution waiting) {
        waiting.notBefore().ifPresentOrElse(due -> schedule(waiting, due, due), () -> ready.add(waiting));
    }

    /** The order of this running execution has not arrived, and cannot any more (protocol P11). */
    void defer(Execution unsent) {
        Execution waiting = unsent.waiting(unsent.startedAt());
        delivery.forget(unsent);
        jobs.find(waiting.job()).orElseThrow().update(waiting);
        writes.put(waiting);
        writes.guard(waiting.job());
        schedule(waiting);
    }

    private void schedule(Execution waiting, Instant at, Instant since) {
        timers.at(at, now -> review(waiting, since, now));
    }

    private void review(Execution waiting, Instant since, Instant now) {
        jobs.find(waiting.job())
                .ifPresent(entry -> entry.find(waiting.id())
                        .filter(e -> e.key().equals(waiting.key()) && e.state() == ExecutionState.WAITING)
                        .ifPresent(e -> jobs.quarantine().guard(e.job(), () -> tryStart(entry, e, since, now))));
    }

    /** Nodes may have gone, or have other slots. */
    void membersChanged() {
        slots.awaitedNodes().forEach(this::wake);
    }

    /** The node may have room. Its line is served after the present step, one execution in each step. */
    void wake(String node) {
        if (slots.first(node).isPresent()) {
            woken.add(node);
        }
    }

    @Override
    public boolean advance(Instant now) {
        if (!ready.isEmpty()) {
            review(ready.remove(), now, now);
            return true;
        }
        if (woken.isEmpty()) {
            return false;
        }
        String node = woken.iterator().next();
        woken.remove(node); // an execution that leaves the line wakes it again
        slots.first(node)
                .flatMap(first -> jobs.find(first.job()).orElseThrow().find(first.id()))
                .ifPresent(first -> review(first, now, now));
        return true;
    }

    /** @param since from when it has been waiting for its node to be there */
    private void tryStart(JobEntry entry, Execution waiting, Instant since, Instant now) {
        Optional<Member> node = placement.bound(entry.definition(), waiting.node());
        if (waiting.awaitsEnabling(entry.definition())) {
            slots.dequeue(waiting); // or it would hold up other jobs' executions on its node
            schedule(waiting, now.plus(POLL_INTERVAL), now);
        } else if (node.isEmpty()) {
            slots.dequeue(waiting);
            withoutNode(entry, waiting, since, now);
        } else if (slots.isTurnOf(waiting, node.get(), entry.definition())) {
            Execution running = waiting.running(now)
                    .with()
                    .journal(node.get().journalId())
                    .details(waiting.details().with(RunDetails.KUBERNETES_JOB, "")) // its order is made anew
                    .build();
            entry.update(running);
            writes.put(running);
            writes.guard(entry.name());
            delivery.start(entry, running, now);
            slots.dequeue(waiting);
        } else {
            slots.enqueue(waiting);
        }
    }

    private void withoutNode(JobEntry entry, Execution waiting, Instant since, Instant now) {
        boolean excluded = placement.excludes(entry.definition(), waiting.node());
        String absent = placement.isCordoned(waiting.node()) ? " is cordoned" : " is gone";
        String reason = "node " + waiting.node() + (excluded ? " no longer matches the job" : absent);
        boolean overdue = !now.isBefore(deadline(entry, since));
        boolean awaited = overdue || entry.groups().get(waiting.group()).followsMissingNode(waiting);
        boolean expected =
                !excluded && isExpected(waiting.node(), now) && !placement.wasReplaced(waiting.node(), awaited);
        boolean hopeful = expected || (!excluded && awaitsOtherNode(entry, waiting));
        Optional<Execution> instead = substitutes.replace(entry, waiting, reason, awaited, now);
        if (instead.isPresent()) {
            instead.filter(e -> e.state() == ExecutionState.RUNNING).ifPresent(e -> delivery.start(entry, e, now));
        } else if (!excluded
                && members.find(waiting.node()).filter(Member::leaving).isPresent()) {
            schedule(waiting, now.plus(POLL_INTERVAL), now); // the grace begins once the node is down
        } else if (hopeful && (!overdue || outlastsGrace(entry, waiting))) {
            jobs.lookNow(entry);
            schedule(waiting, now.plus(POLL_INTERVAL), since);
        } else {
            finisher.end(
                    waiting.with().startedAt(now).build(),
                    ExecutionState.FAILED,
                    Reason.NOT_STARTED,
                    reason + (waiting.attempt() > 1 ? ", so the attempt was not repeated" : ", so nothing was started"),
                    hopeful && waiting.trigger() != Trigger.SCHEDULE,
                    now);
        }
    }

    /** Whether it waits for a node that has yet to join. A task does that in its index instead. */
    private boolean awaitsOtherNode(JobEntry entry, Execution waiting) {
        boolean retried = waiting.attempt() > 1
                || (waiting.trigger() != Trigger.SCHEDULE && RetryCauses.coverMissingNode(entry.definition()));
        return !waiting.runClass().retriesAsNewRun()
                && (retried ? placement.isMovable(entry, waiting) : placement.awaitsSuccessor(entry, waiting));
    }

    /** A repeat waits on, unless there is a node that has seen its run key, and can only take a further attempt (protocol P45). */
    private boolean outlastsGrace(JobEntry entry, Execution waiting) {
        return waiting.repeats() > 0
                && !waiting.runClass().retriesAsNewRun()
                && (placement.isMovable(entry, waiting)
                        ? !placement.hasNodeForRepeat(entry, waiting)
                        : entry.definition().lostAfter().isEmpty());
    }

    private boolean isExpected(String node, Instant now) {
        return members.find(node).isPresent() ? placement.isExpectedBack(node) : now.isBefore(context.membersKnownAt());
    }

    /** An execution waits for its node as long as the job's firings do, and at least as long as a lost execution. */
    private Instant deadline(JobEntry entry, Instant since) {
        Instant from = since.isAfter(context.electedAt()) ? since : context.electedAt();
        return from.plus(context.maxWait(RunKind.EXECUTION, WaitReason.NODE_AWAY, entry.definition()));
    }
}
