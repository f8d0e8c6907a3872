package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.job.MaintenanceHandler;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.history.Change;
import io.dkron.core.history.Change.Subject;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.maintenance.Suspension;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Suspends and resumes jobs for callers who may run all of them. */
public final class SuspensionRequests {
    /** Each firing is compared with all of them. */
    private static final SharedLimit MAX_SUSPENSIONS = new SharedLimit("suspensions", 200, SharedLimit.Unit.COUNT);

    private static final int RESERVED = 20; // so that callers with a scope cannot keep an operator from stopping all

    private final Map<String, Suspension> stored;
    private final Jobs jobs;
    private final MaintenanceHandler maintenance;
    private final Replies replies;
    private final ChangeLog changes;

    public SuspensionRequests(
            ManagedRecords records, Jobs jobs, MaintenanceHandler maintenance, Replies replies, ChangeLog changes) {
        this.stored = records.all(StoredKinds.SUSPENSIONS);
        this.jobs = jobs;
        this.maintenance = maintenance;
        this.replies = replies;
        this.changes = changes;
    }

    public void register(CommandHandlers handlers) {
        handlers.onTimed(Event.Suspend.class, this::suspend);
        handlers.onTimed(Event.Resume.class, this::resume);
    }

    private Outcome suspend(Event.Suspend command, Instant now) {
        Caller caller = command.request().caller();
        Suspension suspension = command.suspension().madeBy(caller);
        if (!isAllowed(command, suspension)) {
            return new Outcome.Forbidden(Role.RUN, Optional.empty());
        }
        Optional<String> full = MAX_SUSPENSIONS.refusal(
                LimitUsage.count(stored.values(), each -> each.window().by(), any -> 1),
                suspension.window().by(),
                1,
                caller);
        if (full.isPresent() && !(suspension.byOperator() && hasRoomForOperator())) {
            return new Outcome.CapacityExceeded(full.get() + " Resume some, or use wider scopes.");
        }
        audit(command, suspension, Change.CREATED);
        replies.done(command, Optional.empty(), OptionalLong.empty());
        maintenance.suspend(suspension, now);
        return new Outcome.Done();
    }

    private boolean hasRoomForOperator() {
        return stored.size() < MAX_SUSPENSIONS.limit() + RESERVED
                || stored.values().stream().filter(Suspension::byOperator).count() < RESERVED;
    }

    private Outcome resume(Event.Resume command, Instant now) {
        Optional<Suspension> found = Optional.ofNullable(stored.get(command.id()))
                .or(() -> Suspension.failedJob(command.id())
                        .flatMap(jobs::find)
                        .flatMap(entry -> Suspension.afterFailures(entry.job())));
        if (found.isEmpty()) {
            return new Outcome.Done(); // it has expired, or the request is repeated
        }
        if (!found.get()
                .mayBeResumedBy(
                        command.request().caller(), name -> jobs.find(name).map(JobEntry::definition))) {
            return new Outcome.Forbidden(Role.RUN, Optional.empty());
        }
        maintenance.resume(found.get(), now, now);
        audit(command, found.get(), Change.DELETED);
        return new Outcome.Done();
    }

    private boolean isAllowed(Event.Command command, Suspension suspension) {
        return suspension.liesWithin(
                command.request().caller(), Role.RUN, name -> jobs.find(name).map(JobEntry::definition));
    }

    private void audit(Event.Command command, Suspension suspension, String action) {
        changes.note(
                command, new Subject(StoredKinds.SUSPENSIONS.name(), suspension.id()), action, suspension.summary());
    }
}
