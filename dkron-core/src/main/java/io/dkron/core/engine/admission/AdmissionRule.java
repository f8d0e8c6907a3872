package io.dkron.core.engine.admission;

import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitPolicy;
import io.dkron.core.queue.WaitPolicy.Action;
import io.dkron.core.queue.WaitReason;
import io.dkron.core.queue.WaitRule;
import io.dkron.core.queue.WaitView;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Asks {@link WaitRule} what a new run meets, and {@link WaitPolicy} what it does about each reason. It changes nothing. */
record AdmissionRule(
        Jobs jobs,
        Placement placement,
        WaitView view,
        NodeWaitRule nodeWait,
        RunQueue queue,
        SlotScheduler scheduler,
        ChainLocks locks) {
    private static final AdmissionDecision START = new AdmissionDecision.Start();

    AdmissionDecision decide(JobEntry entry, PendingRun run, Lane lane, RunKind kind, Instant now) {
        Optional<DropReason> excluded = exclusion(entry, run, now);
        if (excluded.isPresent()) {
            return new AdmissionDecision.Drop(excluded.get());
        }
        if (lane == Lane.IN_TURN && OverlapRule.isOvertaken(entry, run, queue.superseded(entry, lane), now)) {
            return new AdmissionDecision.Drop(DropReason.SUPERSEDED);
        }
        Map<WaitReason, Action> waits = new EnumMap<>(WaitReason.class);
        for (WaitReason reason : WaitRule.ofNew(view, entry.job(), run, kind, turn(entry, run, lane, now))) {
            if (lane.ignores(reason)) {
                continue;
            }
            Action action = WaitPolicy.onArrival(kind, reason);
            if (action == Action.DROP || (action == Action.BY_OVERLAP && skipsOverlap(entry))) {
                return new AdmissionDecision.Drop(reason.dropReason());
            }
            if (action != Action.PROCEED) {
                waits.put(reason, action);
            }
        }
        if (kind == RunKind.SCHEDULED) {
            return decideFiring(entry, run, waits, now);
        }
        return waits.isEmpty() ? START : enqueue(entry, run, lane, waits, now);
    }

    /** What no wait can change. */
    private Optional<DropReason> exclusion(JobEntry entry, PendingRun run, Instant now) {
        JobDefinition job = entry.definition();
        if (jobs.quarantine().contains(entry.name())) {
            return Optional.of(DropReason.QUARANTINED);
        }
        if (run.isRequested() && placement.expectsNone(job)) {
            return Optional.of(DropReason.NO_TARGET);
        }
        // A schedule has no firings while its job is inactive.
        boolean followsEvent = run.trigger() == Trigger.DEPENDENT || run.trigger() == Trigger.HOOK;
        return followsEvent && !job.isActiveAt(now) && !WaitRule.awaitsEnabling(job, run)
                ? Optional.of(DropReason.INACTIVE)
                : Optional.empty();
    }

    private WaitRule.Turn turn(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        return new WaitRule.Turn(
                queue.size(entry.name(), Lane.IN_TURN) > 0 || queue.size(entry.name(), lane) > 0,
                scheduler.shortage(entry, queue.rank(entry, run, lane, now)));
    }

    /** Work for the past never makes a fresh run skip. */
    private boolean skipsOverlap(JobEntry entry) {
        return !entry.definition().get(JobFields.OVERLAP).waits()
                && (queue.size(entry.name(), Lane.IN_TURN) > 0
                        || OverlapRule.hasFreshRun(entry)
                        || locks.holders(entry.name())
                                .anyMatch(chain -> chain.run().runClass().isFresh()));
    }

    /**
     * A firing waits for its nodes outside the queue, or hours of runs would start at once when they are back. Only one that is
     * still the job's {@code next} can: the job's record then owes it a verdict, which a leader of any version gives (protocol P18).
     */
    private AdmissionDecision decideFiring(JobEntry entry, PendingRun run, Map<WaitReason, Action> waits, Instant now) {
        boolean cordoned = waits.containsKey(WaitReason.CORDON);
        waits.values().remove(Action.GRACE);
        if (!cordoned && !waits.isEmpty()) {
            return enqueue(entry, run, Lane.IN_TURN, waits, now);
        }
        Optional<AdmissionDecision> wait = entry.state().next().equals(run.scheduledAt())
                ? nodeWait.judge(entry, run.dueAt(), now)
                : Optional.empty();
        return wait.orElse(cordoned ? new AdmissionDecision.Drop(DropReason.CORDONED) : START);
    }

    private AdmissionDecision enqueue(
            JobEntry entry, PendingRun run, Lane lane, Map<WaitReason, Action> waits, Instant now) {
        QueuedRun draft = queue.draft(entry, run, lane, now);
        if (queue.isFullFor(entry, draft, locks.isResumed(run))) {
            // An execution can wait for a worker too, so a deployment does not cost runs at a small queue_limit.
            boolean onlyWorkers =
                    Set.of(WaitReason.NO_WORKER, WaitReason.WORKERS_UNKNOWN).containsAll(waits.keySet());
            return onlyWorkers ? START : new AdmissionDecision.Drop(DropReason.QUEUE_FULL);
        }
        // A run that could not have started on a node either is like one that was queued before the node went away.
        boolean blocked = waits.containsKey(WaitReason.POOL)
                || (waits.containsKey(WaitReason.OVERLAP) && WaitRule.overlaps(view, entry.job(), run));
        return new AdmissionDecision.Enqueue(
                waits.containsValue(Action.GRACE) && (!blocked || waits.containsKey(WaitReason.CORDON)));
    }
}
