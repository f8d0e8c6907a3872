package io.dkron.core.engine.request;

import io.dkron.core.engine.ChangeTarget;
import io.dkron.core.engine.CommandType;
import io.dkron.core.engine.CommandTypes;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Receipt;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecord.Kind;
import io.dkron.core.engine.commit.RequestMemory;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.hook.HookVerifier;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.JobJson;
import io.dkron.core.queue.DropReason;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Takes requests. One that was done before is answered from memory (protocol P16); the others go to their
 * handlers.
 */
public final class Requests {

    private final RequestMemory memory;
    private final KeyQuotaPolicy keys;
    private final Jobs jobs;
    private final Replies replies;
    private final ChangeTargets targets;
    private final Permissions permissions;
    private final CommandHandlers handlers;

    public Requests(
            RequestMemory memory,
            KeyQuotaPolicy keys,
            Jobs jobs,
            Replies replies,
            ChangeTargets targets,
            Permissions permissions,
            CommandHandlers handlers) {
        this.memory = memory;
        this.keys = keys;
        this.jobs = jobs;
        this.replies = replies;
        this.targets = targets;
        this.permissions = permissions;
        this.handlers = handlers;
    }

    /**
     * Handles a request. Its answer is held until what it did is stored.
     *
     * @param now later than the event's own time where the request is decided again
     */
    public void handle(Event.Command asked, Instant now) {
        Optional<RequestRecord> before = memory.find(asked.request().id())
                .filter(known -> !isRedelivery(asked, known) && !isOutsideDedupeWindow(asked, known));
        if (before.isPresent()) {
            replies.answer(asked, repeated(asked, before.get()));
            return;
        }
        Optional<Outcome> refused = permissions.refuse(asked);
        if (refused.isPresent()) {
            replies.answer(asked, refused.get());
        } else if (asked.request().isLate(now) && mayUndoNewerChange(asked)) {
            replies.answer(asked, new Outcome.TooLate());
        } else {
            keys.refusal(asked).ifPresentOrElse(full -> replies.answer(asked, full), () -> handlers.handle(asked, now));
        }
    }

    /** A sender cannot choose a new id for a delivery whose run was dropped, as other clients can (protocol P33). */
    private static boolean isRedelivery(Event.Command asked, RequestRecord known) {
        return asked instanceof Event.DeliverHook
                && known.dropped().filter(DropReason::allowsRedelivery).isPresent();
    }

    /**
     * Counts up to the delivery's arrival, so that a server that forwards it again starts no second run. A record from the
     * future is from before the clock was set back.
     */
    private boolean isOutsideDedupeWindow(Event.Command asked, RequestRecord known) {
        if (!(asked instanceof Event.DeliverHook delivery)) {
            return false;
        }
        Instant recorded = known.expires().minus(RequestMemory.lifetime(known));
        Instant arrived = delivery.delivery().at();
        return jobs.find(delivery.job())
                .flatMap(entry -> entry.definition().get(JobFields.HOOK))
                .filter(hook -> HookVerifier.dedupeApplies(hook, known.id()))
                .flatMap(JobHook::dedupeWindow)
                .filter(window ->
                        !arrived.isBefore(recorded.plus(window)) || asked.now().isBefore(recorded.minus(window)))
                .isPresent();
    }

    private boolean mayUndoNewerChange(Event.Command asked) {
        Optional<Long> position =
                asked.request().receipt().map(Receipt::position).filter(memory::reachesBackTo);
        Optional<List<ChangeTarget>> affected = targets.mustBeUnchanged(asked);
        return position.isEmpty()
                || affected.isEmpty()
                || affected.get().stream()
                        .anyMatch(target -> memory.changedSince(target, position.get(), Replies.changeId(asked)));
    }

    private Outcome repeated(Event.Command asked, RequestRecord before) {
        CommandType<?> type = CommandTypes.of(asked);
        boolean same = type.recordKind().equals(Optional.of(before.kind()))
                && before.job().equals(type.job(asked));
        List<ExecutionId> cancelled = before.told().cancelled(); // older servers did not record them
        if (!same || !cancelled.isEmpty() && !cancelled.containsAll(cancelled(asked))) {
            return new Outcome.KeyReused(before);
        }
        Optional<Job> job = before.kind() == Kind.DELETE // another of that name may be there by now
                ? before.told().deleted().map(text -> JobJson.read(text.getBytes(StandardCharsets.UTF_8)))
                : before.job().flatMap(jobs::find).map(JobEntry::job);
        return new Outcome.Repeated(before, job);
    }

    /** The one execution that is to be cancelled; none where the request is not about one. */
    private static List<ExecutionId> cancelled(Event.Command asked) {
        if (asked instanceof Event.SettleRuns settle) {
            return settle.id().stream().toList();
        }
        return asked instanceof Event.CancelExecutions cancel
                ? cancel.id().stream().toList()
                : List.of();
    }
}
