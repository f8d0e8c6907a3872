package io.dkron.jaxrs.problem;

import java.util.Locale;

/** The types of problem in the API. Their names there are in lower case, with dashes. */
public enum ProblemType {
    MALFORMED("Request cannot be read", 400),
    VALIDATION("Job is not valid", 400, 422),
    PARENT_NOT_FOUND("Parent job not found", 404, 422),
    NAME_MISMATCH("Names in path and body differ", 400),
    JOB_NOT_FOUND("Job not found", 404),
    EXECUTION_NOT_FOUND("Execution not found", 404),
    JOB_DISABLED("Job is disabled", 404),
    NO_TARGET("No member matches", 404),
    NOT_RUNNING("Nothing runs", 409),
    QUEUE_FULL("Queue is full", 429),
    RUN_DROPPED("Run was dropped", 409),
    RUN_LOST("Run is lost", 409),
    NOT_REPEATABLE("Run cannot be repeated", 409),
    INVALID_POOL("Pool is not valid", 400),
    NOT_FOUND("Not found", 404),
    METHOD_NOT_ALLOWED("Method not allowed", 405),
    PRECONDITION_REQUIRED("If-Match is required", 428),
    INVALID_CALENDAR("Calendar is not valid", 400),
    INVALID_DECLARATIONS("Declarations are not valid", 400),
    NOT_REGISTERED("Worker is not registered", 404),
    NOT_RESUMABLE("Chain run cannot be resumed", 409),
    TASK_LIMIT("Too many tasks", 429),
    TASK_CONFLICT("Not possible with these tasks", 409),
    IN_USE("Jobs use it", 409),
    HAS_DEPENDENTS("Job has dependents", 409),
    VERSION_MISMATCH("Job has changed", 412),
    TOO_LARGE("Too large", 413),
    CROSS_SITE("Request from another site", 403),
    NOT_LOGGED_IN("Log in first", 401),
    FORBIDDEN("Not allowed", 403),
    NO_GRANT("Certificate without a grant", 403),
    TOO_MANY_ATTEMPTS("Too many wrong passwords", 429),
    COMPANY_LOGIN_AWAY("Company login does not answer", 503),
    INVALID_ACCOUNT("Account is not valid", 400),
    ACCESS_REFUSED("Access stays as it is", 409),
    HOOK_REFUSED("Webhook refused", 401),
    TOO_MANY_DELIVERIES("Too many deliveries", 429),
    RUN_SKIPPED("Run was skipped", 409),
    QUARANTINED("Job is quarantined", 409),
    INVALID_BACKFILL("Backfill is not valid", 400),
    INVALID_TASK("Task is not valid", 400),
    KEY_REUSE("Idempotency key was used before", 422),
    NEEDS_UPGRADE("Not all servers support this", 409),
    LAST_SERVER("This is the last server", 409),
    MEMBER_ALIVE("Member has not failed", 409),
    RAFT_REFUSED("Raft refuses the change", 409),
    NOT_ROLLED_BACK("Store did not go back", 409),
    INVALID_BACKUP("Backup is not valid", 400),
    NOT_EMPTY("Cluster holds data", 409),
    MISSING_KEY("Key of secrets is missing", 409),
    RESTORE_INTERRUPTED("Restore was interrupted", 503),
    PAUSED("New jobs are paused", 503),
    NO_LEADER("No leader", 503),
    TOO_LATE("Request came too late", 503),
    STORE_UNAVAILABLE("Store is unavailable", 503),
    BUSY("Too much is read at once", 503),
    INTERNAL("Internal error", 500);

    private final String title;
    private final int status;
    private final int statusV1;

    ProblemType(String title, int status) {
        this(title, status, status);
    }

    ProblemType(String title, int status, int statusV1) {
        this.title = title;
        this.status = status;
        this.statusV1 = statusV1;
    }

    public String title() {
        return title;
    }

    /** @param v1 for a client that speaks dialect v1 */
    public int status(boolean v1) {
        return v1 ? statusV1 : status;
    }

    /** The last part of its URN. */
    static ProblemType named(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
