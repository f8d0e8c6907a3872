package io.dkron.core.engine;

import java.util.Optional;

/**
 * A step failed in the work of one owner or one request, and the engine can contain that (protocol P36). Its leadership
 * has ended, and open requests get no answer. Keep the engine, which remembers the failure, and let it take over again.
 */
public final class WorkFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<WorkOwner> owner;

    private WorkFailedException(Optional<WorkOwner> owner, Throwable cause) {
        super(owner.map(WorkOwner::toString).orElse("a request"), cause);
        this.owner = owner;
    }

    /** Keeps the owner of a failure that has one. */
    public static WorkFailedException of(Optional<WorkOwner> owner, Throwable failure) {
        return failure instanceof WorkFailedException nested ? nested : new WorkFailedException(owner, failure);
    }

    /** Empty if the request itself failed. */
    public Optional<WorkOwner> owner() {
        return owner;
    }
}
