package io.dkron.core.backup;

import java.util.Objects;

/** A backup or restore was refused or did not complete. The message is for users, and says what to do. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why. Servers send each other these names, so none is ever renamed. */
    public enum Reason {
        /** The file is no backup, is damaged or incomplete, or has a newer format. */
        INVALID_FILE,
        /** The cluster holds data, and was not told to replace them. */
        NOT_EMPTY,
        /** A server lacks the key of a secret in the backup, or the cluster key that its accounts need. */
        MISSING_KEY,
        /** A record is too large for the store, or the jobs for the memory. */
        TOO_LARGE,
        /** A server is too old for the restore, or for what the backup uses. */
        NEEDS_UPGRADE,
        /** Another backup or restore is in progress. */
        BUSY,
        /** No leader is elected, or this server is behind it. Nothing was changed. */
        NO_LEADER,
        /** The store or a temporary file cannot be used, or the store is incomplete. Nothing was changed. */
        UNAVAILABLE,
        /** The caller has lost its access since the upload began. Nothing was changed. */
        ACCESS_REVOKED,
        /** The restore began, and may be incomplete. */
        INTERRUPTED
    }

    private final Reason reason;

    public BackupException(Reason reason, String message) {
        super(message);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    public BackupException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    public Reason reason() {
        return reason;
    }
}
