package io.dkron.core.queue;

/** Why a run cannot start now. */
public enum WaitReason {
    QUARANTINE("quarantine", DropReason.QUARANTINED),
    /** The job is disabled. Tasks also wait while it is outside its {@code starts_at} and {@code expires_at}. */
    INACTIVE("disabled", DropReason.INACTIVE),
    SUSPENSION("suspension", DropReason.SUSPENDED),
    OVERLAP("overlap", DropReason.OVERLAP),
    /** The job has {@code after_previous}, and the day before the run's is not known to be done. */
    PREVIOUS_DAY("previous-day", DropReason.QUEUE_FULL),
    POOL("pool", DropReason.QUEUE_FULL),
    NODE_FULL("nodes", DropReason.QUEUE_FULL),
    /** No node is available, but one is expected back. */
    NODE_AWAY("nodes", DropReason.NO_TARGET),
    CORDON("nodes", DropReason.CORDONED),
    NO_WORKER("workers", DropReason.NO_TARGET),
    /** No worker has the method yet, but the workers are still registering with a new leader. */
    WORKERS_UNKNOWN("workers", DropReason.NO_TARGET),
    /** As many runs of the job are on offer to workers as its record can list. */
    WORKERS_BUSY("workers", DropReason.QUEUE_FULL);

    private final String text;
    private final DropReason dropReason;

    WaitReason(String text, DropReason dropReason) {
        this.text = text;
        this.dropReason = dropReason;
    }

    /** Its form in the API's {@code waits_for}. */
    public String text() {
        return text;
    }

    /** Whether it is a state of the job itself. Nothing else is then worth saying about a run that it holds. */
    public boolean stopsJob() {
        return this == QUARANTINE || this == INACTIVE || this == SUSPENSION;
    }

    /** What a run ends with that does not wait for this. */
    public DropReason dropReason() {
        return dropReason;
    }
}
