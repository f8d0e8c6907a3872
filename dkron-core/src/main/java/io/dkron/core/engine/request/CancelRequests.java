package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.run.RetryHandler;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.worker.ApplicationRegistry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.history.Change;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.queue.OrphanedRun;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Cancels executions on request, settles lost ones, and ends a job's queued runs and backfills with them. */
public record CancelRequests(
        Replies replies,
        Jobs jobs,
        Writes writes,
        Runs runs,
        RunAdmission admission,
        BackfillRequests backfills,
        ApplicationRegistry applications,
        ChangeLog changes) {
    private static final int MAX_TOLD = 100; // executions that a repeated cancellation names

    public void register(CommandHandlers handlers) {
        handlers.on(Event.CancelExecutions.class, this::cancel);
        handlers.on(Event.SettleRuns.class, this::settle);
    }

    private Outcome cancel(Event.CancelExecutions event) {
        Optional<JobEntry> found = jobs.find(event.job());
        List<OrphanedRun> orphans = runs.orphans().of(event.job()).stream()
                .filter(run -> event.id().map(run.execution().id()::equals).orElse(found.isEmpty()))
                .filter(run -> event.request().caller().may(Role.READ, run.job()))
                .toList();
        if (!orphans.isEmpty()) {
            return cancelOrphans(event, orphans);
        }
        if (found.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        JobEntry entry = found.get();
        List<Execution> wanted = entry.unsettled().stream()
                .filter(e -> event.id().map(e.id()::equals).orElse(true))
                .toList();
        boolean all = event.queued() && event.id().isEmpty();
        List<PendingRun> queued = all ? admission.queued(event.job()) : List.of();
        List<String> filling = all ? backfills.running(event.job()) : List.of();
        if (jobs.quarantine().isFrozen(event.job())
                && wanted.stream()
                        .anyMatch(e -> e.state() == ExecutionState.WAITING
                                || WorkerClaim.isForWorker(e)
                                || settles(event, e))) {
            return new Outcome.Quarantined(event.job()); // only an agent can be told to stop
        }
        for (String id : filling) { // first, or each cancelled instant would make room for the next
            backfills.stop(event, id);
            writes.endStep();
        }
        return nothingToDo(event, entry, wanted)
                .filter(any -> queued.isEmpty() && filling.isEmpty())
                .orElseGet(() -> cancel(event, entry, wanted, queued));
    }

    private Optional<Outcome> nothingToDo(Event.CancelExecutions event, JobEntry entry, List<Execution> wanted) {
        if (wanted.isEmpty()) {
            boolean unknown = event.id()
                    .filter(id -> entry.kept().known() && !entry.stored().contains(id))
                    .isPresent();
            return Optional.of(
                    unknown ? new Outcome.ExecutionNotFound(event.job()) : new Outcome.NotRunning(event.job()));
        }
        // A node learns of the cancellation when it is back, and a retry that remains is prevented by it.
        boolean futile = !event.settle()
                && wanted.stream()
                        .allMatch(e -> e.state() == ExecutionState.LOST
                                && applications.isAbandoned(e)
                                && !RetryHandler.awaitsRetry(entry, e));
        return futile ? Optional.of(new Outcome.RunLost(event.job())) : Optional.empty();
    }

    /** Each run has a step of its own. After a crash, the repeated request cancels the rest. */
    private Outcome cancel(
            Event.CancelExecutions event, JobEntry entry, List<Execution> wanted, List<PendingRun> queued) {
        ExecutionCanceller canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
        String caller = RunRequests.callerOf(event);
        List<Execution> cancelled = new ArrayList<>();
        List<Runnable> steps = new ArrayList<>();
        queued.forEach(run -> steps.add(() -> admission.cancel(run.id(), event.now())));
        wanted.forEach(each -> steps.add(() -> cancelled.add(
                settles(event, each)
                        ? canceller.settle(entry, each, caller, false, event.now())
                        : canceller.cancel(entry, each, caller, event.now()))));
        perform(event, wanted, queued.size(), steps);
        return done(event, entry.job(), cancelled, queued.size());
    }

    /** The runs of a deleted job are judged by its last name and metadata. */
    private Outcome cancelOrphans(Event.CancelExecutions event, List<OrphanedRun> orphans) {
        if (!orphans.stream().allMatch(run -> event.request().caller().may(Role.RUN, run.job()))) {
            return new Outcome.Forbidden(Role.RUN, Optional.of(event.job()));
        }
        List<Execution> cancelled = new ArrayList<>();
        perform(
                event,
                orphans.stream().map(OrphanedRun::execution).toList(),
                0,
                orphans.stream()
                        .<Runnable>map(run -> () -> cancelled.add(cancelOrphan(event, run)))
                        .toList());
        return done(event, orphans.get(0).asJob(), cancelled, 0);
    }

    private Execution cancelOrphan(Event.CancelExecutions event, OrphanedRun run) {
        String caller = RunRequests.callerOf(event);
        if (!settles(event, run.execution())) {
            return runs.orphans().cancel(run, caller);
        }
        return settleOrphan(run, caller, event.now());
    }

    private Execution settleOrphan(OrphanedRun run, String caller, Instant now) {
        runs.orphans().release(run, "it was settled on request", now);
        return ExecutionCanceller.asSettled(run.execution(), caller, now);
    }

    /** Ends lost executions, or one overdue execution that the caller names. It touches nothing else. */
    private Outcome settle(Event.SettleRuns event) {
        Caller caller = event.request().caller();
        Predicate<Execution> meant = run -> event.id()
                .map(id -> id.equals(run.id()) && (isLost(run) || isOverdue(run)))
                .orElseGet(() -> isLost(run));
        Optional<JobEntry> entry = jobs.find(event.job());
        List<OrphanedRun> visible = runs.orphans().of(event.job()).stream()
                .filter(run -> caller.may(Role.READ, run.job()))
                .toList();
        List<OrphanedRun> orphans =
                visible.stream().filter(run -> meant.test(run.execution())).toList();
        List<Execution> own = entry.stream()
                .flatMap(job -> job.unsettled().stream())
                .filter(meant)
                .toList();
        if (entry.isEmpty() && visible.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        } else if (!orphans.stream().allMatch(run -> caller.may(Role.RUN, run.job()))) {
            return new Outcome.Forbidden(Role.RUN, Optional.of(event.job()));
        } else if (!own.isEmpty() && jobs.quarantine().isFrozen(event.job())) {
            return new Outcome.Quarantined(event.job());
        }
        Optional<Outcome> refusal = event.retry() ? whyNotRepeatable(orphans, own) : Optional.empty();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        ExecutionCanceller canceller = new ExecutionCanceller(writes, runs.results(), runs.cancellations());
        String name = RunRequests.callerOf(event);
        List<Execution> settled = new ArrayList<>();
        List<Runnable> steps = new ArrayList<>();
        orphans.forEach(run -> steps.add(() -> settled.add(settleOrphan(run, name, event.now()))));
        own.forEach(run -> steps.add(
                () -> settled.add(canceller.settle(entry.orElseThrow(), run, name, event.retry(), event.now()))));
        if (!steps.isEmpty()) {
            boolean overdue = Stream.concat(own.stream(), orphans.stream().map(OrphanedRun::execution))
                    .anyMatch(Execution::isOverdue);
            changes.note(
                    event,
                    new Change.Subject(Change.Subject.RUN, event.job().value()),
                    "settled",
                    steps.size()
                            + (overdue ? " overdue" : " lost")
                            + (steps.size() == 1 ? " execution" : " executions")
                            + (event.retry() ? ", with retry" : ""));
        }
        perform(steps);
        return done(
                event, entry.map(JobEntry::job).orElseGet(() -> visible.get(0).asJob()), settled, 0);
    }

    private Optional<Outcome> whyNotRepeatable(List<OrphanedRun> orphans, List<Execution> own) {
        if (!orphans.isEmpty()) {
            return notRepeatable(orphans.get(0).execution(), "its job was deleted");
        }
        for (Execution run : own) {
            if (run.cancelAsked()) {
                return notRepeatable(run, "it was cancelled");
            } else if (!runs.results().hasRoomToRepeat(jobs.find(run.job()).orElseThrow(), run)) {
                return notRepeatable(run, "the store has no room for another unfinished execution of the job");
            }
        }
        return Optional.empty();
    }

    private static Optional<Outcome> notRepeatable(Execution run, String reason) {
        return Optional.of(new Outcome.NotRepeatable(run.job(), run.id().toString(), reason));
    }

    private void perform(Event.CancelExecutions event, List<Execution> wanted, int queued, List<Runnable> steps) {
        changes.note(
                event,
                new Change.Subject(Change.Subject.RUN, event.job().value()),
                "cancelled",
                describe(event, wanted, queued));
        perform(steps);
    }

    private void perform(List<Runnable> steps) {
        for (int i = 0; i < steps.size(); i++) {
            if (i > 0) {
                writes.endStep();
            }
            steps.get(i).run();
        }
    }

    private Outcome done(Event.Command event, Job job, List<Execution> cancelled, int dequeued) {
        List<ExecutionId> ids =
                cancelled.stream().map(Execution::id).limit(MAX_TOLD).toList();
        replies.done(
                event,
                Optional.of(job),
                OptionalLong.empty(),
                new RequestRecord.Told(Optional.empty(), List.of(), ids));
        return new Outcome.Cancelling(job, cancelled, dequeued);
    }

    private boolean settles(Event.CancelExecutions event, Execution execution) {
        return event.settle() && isLost(execution);
    }

    /** Not if its result has come, and only waits for the job's processors. */
    private boolean isLost(Execution execution) {
        return execution.state() == ExecutionState.LOST && !runs.reports().processing(execution.key());
    }

    private boolean isOverdue(Execution execution) {
        return execution.isOverdue() && !runs.reports().processing(execution.key());
    }

    private String describe(Event.CancelExecutions event, List<Execution> wanted, int queued) {
        long settled = wanted.stream().filter(each -> settles(event, each)).count();
        return (wanted.size() == 1 ? "execution " + wanted.get(0).id() : wanted.size() + " executions")
                + (settled == 0 ? "" : ", " + settled + " settled")
                + (queued == 0 ? "" : ", " + queued + " queued");
    }
}
