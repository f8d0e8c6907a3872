package io.dkron.core.engine.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.AdmissionResult;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookLog;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobName;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.queue.DropReason;
import io.dkron.core.text.Digests;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Starts runs for deliveries that a server has verified, and lists each delivery with its job. Only one that starts or
 * queues a run is remembered as done, so a sender may repeat any other (protocol P33).
 */
public final class HookRequests implements RunListener {
    private final Replies replies;
    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;
    private final ChangeLog changes;
    private final Map<String, HookLog> logs;

    /** @param stored by job name */
    public HookRequests(
            Replies replies,
            Jobs jobs,
            Writes writes,
            RunAdmission admission,
            ChangeLog changes,
            Map<String, HookLog> stored) {
        this.replies = replies;
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
        this.changes = changes;
        logs = new HashMap<>(stored);
    }

    public void register(CommandHandlers handlers) {
        handlers.on(Event.DeliverHook.class, this::deliver);
    }

    private Outcome deliver(Event.DeliverHook event) {
        // The server may have verified the delivery against a copy of the job that is outdated.
        Optional<JobEntry> found = jobs.find(event.job())
                .filter(entry -> entry.state().uid().equals(event.jobUid()))
                .filter(entry -> entry.definition()
                        .get(JobFields.HOOK)
                        .map(JobHook::secret)
                        .equals(Optional.of(event.secret())));
        if (found.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        HookDelivery delivery =
                event.delivery().result() == HookDelivery.Result.STARTED ? start(event, found.get()) : event.delivery();
        HookLog log = Optional.ofNullable(logs.get(event.job().value()))
                .filter(known -> known.jobUid().equals(event.jobUid()))
                .orElseGet(() -> new HookLog(event.jobUid(), List.of()))
                .with(delivery);
        store(event.job(), log);
        return new Outcome.Delivered(delivery);
    }

    private HookDelivery start(Event.DeliverHook event, JobEntry entry) {
        HookDelivery delivery = event.delivery();
        Validated<SortedMap<String, String>> params = ParameterValues.resolve(entry.definition(), event.params());
        if (!params.problems().isEmpty()) {
            return delivery.with(HookDelivery.Result.INVALID, describe(params.problems()));
        }
        // The request's id comes again after 24 hours, when agents may still know the run's key.
        String cause = RunKey.DELIVERY + Nanos.of(event.now()) + ":"
                + Digests.hex(event.request().id().getBytes(UTF_8), 8);
        PendingRun run = new PendingRun(
                entry.name(),
                entry.state().uid(),
                Trigger.HOOK,
                cause,
                event.now(),
                "",
                RunInput.NONE.withParams(params.orThrow()));
        return switch (admission.submit(entry, run, event.now())) {
            case AdmissionResult.Skipped(DropReason reason) ->
                delivery.with(HookDelivery.Result.SKIPPED, describe(reason, entry, run));
            case AdmissionResult.Queued(String id) -> {
                replies.done(
                        event,
                        Optional.of(entry.job()),
                        OptionalLong.empty(),
                        RequestRecord.Told.queued(id, Optional.empty()));
                changes.note(
                        event,
                        new Change.Subject(Change.Subject.RUN, entry.name().value()),
                        "queued",
                        "");
                yield delivery.queued(id);
            }
            case AdmissionResult.Started(long group) -> {
                replies.done(event, Optional.of(entry.job()), OptionalLong.of(group));
                changes.started(event, entry.name(), group);
                yield delivery.started(group);
            }
        };
    }

    private static String describe(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.field() + " " + problem.message())
                .collect(Collectors.joining("; "));
    }

    private String describe(DropReason reason, JobEntry entry, PendingRun run) {
        return reason == DropReason.QUEUE_FULL
                ? reason.description() + ". " + admission.whyFull(entry, run, Caller.NOBODY, run.dueAt())
                : reason.description();
    }

    @Override
    public RunInput starting(JobEntry entry, RemainingWork.Start group) {
        if (group.trigger() == Trigger.HOOK) {
            group.queueId()
                    .ifPresent(id -> dequeued(
                            entry.name(),
                            id,
                            delivery -> group.targets().isEmpty()
                                    ? delivery.with(HookDelivery.Result.SKIPPED, "no node or worker came back in time")
                                    : delivery.started(group.group())));
        }
        return group.input();
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.NotStarted dropped && dropped.queued()) {
            dequeued(
                    dropped.run().job(),
                    dropped.run().id(),
                    delivery -> delivery.with(
                            HookDelivery.Result.SKIPPED, dropped.reason().description()));
        }
    }

    private void dequeued(JobName job, String queueId, UnaryOperator<HookDelivery> change) {
        Optional.ofNullable(logs.get(job.value())).ifPresent(log -> store(job, log.dequeued(queueId, change)));
    }

    private void store(JobName job, HookLog log) {
        if (!log.equals(logs.put(job.value(), log))) {
            writes.put(StoredKinds.HOOK_LOGS, job.value(), log);
        }
    }

    @Override
    public void jobDeleted(JobEntry deleted) {
        if (logs.remove(deleted.name().value()) != null) {
            writes.delete(StoredKinds.HOOK_LOGS, deleted.name().value());
        }
    }
}
