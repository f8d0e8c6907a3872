package io.dkron.core.engine.request;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RequestRecord.Told;
import io.dkron.core.engine.admission.AdmissionResult;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.run.Retention;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.execution.ExecutionSummary;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.queue.DropReason;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/** Does what requests ask of executions: run a job now, and delete those that have ended. */
public final class RunRequests {

    private final Replies replies;
    private final Jobs jobs;
    private final Writes writes;
    private final SizeLimits sizes;
    private final RunAdmission admission;

    private final Retention retention;
    private final Outbox outbox;
    private final ChangeLog changes;

    public RunRequests(
            Replies replies,
            Jobs jobs,
            Writes writes,
            SizeLimits sizes,
            RunAdmission admission,
            Retention retention,
            Outbox outbox,
            ChangeLog changes) {
        this.replies = replies;
        this.jobs = jobs;
        this.writes = writes;
        this.sizes = sizes;
        this.admission = admission;

        this.retention = retention;
        this.outbox = outbox;
        this.changes = changes;
    }

    public void register(CommandHandlers handlers) {
        handlers.on(Event.Run.class, this::run);
        handlers.onDeferred(Event.DeleteExecutions.class, (command, now) -> deleteExecutions(command));
        handlers.on(Event.AcknowledgeAlert.class, this::acknowledge);
    }

    /** Starts a run now, or queues it. */
    private Outcome run(Event.Run event) {
        Optional<JobEntry> entry = jobs.find(event.job());
        if (entry.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        if (!event.condition().holdsFor(entry.map(JobEntry::state))) {
            return new Outcome.RevisionMismatch(entry.map(JobEntry::job));
        }
        if (entry.get().definition().disabled() && !event.evenDisabled()) {
            return new Outcome.JobDisabled(event.job());
        }
        if (jobs.quarantine().contains(event.job())) {
            return new Outcome.Quarantined(event.job());
        }
        if (event.input().alone() && entry.get().definition().isHead()) {
            return new Outcome.Invalid(
                    List.of(new Problem("alone", "is not possible for a pipeline, which runs only with its steps")));
        }
        Validated<SortedMap<String, String>> params =
                ParameterValues.resolve(entry.get().definition(), event.input().params());
        if (!params.problems().isEmpty()) {
            return new Outcome.Invalid(params.problems());
        }
        PendingRun run = requested(event, entry.get(), Trigger.MANUAL)
                .withInput(event.input()
                        .withParams(params.orThrow())
                        .withRerun(event.input().at().isPresent()));
        return switch (submit(event, entry.get(), run)) {
            case AdmissionResult.Skipped(DropReason reason) ->
                switch (reason) {
                    case CORDONED -> new Outcome.NodesCordoned(event.job());
                    case OVERLAP -> new Outcome.RunOverlaps(event.job());
                    case QUEUE_FULL ->
                        new Outcome.QueueFull(
                                event.job(),
                                admission.whyFull(
                                        entry.get(), run, event.request().caller(), event.now()));
                    default -> new Outcome.NoTarget(event.job());
                };
            case AdmissionResult.Queued(String id) -> {
                changes.queued(event, event.job(), id);
                replies.done(
                        event, Optional.of(entry.get().job()), OptionalLong.empty(), Told.queued(id, Optional.empty()));
                yield new Outcome.RunQueued(event.job(), id);
            }
            case AdmissionResult.Started(long group) -> {
                changes.started(event, event.job(), group);
                replies.done(event, Optional.of(entry.get().job()), OptionalLong.of(group));
                yield new Outcome.RunStarted(entry.get().job(), group);
            }
        };
    }

    private AdmissionResult submit(Event.Run event, JobEntry entry, PendingRun run) {
        if (event.force()) {
            return admission.submitIgnoringOverlap(entry, run, event.now());
        }
        return event.inTurn()
                ? admission.submitInTurn(entry, run, event.now())
                : admission.submit(entry, run, event.now());
    }

    /** The run that this command asks for. */
    static PendingRun requested(Event.Command command, JobEntry entry, Trigger trigger) {
        return PendingRun.requested(entry.job(), trigger, command.request().id(), callerOf(command), command.now());
    }

    /** The name to record with an execution; empty for the node's own requests. */
    static String callerOf(Event.Command asked) {
        return asked.request().origin().map(Origin::caller).orElse("");
    }

    /** Deletes the ended executions of a job; answered once it is known which there are. */
    private void deleteExecutions(Event.DeleteExecutions event) {
        Optional<JobEntry> entry = jobs.find(event.job());
        if (entry.isEmpty()) {
            replies.answer(event, new Outcome.JobNotFound(event.job()));
            return;
        }
        retention.whenKnown(entry.get(), () -> {
            if (jobs.find(event.job()).filter(e -> e == entry.get()).isEmpty()) {
                replies.answer(event, new Outcome.JobNotFound(event.job()));
            } else {
                replies.answer(event, clear(event, entry.get()));
            }
        });
    }

    private Outcome clear(Event.DeleteExecutions event, JobEntry entry) {
        List<ExecutionSummary> ended = List.copyOf(entry.kept().all());
        entry.kept().removeAll(ended);
        int deleted = 0;
        // Before the first deletion, so that none is stored without its record.
        changes.note(event, new Subject(Subject.EXECUTIONS, entry.name().value()), Change.DELETED, "");
        for (ExecutionSummary each : ended) {
            outbox.delete(entry.name(), each.id());
            if (++deleted % sizes.deletes() == 0) {
                writes.endStep(); // after a crash, the repeated request deletes the rest
            }
        }
        entry.set(entry.state()
                .with()
                .successCount(0)
                .errorCount(0)
                .lastSuccess(Optional.empty())
                .lastError(Optional.empty()));
        writes.put(entry.job());
        replies.done(event, Optional.of(entry.job()), OptionalLong.empty());
        return new Outcome.ExecutionsDeleted(entry.job());
    }

    private Outcome acknowledge(Event.AcknowledgeAlert event) {
        Optional<JobEntry> alerted =
                jobs.find(event.job()).filter(entry -> entry.state().watch().isOpen(event.kind()));
        alerted.ifPresent(entry -> new RunWatch(jobs, writes)
                .set(entry, entry.state().watch().changing(event.kind(), alert -> alert.with(event.seen()))));
        alerted.ifPresent(entry -> changes.note(
                event,
                new Subject(Subject.ALERT, entry.name().value()),
                "acknowledged",
                event.kind().text()
                        + event.seen().until().map(time -> " until " + time).orElse("")));
        return alerted.isPresent()
                ? new Outcome.Done()
                : new Outcome.AlertNotFound(event.job(), event.kind().text());
    }
}
