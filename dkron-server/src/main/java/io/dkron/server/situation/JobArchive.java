package io.dkron.server.situation;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.execution.Execution;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRepository;
import io.dkron.core.history.Revision;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.maintenance.Suspension;
import io.dkron.server.service.HistoryService;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What the store still has of the past. Methods throw {@link io.dkron.core.store.StoreException}. */
record JobArchive(Function<JobName, List<Execution>> executions, ChainRunCache chains, HistoryService history) {
    private static final int MAX_CHANGES = 1_000;

    /** The job's revision in force at that time; empty if the kept revisions begin later. */
    Optional<Revision> revision(JobName job, Instant at) {
        List<Revision> all = history.revisions(job);
        return all.stream()
                .filter(each ->
                        each.made().filter(change -> change.at().isAfter(at)).isEmpty())
                .findFirst();
    }

    boolean calendarChangedSince(String name, Instant at) {
        Change.Subject calendar = new Change.Subject(StoredKinds.CALENDARS.name(), name);
        return history.changes(
                                new ChangeRepository.Filter(
                                        Optional.of(calendar),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.of(at),
                                        Optional.empty()),
                                0,
                                1)
                        .total()
                > 0;
    }

    /** A suspension that covered the job then. Once it is lifted, only its alert or the audit log knows it. */
    Optional<Suspension> suspension(Job job, Instant at) {
        return Suspension.afterFailures(
                        job,
                        alert -> !alert.opened().isAfter(at)
                                && alert.closed().filter(at::isAfter).isEmpty())
                .or(() -> audited(job, at));
    }

    private Optional<Suspension> audited(Job job, Instant at) {
        ChangeRepository.Filter before = new ChangeRepository.Filter(
                Optional.empty(),
                Optional.of(StoredKinds.SUSPENSIONS.name()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(at));
        List<Change> changes = history.changes(before, 0, MAX_CHANGES).changes();
        Set<Change.Subject> lifted = changes.stream()
                .filter(change -> change.action().equals(Change.DELETED))
                .map(Change::what)
                .collect(Collectors.toSet());
        return changes.stream()
                .filter(change -> !lifted.contains(change.what()))
                .flatMap(
                        change -> Suspension.ofSummary(
                                change.what().name(), change.detail(), change.at(), author(change.origin()))
                                .stream())
                .filter(each -> each.covers(job.definition())
                        && each.window().until().filter(at::isAfter).isEmpty())
                .findFirst();
    }

    private static String author(Origin origin) {
        return origin.caller().equals(Origin.ANONYMOUS) ? origin.address() : origin.caller();
    }
}
