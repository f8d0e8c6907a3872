package io.dkron.core.queue;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.RetryCauses;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Says what a run does when it cannot start (protocol P38). The table in {@code docs/6-reference/queues.md} is generated from it.
 * Pure.
 */
public final class WaitPolicy {
    public enum Action {
        /** The reason does not hold it back. */
        PROCEED,
        /** It waits or is skipped, as the job's {@code overlap} says. */
        BY_OVERLAP,
        /** It waits in the queue, up to the job's {@code queue_timeout}. */
        QUEUE,
        /** It waits for as long as {@link WaitPolicy#grace} says. */
        GRACE,
        /** It waits without a limit. */
        WAIT,
        /** It does not happen: it is {@linkplain RunKind#isRefusable refused}, or recorded as missed. */
        DROP
    }

    private WaitPolicy() {}

    /** For a run that is submitted now. */
    public static Action onArrival(RunKind kind, WaitReason reason) {
        if (reason == WaitReason.PREVIOUS_DAY && kind != RunKind.SCHEDULED && kind != RunKind.BACKFILL) {
            return Action.PROCEED;
        }
        if (kind == RunKind.TASK && reason == WaitReason.OVERLAP) {
            return Action.PROCEED; // its job has parallel instead
        }
        if (kind == RunKind.BACKFILL || kind == RunKind.TASK) {
            return Action.WAIT;
        }
        return switch (reason) {
            case QUARANTINE, INACTIVE -> kind == RunKind.EXECUTION ? Action.PROCEED : Action.DROP;
            case SUSPENSION -> isAutomatic(kind) || kind == RunKind.RERUN ? Action.DROP : Action.PROCEED;
            case OVERLAP -> onOverlap(kind);
            case PREVIOUS_DAY -> Action.QUEUE;
            case POOL -> kind == RunKind.EXECUTION ? Action.PROCEED : Action.QUEUE;
            case NODE_FULL, WORKERS_BUSY -> kind == RunKind.EXECUTION ? Action.WAIT : Action.QUEUE;
            case NODE_AWAY, CORDON, NO_WORKER -> kind == RunKind.MANUAL ? Action.DROP : Action.GRACE;
            // An election must neither refuse a caller nor make a firing late. Their executions wait instead.
            case WORKERS_UNKNOWN -> kind == RunKind.MANUAL || kind == RunKind.SCHEDULED ? Action.PROCEED : Action.GRACE;
        };
    }

    /** Whether such a run does not happen if it is submitted now. */
    public static boolean drops(RunKind kind, WaitReason reason) {
        return onArrival(kind, reason) == Action.DROP;
    }

    private static Action onOverlap(RunKind kind) {
        return switch (kind) {
            case SCHEDULED, FOLLOWER, WEBHOOK, MANUAL, IMPLIED -> Action.BY_OVERLAP;
            case MANUAL_IN_TURN, RESUME, RERUN, BACKFILL -> Action.QUEUE;
            case TASK, EXECUTION -> Action.PROCEED;
        };
    }

    /** Whether a run that finds no node waits once more for each of its job's retries, even if no node is expected. */
    public static boolean retriesWithoutNode(RunKind kind, JobDefinition job) {
        return (kind == RunKind.FOLLOWER || kind == RunKind.RERUN || kind == RunKind.WEBHOOK)
                && RetryCauses.coverMissingNode(job);
    }

    private static boolean isAutomatic(RunKind kind) {
        return kind == RunKind.SCHEDULED || kind == RunKind.FOLLOWER || kind == RunKind.WEBHOOK;
    }

    /** For a run that is queued already when the reason arises. A delivery outlasts a suspension: few senders repeat one. */
    public static Action inQueue(RunKind kind, WaitReason reason) {
        if (kind == RunKind.BACKFILL
                || reason == WaitReason.PREVIOUS_DAY
                || (reason == WaitReason.SUSPENSION && kind != RunKind.WEBHOOK)) {
            return onArrival(kind, reason);
        }
        return reason == WaitReason.OVERLAP && onOverlap(kind) == Action.PROCEED ? Action.PROCEED : Action.QUEUE;
    }

    /**
     * How long {@link Action#GRACE} lasts.
     *
     * @param onTime how late any run may start
     * @param lostAfter how long a node may be away before what runs there is lost
     */
    public static Duration grace(
            RunKind kind, WaitReason reason, Duration misfireGrace, Duration onTime, Duration lostAfter) {
        boolean boundToNode =
                kind == RunKind.EXECUTION && (reason == WaitReason.NODE_AWAY || reason == WaitReason.CORDON);
        return Collections.max(List.of(misfireGrace, boundToNode ? lostAfter : onTime));
    }
}
