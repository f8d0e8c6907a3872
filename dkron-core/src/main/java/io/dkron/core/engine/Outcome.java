package io.dkron.core.engine;

import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.execution.Execution;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.json.ResponseBody;
import io.dkron.core.problem.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The result of a request. All changes that it mentions are already stored. */
public sealed interface Outcome {
    /** Whether the request was carried out. */
    default boolean done() {
        return false;
    }

    /**
     * The job is stored.
     *
     * @param job as stored
     * @param created whether the name was new
     * @param group the run that {@code runoncreate} started
     */
    record Saved(Job job, boolean created, OptionalLong group) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /**
     * The result of a dry run: the job as it would be stored. Nothing was stored. The engine does not search calendars for its
     * {@code next}, since any reader could keep it busy that way; the leader's server adds that.
     */
    record Checked(Job job, boolean creates) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /**
     * The job and its executions were deleted.
     *
     * @param job the deleted job
     * @param dependents its direct dependents, in the order in which they were added
     * @param others all jobs that were deleted with it: its direct and indirect dependents
     */
    record Deleted(Job job, List<JobName> dependents, List<JobName> others) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /**
     * A group is recorded and is being dispatched.
     *
     * @param job the job after the group was started
     */
    record RunStarted(Job job, long group) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The run is stored, and waits in the queue under this id. */
    record RunQueued(JobName job, String id) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The sender has lost the access with which a server admitted it, so nothing was done (protocol P54). */
    record AccessRevoked() implements Outcome, DescribedRefusal {
        public static final String DETAIL = "The login is missing, or was revoked or changed.";

        @Override
        public Description describe() {
            return new Description("not-logged-in", DETAIL);
        }
    }

    /** The run would have to wait, but the queue has no room for it; nothing was recorded. */
    record QueueFull(JobName job, String reason) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("queue-full", "The run would have to wait, but the queue has no room. " + reason);
        }
    }

    /** Nothing was changed, because of a job's tasks. @param reason for a person */
    record TasksRefused(Why why, String reason) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    switch (why) {
                        case LIMIT -> "task-limit";
                        case CONFLICT -> "task-conflict";
                        case NOT_FOUND -> "not-found";
                    },
                    reason);
        }

        /** The names travel between servers. */
        public enum Why {
            LIMIT,
            CONFLICT,
            NOT_FOUND
        }
    }

    /**
     * The request's idempotency key has made another change; nothing was done.
     *
     * @param key of the task; empty for a change of many
     */
    record TaskKeyReused(String key) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "key-reuse",
                    "This Idempotency-Key was used for another change of "
                            + (key.isEmpty() ? "many tasks" : "task " + key) + ".");
        }
    }

    /** The job is quarantined, so nothing was done (protocol P36). */
    record Quarantined(JobName job) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "quarantined",
                    "Job " + job
                            + " is quarantined after an internal error; see the leader's log. Saving the job lifts that.");
        }
    }

    /** No run with this id waits in the queue. */
    record NotQueued(String id) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("not-found", "No run " + id + " waits in the queue.");
        }
    }

    /** The finished executions of the job were deleted, and its counters reset. */
    record ExecutionsDeleted(Job job) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** Who has access is stored, and counts on every server once its copy has it. */
    record AccessChanged() implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** Nothing was changed. @param reason for a person */
    record AccessRefused(String reason) implements Outcome {}

    /**
     * The caller may not do that; nothing was done.
     *
     * @param needed the role that the caller lacks
     * @param job for which; empty where it is about none
     */
    record Forbidden(Role needed, Optional<JobName> job) implements Outcome {}

    /** The change would take the job out of a suspension with this scope, which the caller may not end. */
    record SuspensionHolds(JobName job, String scope) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "forbidden",
                    "This would take job " + job + " out of the suspension of " + scope
                            + ", which you may not end. Ask an operator to resume it, or to make this change.");
        }
    }

    /** The jobs of the backup in their order, each with whether it was stored. */
    record Restored(List<Item> items) implements Outcome {
        /** @param reason why the job was not stored; empty if it was */
        public record Item(JobName job, Optional<String> reason) {}

        @Override
        public boolean done() {
            return true;
        }
    }

    /** The delivery is listed with its job, and says whether it started a run. */
    record Delivered(HookDelivery delivery) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The backfill as it is stored now. */
    record BackfillStored(Backfill backfill) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The instants that a backfill would have. Nothing was stored. */
    record BackfillPlanned(BackfillPlan plan) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The change is recorded. */
    record Done() implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** New jobs are refused or accepted from now on. */
    record PauseSet(boolean paused) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The executions are lost and their workers are gone, so nobody can be told to stop; nothing was done. */
    record RunLost(JobName job) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "run-lost",
                    "The run of job " + job + " is lost, and no worker can be told to stop it."
                            + " If you know that its process has ended, use cancel?settle.");
        }
    }

    /**
     * A lost execution that was to run again cannot; nothing was settled.
     *
     * @param reason completes "it cannot run again, because"
     */
    record NotRepeatable(JobName job, String execution, String reason) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "not-repeatable",
                    "Nothing was settled. Execution " + execution + " of job " + job + " cannot run again, because "
                            + reason + ". Settle that one without retry.");
        }
    }

    /**
     * These executions are being cancelled; those that had not started, or were settled, have ended.
     *
     * @param dequeued how many queued runs were dropped
     */
    record Cancelling(Job job, List<Execution> executions, int dequeued) implements Outcome {
        public Cancelling(Job job, List<Execution> executions) {
            this(job, executions, 0);
        }

        @Override
        public boolean done() {
            return true;
        }
    }

    /** This node leads in this term, which is higher than all terms before the store went back in time. */
    record RollbackAccepted(long term) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The store did not go back in time, as far as this node knows: there is nothing to accept. */
    record NotRolledBack() implements Outcome {}

    /**
     * This is a repeated request, which was already carried out; nothing was done now (protocol P16).
     *
     * @param before the record of the first request
     * @param job the job as it is now, or the deleted job; empty if it is no longer known
     */
    record Repeated(RequestRecord before, Optional<Job> job) implements Outcome {
        @Override
        public boolean done() {
            return true;
        }
    }

    /** The id was used for another kind of request or another job. */
    record KeyReused(RequestRecord before) implements Outcome {}

    /** Nothing was stored: these fields are wrong. */
    record Invalid(List<Problem> problems) implements Outcome {
        @Override
        public String toString() {
            return "Invalid" + problems.stream().map(Problem::field).toList(); // messages quote the input
        }
    }

    record JobNotFound(JobName job) implements Outcome {}

    record ExecutionNotFound(JobName job) implements Outcome {}

    record ParentNotFound(JobName parent) implements Outcome {}

    /** The job has dependents and the request did not say to delete them. */
    record HasDependents(JobName job, List<JobName> dependents) implements Outcome {}

    /**
     * The {@link Condition} does not hold.
     *
     * @param job the current job; empty if there is none
     */
    record RevisionMismatch(Optional<Job> job) implements Outcome {}

    /** The condition of a change does not hold for the record of this stored kind. */
    record RecordChanged(String kind, String name) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "version-mismatch", "The " + kind + " " + name + " is not as you last saw it; read it again.");
        }
    }

    /**
     * The record of this stored kind was not deleted, since jobs refer to it.
     *
     * @param jobs the names of the first of them, as a text for the user
     */
    record RecordInUse(String kind, String name, String jobs) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("in-use", "The " + kind + " " + name + " is used by " + jobs + ".");
        }
    }

    /** The job has no open alert of this kind. */
    record AlertNotFound(JobName job, String kind) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("not-found", "The job " + job + " has no open alert " + kind + ".");
        }
    }

    /** @param reason in whole sentences */
    record NotResumable(String reason) implements Outcome, DescribedRefusal {
        /** The leader cannot tell whether the records still hold, as after a failover. The sender may read them again. */
        public static final NotResumable UNCONFIRMED =
                new NotResumable("A later run may have done some of its work meanwhile. Try again.");

        @Override
        public Description describe() {
            return new Description("not-resumable", reason);
        }
    }

    record JobDisabled(JobName job) implements Outcome {}

    /** No live member matches the job's tags; nothing was recorded. */
    record NoTarget(JobName job) implements Outcome {}

    /** Every member that matches the job is cordoned; nothing was recorded. */
    record NodesCordoned(JobName job) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("no-target", "All nodes that match job " + job + " are cordoned.");
        }
    }

    /** A manual run met an earlier run of a job with {@code overlap: skip}; nothing was recorded. */
    record RunOverlaps(JobName job) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description(
                    "run-skipped",
                    "Job " + job + " has overlap: skip, and an earlier run has not ended. Wait for it, cancel it,"
                            + " or force a second run with dkron job run --force (in the API: ?force).");
        }
    }

    /** The execution has ended, or the job has no unfinished executions. */
    record NotRunning(JobName job) implements Outcome {}

    /**
     * The servers do not have enough memory; nothing was done.
     *
     * @param reason how much memory there is and what to do, for the user
     */
    record CapacityExceeded(String reason) implements Outcome {}

    /**
     * A server lacks a feature that the request uses; nothing was done (protocol P26).
     *
     * @param reason which feature and which servers, for the user
     */
    record NeedsUpgrade(String reason) implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("needs-upgrade", reason);
        }
    }

    /** New jobs are currently refused. */
    record Paused() implements Outcome {}

    /** This engine does not lead now; nothing was done. */
    record NoLeader(Duration retryAfter) implements Outcome {}

    /** The request is late ({@link Request#until}) and might undo a newer change; nothing was done. */
    record TooLate() implements Outcome {}

    /**
     * The store did not confirm the change, which may be stored or not. The request can be repeated with the same id
     * (protocol P16).
     */
    record Unavailable(String requestId, String reason) implements Outcome {}

    /** The response to an {@link Event.Work} or an {@link Event.ChangeTasks}. */
    record Reply(ResponseBody content) implements Outcome {
        public Reply(Map<String, Object> body) {
            this(new ResponseBody.Converted(body));
        }

        /** Converts the content with each call. Nobody may change the result. */
        public Map<String, Object> body() {
            return content.toJson();
        }

        @Override
        public boolean done() {
            return true;
        }

        @Override
        public String toString() {
            return "Reply[" + content.getClass().getSimpleName() + "]";
        }
    }

    /** This leader does not know the worker, which has to register again. */
    record NotRegistered() implements Outcome, DescribedRefusal {
        @Override
        public Description describe() {
            return new Description("not-registered", "The leader does not know this worker. Register again.");
        }
    }
}
