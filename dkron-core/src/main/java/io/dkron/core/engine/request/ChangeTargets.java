package io.dkron.core.engine.request;

import io.dkron.core.access.Account;
import io.dkron.core.engine.AccountChange;
import io.dkron.core.engine.ChangeTarget;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.job.Removal;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines what a request changes, by the jobs as they are before it is carried out (protocol P16). */
public final class ChangeTargets {
    /** A request that changes more is recorded as a change of everything of that kind, to keep its record small. */
    static final int MAX_RECORDED = 20;

    private final Jobs jobs;
    private final Removal removal;

    public ChangeTargets(Jobs jobs, Removal removal) {
        this.jobs = jobs;
        this.removal = removal;
    }

    /** What must not have changed if the request is late; no value if that is unknown for this kind of request. */
    Optional<List<ChangeTarget>> mustBeUnchanged(Event.Command asked) {
        if (asked instanceof Event.Save save) {
            return Optional.of(
                    save.dryRun() || isStored(save)
                            ? List.of()
                            : List.of(ChangeTarget.job(save.definition().name())));
        } else if (asked instanceof Event.Toggle toggle) {
            return Optional.of(List.of(ChangeTarget.job(toggle.job())));
        } else if (asked instanceof Event.Run run) {
            return Optional.of(List.of(ChangeTarget.job(run.job())));
        } else if (asked instanceof Event.Delete delete) {
            return Optional.of(Stream.concat(Stream.of(ChangeTarget.job(delete.job())), named(delete))
                    .toList());
        } else if (asked instanceof Event.DeleteExecutions delete) {
            return Optional.of(List.of(ChangeTarget.job(delete.job()), ChangeTarget.runs(delete.job())));
        } else if (asked instanceof Event.CancelExecutions cancel) {
            return Optional.of(cancel.id().isPresent() ? List.of() : List.of(ChangeTarget.runs(cancel.job())));
        } else if (asked instanceof Event.Pause) {
            return Optional.of(List.of(ChangeTarget.PAUSE));
        } else if (asked instanceof Event.ChangeAccess access) {
            return Optional.of(
                    Stream.concat(named(access), access.changes().stream().flatMap(ChangeTargets::sessionOwner))
                            .toList());
        }
        boolean known = asked instanceof Event.Restore
                || asked instanceof Event.ChangeSecret
                || asked instanceof Event.ChangeCalendar
                || asked instanceof Event.AcknowledgeAlert
                || asked instanceof Event.Note;
        return known ? Optional.of(named(asked).toList()) : Optional.empty();
    }

    /** A client that timed out may have sent the same save twice; neither undoes the other. */
    private boolean isStored(Event.Save save) {
        return !save.run()
                && jobs.find(save.definition().name())
                        .map(JobEntry::definition)
                        .filter(save.definition()::equals)
                        .isPresent();
    }

    /** The value of {@link io.dkron.core.engine.RequestRecord#alsoChanged}. */
    List<ChangeTarget> recorded(Event.Command asked) {
        List<ChangeTarget> all = named(asked).distinct().toList();
        return all.size() > MAX_RECORDED ? List.of(all.get(0).all()) : all;
    }

    /** The targets that the record of a request has to name; all are of one kind. */
    private Stream<ChangeTarget> named(Event.Command asked) {
        if (asked instanceof Event.Delete delete && delete.cascade()) {
            return jobs.find(delete.job()).map(removal::family).orElse(List.of()).stream()
                    .map(JobEntry::name)
                    .filter(name -> !name.equals(delete.job()))
                    .map(ChangeTarget::job);
        } else if (asked instanceof Event.Restore restore) {
            return restore.jobs().stream().map(job -> ChangeTarget.job(job.name()));
        } else if (asked instanceof Event.ChangeAccess access) {
            return access.changes().stream().flatMap(ChangeTargets::accounts);
        } else if (asked instanceof Event.ChangeSecret secret) {
            return Stream.of(new ChangeTarget("secret", secret.name()));
        } else if (asked instanceof Event.ChangeCalendar calendar) {
            return Stream.of(new ChangeTarget("calendar", calendar.name()));
        } else if (asked instanceof Event.AcknowledgeAlert alert) {
            return Stream.of(new ChangeTarget("alert", alert.kind().text() + "/" + alert.job()));
        }
        return Stream.empty();
    }

    private static Stream<ChangeTarget> accounts(AccountChange change) {
        if (change instanceof AccountChange.Put put) {
            return account(put.account().id());
        } else if (change instanceof AccountChange.Remove remove) {
            return account(remove.id());
        }
        return change instanceof AccountChange.RemoveAll ? Stream.of(ChangeTarget.ALL_ACCOUNTS) : Stream.empty();
    }

    /** A late login must not open a session for an account that was removed or got a new password meanwhile. */
    private static Stream<ChangeTarget> sessionOwner(AccountChange change) {
        return change instanceof AccountChange.Put put
                ? put.account().owner().stream().flatMap(ChangeTargets::account)
                : Stream.empty();
    }

    /** Logins and logouts are no changes of who has access. */
    private static Stream<ChangeTarget> account(Account.Owner id) {
        return id.kind() == Account.Kind.SESSION
                ? Stream.empty()
                : Stream.of(new ChangeTarget(
                        ChangeTarget.ALL_ACCOUNTS.kind(), id.kind().text() + "/" + id.name()));
    }
}
