package io.dkron.core.queue;

import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;

/** The kinds of runs that {@link WaitPolicy} tells apart. */
public enum RunKind {
    SCHEDULED,
    FOLLOWER,
    WEBHOOK,
    MANUAL,
    /** A manual run that waits rather than be refused: it has {@code ?queue}, or it has {@code at} and its job has {@code overlap}. */
    MANUAL_IN_TURN,
    /** A run at a job's creation. The response has no place for its refusal. */
    IMPLIED,
    /** The first job of a resumed chain run. */
    RESUME,
    /** A follower in a chain run that was resumed, or whose instant a caller chose. */
    RERUN,
    /** An instant of a backfill, or a follower of one. */
    BACKFILL,
    /** The next attempt of a task. It waits in the store, and not in the queue. */
    TASK,
    /** An execution of a run that has begun: a retry, a later wave, or one that its node or a worker has not taken yet. */
    EXECUTION;

    public static RunKind of(PendingRun run, QueuedRun.Lane lane) {
        if (lane == QueuedRun.Lane.BACKFILL) {
            return run.trigger() == Trigger.TASK ? TASK : BACKFILL;
        }
        if (run.trigger() == Trigger.MANUAL && run.input().chain().isEmpty()) {
            return lane == QueuedRun.Lane.RERUN ? MANUAL_IN_TURN : MANUAL;
        }
        if (lane == QueuedRun.Lane.RERUN) {
            return run.isRequested() ? RESUME : RERUN;
        }
        return switch (run.trigger()) {
            case SCHEDULE -> SCHEDULED;
            case DEPENDENT -> FOLLOWER;
            case HOOK -> WEBHOOK;
            case MANUAL, CREATE -> IMPLIED;
            case BACKFILL -> BACKFILL;
            case TASK -> TASK;
            case RETRY -> EXECUTION;
        };
    }

    /** Whether its caller is told if it cannot be accepted. Nothing is recorded then. */
    public boolean isRefusable() {
        return this == MANUAL || this == MANUAL_IN_TURN;
    }
}
