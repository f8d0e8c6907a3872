package io.dkron.core.execution;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import java.util.Locale;

/**
 * What each class of run counts for. Each method is a row of the table in {@code docs/6-reference/runs.md}, which is generated from
 * it. Other code calls these methods and does not compare classes; {@code ArrowsIT} checks that. The class is not stored.
 */
public enum RunClass {
    REGULAR,
    /** A caller chose its instant, by {@code at} or by a resume. Its followers are reruns too. */
    RERUN,
    /** An instant of a backfill, or a follower of one. */
    BACKFILL,
    /** An attempt of a task, or of an item. */
    TASK,
    /** A step of the chain run that a pipeline's task has begun. */
    TASK_STEP;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it changes the job's counters and reports. A task's success must not hide a failed scheduled run. */
    public boolean countsInTotals(JobDefinition job) {
        return switch (this) {
            case REGULAR, RERUN -> true;
            case BACKFILL, TASK_STEP -> false;
            case TASK -> !job.startsByItself();
        };
    }

    /** Whether this group of the job decides its status and alerts. A success for an older instant is no all-clear. */
    public boolean affectsHealth(Job job, long group) {
        return countsInTotals(job.definition()) && (this != RERUN || job.state().isNewestRecent(group));
    }

    /** Whether its success clears a failure of the job's newest instant, and meets its own instant's {@code done_by}. */
    public boolean repairsHealth() {
        return this != TASK && this != TASK_STEP;
    }

    /** Whether the counters of executions in the job's metrics include it. */
    public boolean countsInMetrics() {
        return this != BACKFILL;
    }

    /** Whether it has notifications of its own. Failed tasks are reported in digests instead. */
    public boolean isNotified() {
        return this != TASK && this != TASK_STEP;
    }

    /** Whether {@code notify_on} applies to its success too. A backfill may have thousands. */
    public boolean notifiesOfSuccess() {
        return this == REGULAR || this == RERUN;
    }

    /** Whether {@code chain_timeout} applies. The resume of a repair says itself that it does not. */
    public boolean hasDeadline() {
        return this == REGULAR || this == RERUN || this == TASK_STEP;
    }

    /** Whether {@code longest} applies. It does to a run of a backfill that can keep the job's other runs waiting. */
    public boolean isTimed(JobDefinition job) {
        return this != BACKFILL || job.isExclusive() || job.isSet(JobFields.POOLS);
    }

    /** Whether it can stand for a scheduled run of its instant. */
    public boolean servesSchedule() {
        return this != TASK && this != TASK_STEP;
    }

    /** Whether it works for the present. Only such a run makes another one skip, and is expected after its parent. */
    public boolean isFresh() {
        return this == REGULAR || this == TASK;
    }

    /** Whether {@code overlap: replace} cancels it. */
    public boolean isReplaceable() {
        return this != BACKFILL;
    }

    /** Whether its end sets the next run of a schedule {@code @after}, and its success deletes an ephemeral job. */
    public boolean advancesJob() {
        return this != BACKFILL;
    }

    /** Whether it takes only the slots for which no other run waits. */
    public boolean yieldsSlots() {
        return this == BACKFILL || this == TASK || this == TASK_STEP;
    }

    /**
     * Whether a further attempt is a new run, for which it waits in the store. It then holds no slots and needs no node
     * meanwhile, and disabling its job only delays it.
     */
    public boolean retriesAsNewRun() {
        return this == TASK;
    }

    /** The class whose retention limits it shares. Thousands of other runs must not evict last night's failure. */
    public RunClass retainedWith() {
        return this == RERUN ? REGULAR : this == TASK_STEP ? TASK : this;
    }
}
