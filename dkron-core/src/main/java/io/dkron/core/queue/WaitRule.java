package io.dkron.core.queue;

import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Says what holds a run back (protocol P38), for the engine and for readers alike. {@link WaitPolicy} says what the run does
 * about each reason. The sets are in the order of {@link WaitReason}, and belong to the caller. Pure.
 */
public final class WaitRule {
    /**
     * What follows from a run's place in the queue.
     *
     * @param behindOwnJob an earlier run of its job waits too
     * @param shortage the slots that it lacks, beside those that earlier runs need
     */
    public record Turn(boolean behindOwnJob, Optional<WaitReason> shortage) {
        /** For a job's next run, before slots are looked at. */
        public static final Turn FIRST = new Turn(false, Optional.empty());
    }

    private WaitRule() {}

    /** All that a run meets which is submitted now, whether or not that holds its kind back. */
    public static Set<WaitReason> ofNew(WaitView view, Job job, PendingRun run, RunKind kind, Turn turn) {
        return ofRun(view, job, run, turn, WaitPolicy.retriesWithoutNode(kind, job.definition()));
    }

    /** What holds this queued run back. */
    public static Set<WaitReason> ofQueued(WaitView view, Job job, QueuedRun run, Turn turn) {
        boolean awaitsNewNode = run.awaitsNode() && WaitPolicy.retriesWithoutNode(run.kind(), job.definition());
        Set<WaitReason> reasons = ofRun(view, job, run.run(), turn, awaitsNewNode);
        if (run.awaitsEnabling(job.definition())) {
            reasons.add(WaitReason.INACTIVE);
        }
        reasons.removeIf(reason -> !run.isHeldBy(reason));
        return reasons;
    }

    /** What holds back the next instant of a backfill, or the next task. Neither has a run yet, so both wait for a node. */
    public static Set<WaitReason> ofBacklog(JobView view, Job job, RunKind kind, Instant now) {
        JobDefinition definition = job.definition();
        Set<WaitReason> reasons = ofJob(view, job, true);
        boolean active = kind == RunKind.TASK
                ? definition.isActiveAt(now) && definition.taskPolicy().isPresent()
                : !definition.disabled();
        if (!active) {
            reasons.add(WaitReason.INACTIVE);
        }
        reasons.removeIf(reason -> WaitPolicy.onArrival(kind, reason) == WaitPolicy.Action.PROCEED);
        return reasons;
    }

    private static Set<WaitReason> ofRun(WaitView view, Job job, PendingRun run, Turn turn, boolean awaitsNewNode) {
        Set<WaitReason> reasons = ofJob(view.jobs(), job, awaitsNewNode);
        if (!reasons.contains(WaitReason.QUARANTINE)) {
            if ((turn.behindOwnJob() && job.definition().isExclusive()) || overlaps(view, job, run)) {
                reasons.add(WaitReason.OVERLAP);
            }
            if (followsPreviousDay(job.definition(), run)) {
                reasons.add(WaitReason.PREVIOUS_DAY);
            }
            if (awaitsEnabling(job.definition(), run)) {
                reasons.add(WaitReason.INACTIVE);
            }
            turn.shortage().ifPresent(reasons::add);
        }
        return reasons;
    }

    /** A step of a pipeline's task waits as a task does. If it were skipped like the step of a day, that task's work would be lost. */
    public static boolean awaitsEnabling(JobDefinition job, PendingRun run) {
        return job.disabled() && !run.input().runClass().servesSchedule();
    }

    /** Whether the run may start only once the instant before its own is done. A run by hand is a person's way past that. */
    static boolean followsPreviousDay(JobDefinition job, PendingRun run) {
        return job.isSet(JobFields.AFTER_PREVIOUS)
                && (run.trigger() == Trigger.SCHEDULE || run.trigger() == Trigger.BACKFILL)
                && run.input().context().previous().isPresent();
    }

    /** Nothing else is asked about a quarantined job, since that might fail again (protocol P36). */
    private static Set<WaitReason> ofJob(JobView view, Job job, boolean awaitsNewNode) {
        if (view.isQuarantined(job)) {
            return EnumSet.of(WaitReason.QUARANTINE);
        }
        Set<WaitReason> reasons = EnumSet.noneOf(WaitReason.class);
        if (view.isSuspended(job)) {
            reasons.add(WaitReason.SUSPENSION);
        }
        view.absence(job).ifPresent(reasons::add);
        if (awaitsNewNode && view.expectsNoNode(job)) {
            reasons.add(WaitReason.NODE_AWAY);
        }
        if (view.workersAreBusy(job)) {
            reasons.add(WaitReason.WORKERS_BUSY);
        }
        return reasons;
    }

    /** Whether the run would overlap one that has begun, and its job or its root forbids that. */
    public static boolean overlaps(WaitView view, Job job, PendingRun run) {
        return isBusy(view, job) || awaitsChainRun(view, job, run);
    }

    /** Whether the run would overlap one of another chain run that it must wait for. */
    public static boolean awaitsChainRun(WaitView view, Job job, PendingRun run) {
        return isRootBusy(view, run) || isPeriodBusy(view, job, run);
    }

    /** Whether the job allows one run at a time, and has one. */
    public static boolean isBusy(WaitView view, Job job) {
        return job.definition().isExclusive() && (hasOpenRun(view, job) || view.hasOrphans(job.name()));
    }

    /** Whether the run would begin or resume a chain run of a root that has another one, and its scope or a repair forbids that. */
    private static boolean isRootBusy(WaitView view, PendingRun run) {
        return view.awaitedRoot(run)
                .filter(root -> root.definition().excludesChainRuns()
                        ? hasOpenRun(view, root) || view.hasChainRun(root)
                        : !run.input().runClass().isFresh() && view.isTurnTaken(root))
                .isPresent();
    }

    /** A join that is repeated waits for its period's earlier run, which could otherwise write its outdated result last. */
    private static boolean isPeriodBusy(WaitView view, Job job, PendingRun run) {
        return !run.input().runClass().isFresh()
                && job.definition().isSet(JobFields.JOIN_PERIOD)
                && hasOpenRun(view, job)
                && view.period(job, run.worksFor())
                        .filter(period -> view.openRuns(job.name()).anyMatch(period::contains))
                        .isPresent();
    }

    private static boolean hasOpenRun(WaitView view, Job job) {
        return view.openRuns(job.name()).findAny().isPresent();
    }
}
