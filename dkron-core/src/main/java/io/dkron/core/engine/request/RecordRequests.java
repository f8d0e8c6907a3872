package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.history.Change;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.problem.Problem;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts and deletes the records that users manage, of any kind. It checks the condition, the kind's limit and the jobs
 * that refer to the record, and writes the audit record. Repeating a change changes nothing more.
 */
public final class RecordRequests {
    private static final int MAX_NAMED = 20;

    private final ManagedRecords records;
    private final Jobs jobs;
    private final SizeLimits sizes;
    private final ChangeLog changes;
    private final KubernetesSaveRule kubernetes;
    private final Map<StoredKind<?>, RecordHooks<?>> hooks = new HashMap<>();

    /** @param special the hooks of those kinds that need any */
    public RecordRequests(
            ManagedRecords records,
            Jobs jobs,
            SizeLimits sizes,
            ChangeLog changes,
            KubernetesSaveRule kubernetes,
            List<RecordHooks<?>> special) {
        this.records = records;
        this.jobs = jobs;
        this.sizes = sizes;
        this.changes = changes;
        this.kubernetes = kubernetes;
        special.forEach(each -> hooks.put(each.kind(), each));
    }

    public void register(CommandHandlers handlers) {
        handlers.onTimed(Event.ChangeRecord.class, this::change);
        handlers.on(Event.CheckRecord.class, command -> check(command.change()));
    }

    private Outcome change(Event.ChangeRecord command, Instant now) {
        return hooks(command.change().kind()).translate(change(command, command.change(), now));
    }

    private <T> Outcome change(Event.ChangeRecord command, RecordChange<T> change, Instant now) {
        StoredKind<T> kind = change.kind();
        Optional<T> before = Optional.ofNullable(records.all(kind).get(change.name()));
        List<JobEntry> users = users(change);
        Optional<Outcome> early =
                hooks(kind).refuse(change, before, users).or(() -> withoutWriting(change, before, users));
        if (early.isPresent()) {
            return early.get();
        }
        String action = before.isEmpty() ? Change.CREATED : change.value().isEmpty() ? Change.DELETED : Change.CHANGED;
        Runnable write = () -> {
            records.apply(change);
            String detail = change.value().map(hooks(kind)::auditDetail).orElse("");
            changes.note(command, new Change.Subject(kind.name(), change.name()), action, detail);
        };
        hooks(kind).apply(change, write, users, now);
        return new Outcome.Done();
    }

    /** The outcome that the change would have. */
    <T> Outcome check(RecordChange<T> change) {
        RecordHooks<T> own = hooks(change.kind());
        Optional<T> before = Optional.ofNullable(records.all(change.kind()).get(change.name()));
        List<JobEntry> users = users(change);
        return own.translate(own.refuse(change, before, users)
                .or(() -> withoutWriting(change, before, users))
                .orElseGet(Outcome.Done::new));
    }

    private List<JobEntry> users(RecordChange<?> change) {
        return jobs.all().stream()
                .filter(entry -> change.kind().referencedBy(entry.definition()).contains(change.name()))
                .sorted(Comparator.comparing(JobEntry::name))
                .toList();
    }

    /** The outcome of a change that is refused or not needed; empty if it is to be made. */
    private <T> Optional<Outcome> withoutWriting(RecordChange<T> change, Optional<T> before, List<JobEntry> users) {
        String kind = change.kind().name();
        if (before.equals(change.value())) { // before the condition, which a repeated request no longer meets
            return Optional.of(new Outcome.Done());
        }
        if (!change.appliesTo(before)) {
            return Optional.of(new Outcome.RecordChanged(kind, change.name()));
        }
        if (change.value().isEmpty() && !users.isEmpty()) {
            return Optional.of(new Outcome.RecordInUse(kind, change.name(), names(users)));
        }
        return change.bytes()
                .filter(value -> !sizes.holds(value))
                .map(value -> "The " + kind + " " + change.name() + " takes " + value.length
                        + " bytes, which is too large for the store.")
                .or(() -> change.exceededLimit(records.all(change.kind())))
                .map(Outcome.CapacityExceeded::new);
    }

    /** Why the caller cannot save this job with the records, namespaces and templates that it refers to. */
    public List<Problem> problems(JobDefinition job, Caller caller) {
        return Stream.concat(
                        StoredKinds.managed().stream().flatMap(kind -> problems(kind, job, caller).stream()),
                        kubernetes.problems(job, caller).stream())
                .toList();
    }

    private <T> List<Problem> problems(StoredKind<T> kind, JobDefinition job, Caller caller) {
        return hooks(kind).problems(job, caller, records.all(kind));
    }

    @SuppressWarnings("unchecked") // hooks are stored under their own kind
    private <T> RecordHooks<T> hooks(StoredKind<T> kind) {
        RecordHooks<T> defaults = () -> kind;
        return (RecordHooks<T>) hooks.getOrDefault(kind, defaults);
    }

    /** The names of the first of these jobs, for a message. */
    static String names(List<JobEntry> jobs) {
        return jobs.stream()
                .limit(MAX_NAMED)
                .map(entry -> entry.name().value())
                .collect(Collectors.joining(", ", "", jobs.size() > MAX_NAMED ? ", …" : ""));
    }
}
