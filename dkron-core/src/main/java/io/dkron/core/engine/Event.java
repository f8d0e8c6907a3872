package io.dkron.core.engine;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRunRecords;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Member;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.job.Alert;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.problem.Problem;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Page;
import io.dkron.core.task.ShownFailures;
import io.dkron.core.task.TaskRequest;
import io.dkron.core.worker.WorkerRequest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * An input of the engine. Each event contains the engine time ({@link TimeKeeper}) at which it is handled, which goes
 * back only when the clock is corrected.
 */
public sealed interface Event {
    /** Engine time when the event is handled. */
    Instant now();

    // ------------------------------------------------------------------ leading

    /**
     * This node leads: the term is raised in the store, and this is what was read after that. Sent at start, at a
     * takeover, and after every {@link Effect.Reload}.
     */
    record Elected(Instant now, Takeover takeover) implements Event {
        public Elected {
            Objects.requireNonNull(takeover, "takeover");
        }
    }

    /** This node no longer leads; open requests are answered {@link Outcome.Unavailable}. */
    record Deposed(Instant now, String reason) implements Event {}

    /**
     * The store went back in time ({@link Takeover.Result.RolledBack}): this node no longer leads, and no
     * other may, until an operator accepts it by {@link AcceptRollback}. Send it in place of {@link Elected}.
     */
    record RolledBack(Instant now, Takeover.Result.RolledBack what) implements Event {
        public RolledBack {
            Objects.requireNonNull(what, "what");
        }
    }

    /**
     * An agent refused a call of this leader, as it has seen a higher term. Either another node leads, or the store has
     * lost that term; a commit shows which. May be sent at each such refusal (protocol P14).
     *
     * @param seen the highest fence that the agent has seen
     */
    record AgentAhead(Instant now, String node, Fence seen) implements Event {
        public AgentAhead {
            Objects.requireNonNull(seen, "seen");
        }
    }

    /**
     * The members that gossip shows, all of them, each time that something changed, and once before the first election.
     *
     * @param members {@code left} are only those that left for good; {@code none} are those that were members before
     *     this node started and were not heard of since
     */
    record Members(Instant now, List<Member> members) implements Event {
        public Members {
            members = List.copyOf(members);
        }
    }

    /**
     * An operator removed this member, or it is gone for good: its runs have ended, and will never be reported. Ignored
     * while gossip shows it as alive. Send it after the {@link Members} without this member.
     */
    record MemberRemoved(Instant now, String node) implements Event {
        public MemberRemoved {
            Objects.requireNonNull(node, "node");
        }
    }

    /** Time has passed. Send it at each {@link Effect.WakeAt}; additional ones do no harm. */
    record Tick(Instant now) implements Event {}

    /**
     * The store needs a sign of life: if no batch is on its way, the leader record alone is written. For stores whose
     * servers elect a new leader when that record stays unchanged for too long (protocol P3).
     */
    record Beat(Instant now) implements Event {}

    /** The day before that of this queued run is done. The engine reads no verdicts, so the leader's server looks (protocol P59). */
    record PreviousDayDone(Instant now, String queueId) implements Event {}

    /**
     * All pipelines whose queued runs wait for a day that only a person can get done (protocol P59).
     *
     * @param causes for each head, the text of its alert
     */
    record PreviousDaysStuck(Instant now, Map<JobName, String> causes) implements Event {
        public PreviousDaysStuck {
            causes = Map.copyOf(causes);
        }

        @Override
        public String toString() {
            return "PreviousDaysStuck" + causes.keySet();
        }
    }

    /** The records of changes with these keys are not kept any longer. */
    record Forget(Instant now, List<String> keys) implements Event {
        public Forget {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The importer or the cleanup of outcomes has these changes, which are stored in order.
     *
     * @param term of the leadership that it works for
     * @param puts by the names of their records
     * @param imported the import is complete
     */
    record MaintainOutcomes(
            Instant now, long term, Map<String, OutcomeEntry> puts, List<String> deletes, boolean imported)
            implements Event {
        @Override
        public String toString() {
            return "MaintainOutcomes[" + puts.size() + " puts, " + deletes.size() + " deletes]";
        }
    }

    // ------------------------------------------------------------------ results of effects

    /** The batch of {@link Effect.Commit} is stored. */
    record Committed(Instant now, long sequence, long version) implements Event {}

    /**
     * The batch of {@link Effect.Commit} was refused, failed, or its outcome is unknown. The engine drops what it had
     * assumed and asks for a {@link Effect.Reload}.
     *
     * @param reason what happened, for the user
     * @param refused the key that had another version; empty for other failures. If it is the key of a job, another
     *     process changed that job: waiting requests are then decided again after the reload, and do not fail (protocol
     *     P21)
     */
    record CommitLost(Instant now, long sequence, String reason, Optional<String> refused) implements Event {
        public CommitLost {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(refused, "refused");
        }

        /** A failure for another reason than a precondition. */
        public CommitLost(Instant now, long sequence, String reason) {
            this(now, sequence, reason, Optional.empty());
        }
    }

    /**
     * The results of an {@link Effect.Dispatch}, one for each order.
     *
     * @param term of the effect's fence
     */
    record Dispatched(Instant now, long term, String node, List<Handover> handovers) implements Event {
        public Dispatched {
            handovers = List.copyOf(handovers);
        }
    }

    /**
     * The result of sending an order.
     *
     * @param key of the order
     * @param detail the reason, for the user; empty if the order was accepted
     */
    record Handover(RunKey key, Result result, String detail) {
        /** How the detail begins if the agent has run that very order, and a leader has stored its result. All releases say so. */
        public static final String RAN_ALREADY = "it ran already";

        /** The possible results (protocol P11). */
        public enum Result {
            /** The order is in the agent's journal, perhaps since an earlier attempt. */
            ACCEPTED,
            /** The agent refused the order, and will not run it. */
            REFUSED,
            /**
             * The agent does not know the order, but has another journal than the order requires, or was restarted
             * since.
             */
            OTHER_JOURNAL,
            /** The order was never sent, so it certainly did not arrive. */
            NOT_SENT,
            /** There was no answer, so the order may have arrived. */
            UNKNOWN
        }
    }

    /**
     * The agent's answer to {@link Effect.AskAgent}, given under the present term (protocol P1).
     *
     * @param term of the effect's fence
     * @param question number of the effect; the answer does not cover orders that became uncertain later
     * @param journals ids of its journal, the current one first; the agent knows all runs that it accepted under any of
     *     them
     * @param runs all runs that are not acknowledged yet, and those that it remembers as done
     */
    record AgentListed(Instant now, long term, String node, long question, List<String> journals, List<KnownRun> runs)
            implements Event {
        public AgentListed {
            journals = List.copyOf(journals);
            runs = List.copyOf(runs);
        }
    }

    /**
     * A run in an agent's journal.
     *
     * @param ended it has a result, which the agent reports or has reported
     */
    record KnownRun(RunKey key, boolean ended) {}

    /** {@link Effect.AskAgent} or {@link Effect.Cancel} did not reach the agent. */
    record AgentUnreachable(Instant now, String node, String reason) implements Event {}

    /** The response to {@link Effect.LocateRuns}. */
    record RunsLocated(Instant now, long term, String node, LocatedRuns runs) implements Event {}

    /** Results from an agent, which repeats them until {@link Effect.Acknowledge}. */
    record Reported(Instant now, String node, List<RunReport> reports) implements Event {
        public Reported {
            reports = List.copyOf(reports);
        }
    }

    /** The agent started a run: the real start, for display; not stored. */
    record Started(Instant now, String node, RunKey key, ExecutionId id, JobName job, Instant at) implements Event {}

    /**
     * {@link Effect.Process} is done.
     *
     * @param output what to store instead of the output; empty to store the output itself
     * @param errors error messages of one line each
     */
    record Processed(Instant now, RunKey key, Optional<OutputTail> output, List<String> errors) implements Event {
        public Processed {
            Objects.requireNonNull(output, "output");
            errors = List.copyOf(errors);
        }
    }

    /**
     * {@link Effect.ListExecutions}: all stored executions of exactly this job, ascending.
     *
     * @param ticket of the effect
     */
    record ExecutionsListed(Instant now, long ticket, JobName job, List<ExecutionSummary> executions) implements Event {
        public ExecutionsListed {
            executions = List.copyOf(executions);
        }
    }

    /** {@link Effect.ListExecutions} failed. */
    record ListFailed(Instant now, long ticket, JobName job, String reason) implements Event {}

    /**
     * An attempt of {@link Effect.Notify} has ended.
     *
     * @param key of the effect
     * @param error why it was not delivered, for the user, without secrets; empty if it was delivered
     * @param remark a remark for the user although it was delivered; usually empty
     * @param failure counts only with an error
     * @param backlog the keys of the further notices that the message listed
     */
    record Notified(
            Instant now,
            String key,
            Optional<String> error,
            String remark,
            DeliveryFailure failure,
            Set<String> backlog)
            implements Event {
        public Notified {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(error, "error");
            Objects.requireNonNull(remark, "remark");
            backlog = Set.copyOf(backlog);
        }

        public Notified(Instant now, String key, Optional<String> error) {
            this(now, key, error, "", DeliveryFailure.REFUSED, Set.of());
        }
    }

    /**
     * The answer to {@link Effect.ReadExecution}.
     *
     * @param ticket of the effect
     * @param execution the stored execution; empty if there is none, or its record is damaged
     * @param failure why the store could not be read; empty if it was read
     */
    record ExecutionRead(Instant now, long ticket, Optional<Execution> execution, Optional<String> failure)
            implements Event {
        public ExecutionRead {
            Objects.requireNonNull(execution, "execution");
            Objects.requireNonNull(failure, "failure");
        }
    }

    /**
     * The answer to {@link Effect.ReadRecords}.
     *
     * @param found the entries of those keys that exist
     * @param pages by prefix
     * @param failure why the store could not be read; empty if it was read
     */
    record RecordsRead(Instant now, long ticket, List<Entry> found, Map<String, Page> pages, Optional<String> failure)
            implements Event {
        @Override
        public String toString() {
            return "RecordsRead[" + ticket + "]";
        }
    }

    // ------------------------------------------------------------------ requests

    /** An event that is answered by exactly one {@link Effect.Answer}. Each is declared in {@link CommandTypes}. */
    sealed interface Command extends Event {
        Request request();
    }

    /**
     * Create or replace a job. Answered by {@link Outcome.Saved}, {@link Outcome.Checked} (dry run), {@link
     * Outcome.Invalid}, {@link Outcome.ParentNotFound}, {@link Outcome.RevisionMismatch}, {@link Outcome.Paused}.
     *
     * @param definition already checked by itself; the engine checks only what depends on other jobs
     * @param unlessStored problems that count only if no job of this name exists, for names of Dkron 1.x
     * @param run start a run after saving ({@code runoncreate})
     * @param dryRun check and answer, store nothing
     */
    record Save(
            Instant now,
            Request request,
            JobDefinition definition,
            List<Problem> unlessStored,
            Condition condition,
            boolean run,
            boolean dryRun)
            implements Command {
        public Save {
            unlessStored = List.copyOf(unlessStored);
        }

        @Override
        public String toString() {
            return "Save[" + definition.name() + ", request " + request.id() + "]";
        }
    }

    /**
     * Delete a job with its executions. Answered by {@link Outcome.Deleted}, {@link Outcome.HasDependents}, {@link
     * Outcome.JobNotFound}, {@link Outcome.RevisionMismatch}.
     *
     * @param cascade its dependents too, of any depth
     */
    record Delete(Instant now, Request request, JobName job, Condition condition, boolean cascade) implements Command {}

    /**
     * The dry run of a {@link Delete} without cascade. Answered by its refusal, or by {@link Outcome.Done}.
     */
    record CheckDeletion(Instant now, Request request, JobName job) implements Command {}

    /**
     * Change {@code disabled}. Answered by {@link Outcome.Saved}, {@link Outcome.JobNotFound}, {@link
     * Outcome.RevisionMismatch}.
     *
     * @param disabled the value to have; empty flips it
     */
    record Toggle(Instant now, Request request, JobName job, Condition condition, Optional<Boolean> disabled)
            implements Command {}

    /**
     * Run a job now. Answered when the group is stored by {@link Outcome.RunStarted}, else by {@link
     * Outcome.JobNotFound}, {@link Outcome.JobDisabled}, {@link Outcome.NoTarget}, {@link Outcome.RunOverlaps}.
     * A run that has to wait is answered by {@link Outcome.RunQueued} or {@link Outcome.QueueFull}.
     *
     * @param evenDisabled dialect v1 runs a disabled job
     * @param input as the caller gave it; {@link Outcome.Invalid} if its values do not fit the job's parameters
     * @param inTurn it waits for the job's other runs even if {@code overlap} would refuse it, or the job has only {@code forbid}
     * @param force it ignores the job's other runs. A leader of 1.0.0 does that anyway
     */
    record Run(
            Instant now,
            Request request,
            JobName job,
            boolean evenDisabled,
            RunInput input,
            boolean inTurn,
            boolean force,
            Condition condition)
            implements Command {
        public Run(Instant now, Request request, JobName job, boolean evenDisabled, RunInput input, boolean inTurn) {
            this(now, request, job, evenDisabled, input, inTurn, false, Condition.NONE);
        }

        public Run(Instant now, Request request, JobName job, boolean evenDisabled, RunInput input) {
            this(now, request, job, evenDisabled, input, false);
        }

        public Run(Instant now, Request request, JobName job, boolean evenDisabled) {
            this(now, request, job, evenDisabled, RunInput.NONE);
        }
    }

    /** Drop a queued run of this job. Answered by {@link Outcome.Done} or {@link Outcome.NotQueued}. */
    record CancelQueued(Instant now, Request request, JobName job, String id) implements Command {}

    /**
     * Start a queued run of this job, whatever it waits for. Answered by {@link Outcome.RunStarted}, {@link
     * Outcome.NotQueued} or {@link Outcome.NoTarget}.
     */
    record StartQueued(Instant now, Request request, JobName job, String id) implements Command {}

    /**
     * Delete the ended executions of a job and reset its counters. Answered by {@link Outcome.ExecutionsDeleted},
     * {@link Outcome.JobNotFound}.
     */
    record DeleteExecutions(Instant now, Request request, JobName job) implements Command {}

    /**
     * Store jobs with their counters, parents before children. Answered by {@link Outcome.Restored}, {@link
     * Outcome.Invalid} (nothing stored), {@link Outcome.Paused}.
     *
     * @param jobs of their states, only counters, last results and status are used
     */
    record Restore(Instant now, Request request, List<Job> jobs, boolean dryRun) implements Command {
        public Restore {
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * Change who has access. Answered by {@link Outcome.AccessChanged}, {@link Outcome.AccessRefused}.
     *
     * @param changes all of them or none
     */
    record ChangeAccess(Instant now, Request request, List<AccountChange> changes) implements Command {
        public ChangeAccess {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Record a change that was made outside the store, such as that a member was removed. Answered by {@link Outcome.Done}.
     *
     * @param action what was done
     */
    record Note(Instant now, Request request, Subject what, String action) implements Command {
        public Note {
            Objects.requireNonNull(what, "what");
            Objects.requireNonNull(action, "action");
        }
    }

    /**
     * Put or delete a record of a managed kind, such as a calendar. Answered by {@link Outcome.Done}, {@link
     * Outcome.RecordChanged}, {@link Outcome.RecordInUse} or {@link Outcome.CapacityExceeded}; for a secret by {@link
     * Outcome.AccessChanged} or {@link Outcome.AccessRefused}.
     */
    record ChangeRecord(Instant now, Request request, RecordChange<?> change) implements Command {}

    /** The dry run of a {@link ChangeRecord}, with the same outcomes. */
    record CheckRecord(Instant now, Request request, RecordChange<?> change) implements Command {}

    /** Acknowledge an open alert. Answered by {@link Outcome.Done} or {@link Outcome.AlertNotFound}. */
    record AcknowledgeAlert(Instant now, Request request, JobName job, Alert.Kind kind, Alert.Acknowledgement seen)
            implements Command {}

    /** Suspend jobs. Answered by {@link Outcome.Done} or {@link Outcome.CapacityExceeded}. */
    record Suspend(Instant now, Request request, Suspension suspension) implements Command {}

    /** End a suspension, if there is one with this id. Answered by {@link Outcome.Done}. */
    record Resume(Instant now, Request request, String id) implements Command {}

    /**
     * Continue a chain run at what failed. Answered by {@link Outcome.Done}, {@link Outcome.NotResumable}.
     *
     * @param records as the server that received the request has read them
     */
    record ResumeChainRun(Instant now, Request request, ChainRunRecords records, Optional<JobName> from)
            implements Command {
        public ResumeChainRun(Instant now, Request request, ChainRunRecords records) {
            this(now, request, records, Optional.empty());
        }
    }

    /**
     * Keep reruns from starting joins until a repair's resumes and backfills are all stored, for {@link io.dkron.core.chain.JoinHold#LENGTH} at most.
     * Answered by {@link Outcome.Done}.
     *
     * @param jobs that the repair starts; none to release the hold
     */
    record HoldJoins(Instant now, Request request, UUID hold, List<JobName> jobs) implements Command {
        public HoldJoins {
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * Let a failed step count as done, and continue below it. Answered by {@link Outcome.Done}, {@link Outcome.NotResumable}.
     *
     * @param records as the server that received the request has read them
     */
    record MarkChainStep(Instant now, Request request, ChainRunRecords records, JobName job, String reason)
            implements Command {}

    /** Cancel what runs or waits in a chain run, if anything does. Answered by {@link Outcome.Done}. */
    record CancelChainRun(Instant now, Request request, String id) implements Command {}

    /** Refuse or accept new jobs. Answered by {@link Outcome.PauseSet}. */
    record Pause(Instant now, Request request, boolean paused) implements Command {}

    /**
     * Continue with a store that went back in time; earlier firings count as missed. Answered by
     * {@link Outcome.RollbackAccepted} once this node leads again, or by {@link Outcome.NotRolledBack} if the store did
     * not go back in time.
     */
    record AcceptRollback(Instant now, Request request) implements Command {}

    /**
     * Cancel executions. Answered by {@link Outcome.Cancelling}, {@link Outcome.NotRunning}, {@link
     * Outcome.JobNotFound}, {@link Outcome.ExecutionNotFound}.
     *
     * @param id the execution; empty for all unfinished executions of the job
     * @param settle lost executions end at once, with an unknown outcome. Without it, {@link Outcome.RunLost} is possible
     * @param queued the job's queued runs are dropped too; ignored with an id
     */
    record CancelExecutions(
            Instant now, Request request, JobName job, Optional<ExecutionId> id, boolean settle, boolean queued)
            implements Command {
        public CancelExecutions(Instant now, Request request, JobName job, Optional<ExecutionId> id) {
            this(now, request, job, id, false, false);
        }
    }

    /**
     * End the lost executions of a job, and of deleted jobs of its name. Answered by {@link Outcome.Cancelling}, which lists none
     * if none is lost; or by {@link Outcome.JobNotFound}, {@link Outcome.Quarantined}, {@link Outcome.NotRepeatable}.
     *
     * @param id empty for all of them
     * @param retry each runs again, or none is settled
     */
    record SettleRuns(Instant now, Request request, JobName job, Optional<ExecutionId> id, boolean retry)
            implements Command {}

    /**
     * A request of a worker, or a question about workers. Answered by {@link Outcome.Reply}, a poll up to 20 s later; or by
     * {@link Outcome.NotRegistered}, {@link Outcome.Invalid}, {@link Outcome.CapacityExceeded}.
     */
    record Work(Instant now, Request request, WorkerRequest work) implements Command {}

    /**
     * A verified delivery to a job's webhook. Answered by {@link Outcome.Delivered}, or by {@link Outcome.JobNotFound} if
     * the job no longer has such a hook.
     *
     * @param secret name of the secret against which it was verified
     * @param delivery with the result {@code STARTED} it asks for a run; with any other it is only listed
     * @param params JSON values from its body
     */
    record DeliverHook(
            Instant now,
            Request request,
            JobName job,
            String jobUid,
            String secret,
            HookDelivery delivery,
            Map<String, Object> params)
            implements Command {
        @Override
        public String toString() {
            return "DeliverHook[" + job + ", request " + request.id() + "]";
        }
    }

    /**
     * Start a backfill. Answered by {@link Outcome.BackfillStored}, a dry run by {@link Outcome.BackfillPlanned}; else by {@link
     * Outcome.Invalid}, {@link Outcome.JobNotFound}, {@link Outcome.JobDisabled}, {@link Outcome.NoTarget}, {@link
     * Outcome.CapacityExceeded}.
     *
     * @param draft computed by the leader's server outside the engine's thread; never sent between servers
     * @param continues the id of the stopped backfill whose rest this is; empty text for none
     * @param repairs the instants of the range that a repair has selected; empty if it is no repair
     */
    record StartBackfill(
            Instant now,
            Request request,
            JobName job,
            BackfillRequest wanted,
            boolean dryRun,
            Optional<BackfillDraft> draft,
            String continues,
            Set<Instant> repairs)
            implements Command {
        public StartBackfill(Instant now, Request request, JobName job, BackfillRequest wanted, boolean dryRun) {
            this(now, request, job, wanted, dryRun, Optional.empty(), "", Set.of());
        }

        public StartBackfill withDraft(Instant later, BackfillDraft computed) {
            return new StartBackfill(later, request, job, wanted, dryRun, Optional.of(computed), continues, repairs);
        }

        public Backfill.Origin origin() {
            if (!repairs.isEmpty()) {
                return Backfill.Origin.REPAIR;
            }
            return continues.isEmpty() ? Backfill.Origin.REQUEST : Backfill.Origin.CONTINUATION;
        }
    }

    /** Stop a backfill. Answered by {@link Outcome.BackfillStored}, or by {@link Outcome.ExecutionNotFound} if there is none. */
    record StopBackfill(Instant now, Request request, JobName job, String id) implements Command {}

    /**
     * Change tasks of a job. Answered by {@link Outcome.Reply}, {@link Outcome.TasksRefused}, {@link Outcome.TaskKeyReused},
     * {@link Outcome.Invalid} or {@link Outcome.JobNotFound}.
     */
    record ChangeTasks(Instant now, Request request, JobName job, TaskRequest wanted) implements Command {
        @Override
        public String toString() {
            return "ChangeTasks[" + job + ", request " + request.id() + "]";
        }
    }

    /**
     * Retries or discards the failed tasks that the caller was shown, and no later ones. It is no {@link ChangeTasks}, so that a
     * leader of 1.0.0 refuses it instead of changing them all.
     */
    record ChangeFailedTasks(Instant now, Request request, JobName job, boolean retry, ShownFailures shown)
            implements Command {
        @Override
        public String toString() {
            return "ChangeFailedTasks[" + job + ", request " + request.id() + "]";
        }
    }
}
