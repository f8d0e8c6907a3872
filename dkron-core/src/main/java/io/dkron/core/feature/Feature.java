package io.dkron.core.feature;

import java.util.Locale;

/**
 * A capability that may only be used once every server has it, because an older server would ignore or misread it.
 * Servers announce these names by gossip and store them, so a constant is never renamed or removed.
 *
 * <p>To add one, append a constant and name it in the job field, stored kind or command that needs it. The refusal
 * during an upgrade and the record of its first use follow (protocol P26). That first use prevents a downgrade, so no default
 * value may need a feature. What a leader does by itself needs one only if work would be lost otherwise, and waits until
 * all servers have it and none has {@code hold-features}; see {@code FeatureSwitch}.
 */
public enum Feature {
    SECRET_CALLERS("the callers of a secret"),
    HOLIDAYS_AND_WINDOWS("public holidays and repeating windows in calendars"),
    GRACE_PERIODS("@after with a time and a grace period"),
    NODE_LIMITS("limits to nodes"),
    WEEKDAY_BEFORE_LAST_DAY("schedules with a day such as L-3W"),
    JOB_DESCRIPTIONS("the description and links of a job"),
    QUEUES("queues, pools and priorities"),
    PLACEMENT("the choice of nodes by load, retries by cause, and jitter"),
    WAVES("runs in waves"),
    CORDONS("cordoned nodes"),
    SUSPENSIONS("suspensions"),
    PARAMETERS("the parameters and the instant of a run"),
    PIPELINES("several parents and chain runs"),
    BACKFILLS("backfills"),
    WEBHOOKS("jobs that a webhook starts"),
    WORKERS("applications and their workers"),
    RETENTION("a job's own limits for the runs that are kept"),
    RUN_LIFECYCLE(
            "runs that wait for absent nodes and workers, and cancellations that settle lost runs or drop queued ones"),
    PIPELINE_PERIODS(
            "joins by period, overlap_scope, inherited parameters, and repeating a step or the failures of a backfill"),
    HOOK_OPTIONS("dedupe, accept_skipped and conditions on headers in a webhook"),
    TASKS("tasks"),
    WORKER_REFILLS("reports of workers that claim their next runs"),
    SUSPENDED_RESTORE("restoring a backup with all jobs and notifications suspended"),
    FILE_MODES("file_mode in the processor files"),
    LOST_RUNS("on_lost, repeating lost runs on request, and keeping the payloads of cancelled tasks"),
    TASK_CONTROLS("running a task now, deleting ended tasks, and successors that move to another partition"),
    REPAIRS("repairs, continuing a backfill, and resumes that take over later runs"),
    COMPACT_RECORDS("packed lists of recent runs, and small payloads inside their tasks"),
    RUN_TRANSFERS("Kubernetes Jobs that another agent takes over"),
    OUTCOMES("repairs that keep the dates of an earlier time zone"),
    CONDITIONS("when, optional parents, allow_failure and chain_timeout");

    private final String description;

    Feature(String description) {
        this.description = description;
    }

    /** Completes the sentence "This server does not support ...". */
    public String description() {
        return description;
    }

    /**
     * Whether versions exist that have this feature but do not record its use. Such a server may lead while the feature
     * is in use, so the leader record must stay readable for it.
     */
    public boolean predatesRecord() {
        return compareTo(WEEKDAY_BEFORE_LAST_DAY) <= 0;
    }

    /** Its name in gossip, in the store and in the API. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
