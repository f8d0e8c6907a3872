package io.dkron.core.engine.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.AdmissionDecision;
import io.dkron.core.engine.admission.AdmissionResult;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.history.Change;
import io.dkron.core.hook.HookDelivery;
import io.dkron.core.hook.HookLog;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.Digests;
import io.dkron.core.time.Nanos;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Starts runs for deliveries that a server has verified, and lists each delivery with its job. Only one that starts or
 * queues a run is remembered as done, so a sender may repeat any other (protocol P33).
 */
public final class HookRequests {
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
        jobs.onRemoved(this::forget);
    }

    Outcome deliver(Event.DeliverHook event) {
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
        logs.put(event.job().value(), log);
        writes.put(StoredKinds.HOOK_LOGS, event.job().value(), log);
        return new Outcome.Delivered(delivery);
    }

    private HookDelivery start(Event.DeliverHook event, JobEntry entry) {
        HookDelivery delivery = event.delivery();
        Validated<SortedMap<String, String>> params = ParameterValues.resolve(entry.definition(), event.params());
        if (!params.problems().isEmpty()) {
            return delivery.with(HookDelivery.Result.INVALID, describe(params.problems()));
        }
        // The request's id comes again after 24 hours, when agents may still know the run's key.
        String cause = "hook:" + Nanos.of(event.now()) + ":"
                + Digests.hex(event.request().id().getBytes(UTF_8), 8);
        PendingRun run = new PendingRun(
                entry.name(),
                entry.state().uid(),
                Trigger.HOOK,
                cause,
                event.now(),
                "",
                RunInput.NONE.withParams(params.orThrow()));
        AdmissionResult result = admission.submit(entry, run, event.now());
        if (result instanceof AdmissionResult.Skipped skipped) {
            return delivery.with(HookDelivery.Result.SKIPPED, describe(skipped.reason(), entry, run));
        }
        OptionalLong group = result.startedGroup();
        replies.done(event, Optional.of(entry.job()), group);
        if (group.isEmpty()) {
            changes.note(
                    event, new Change.Subject(Change.Subject.RUN, entry.name().value()), "queued", "");
            return delivery.with(HookDelivery.Result.QUEUED, "");
        }
        changes.started(event, entry.name(), group.getAsLong());
        return delivery.started(group.getAsLong());
    }

    private static String describe(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.field() + " " + problem.message())
                .collect(Collectors.joining("; "));
    }

    private String describe(AdmissionDecision.Skip reason, JobEntry entry, PendingRun run) {
        return switch (reason) {
            case OVERLAP -> "an earlier run has not ended, and the job forbids overlap";
            case INACTIVE -> "the job is disabled, or outside starts_at and expires_at";
            case SUSPENDED -> "the job is suspended";
            case QUARANTINED -> "the job is quarantined";
            case NO_TARGET -> "no member matches the job";
            case CORDONED -> "all nodes of the job are cordoned";
            case QUEUE_FULL -> "the queue is full. " + admission.whyFull(entry, run, Caller.NOBODY, run.dueAt());
        };
    }

    private void forget(JobEntry deleted) {
        if (logs.remove(deleted.name().value()) != null) {
            writes.delete(StoredKinds.HOOK_LOGS, deleted.name().value());
        }
    }
}
