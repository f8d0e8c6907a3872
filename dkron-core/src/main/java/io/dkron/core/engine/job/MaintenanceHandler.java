package io.dkron.core.engine.job;

import io.dkron.core.access.Origin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.firing.Firing;
import io.dkron.core.engine.notice.Outbox;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.ManagedRecords;
import io.dkron.core.job.Alert;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.maintenance.Cordon;
import io.dkron.core.maintenance.Suspension;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Begins and ends suspensions, and ends cordons whose time is over (protocol P30).
 *
 * <p>The rest of the engine only asks whether a record exists. So a clock that is set back cannot bring back one that
 * has ended, or interrupt one that has begun. A suspension is deleted only after every instant that fell due in it has
 * its verdict: a leader that takes over later still finds it, and replays nothing.
 */
public final class MaintenanceHandler implements LeaderTask {
    private final ManagedRecords records;
    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;
    private final Firing firing;
    private final ChangeLog changes;
    private final Outbox outbox;
    private Optional<Instant> nextEnd = Optional.empty();

    public MaintenanceHandler(
            ManagedRecords records,
            Jobs jobs,
            Writes writes,
            RunAdmission admission,
            Firing firing,
            ChangeLog changes,
            Outbox outbox) {
        this.records = records;
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
        this.firing = firing;
        this.changes = changes;
        this.outbox = outbox;
    }

    /** Ends what was over before this leadership. Call it before anything fires. */
    public void recover(Instant now) {
        findNextEnd();
        advance(now);
    }

    @Override
    public Optional<Instant> nextDue() {
        return nextEnd;
    }

    /** Ends the cordons and suspensions whose time is over. */
    @Override
    public boolean advance(Instant now) {
        if (nextEnd.isEmpty() || now.isBefore(nextEnd.get())) {
            return false;
        }
        for (Suspension each : List.copyOf(records.all(StoredKinds.SUSPENSIONS).values())) {
            if (each.window().isOver(now)) {
                resume(each, each.window().until().orElseThrow(), now);
                changes.suspensionEnded(each, "expired", Origin.LEADER, now);
                writes.info("suspension expired id=" + each.id());
                writes.endStep();
            }
        }
        for (Cordon each : List.copyOf(records.all(StoredKinds.CORDONS).values())) {
            if (each.window().isOver(now)) {
                records.apply(RecordChange.of(StoredKinds.CORDONS, each.node(), Optional.empty()));
                writes.info("cordon expired node=" + each.node());
                cordonsChanged();
                writes.endStep();
            }
        }
        findNextEnd(); // the suspension that was due may have been deleted with its job
        return true;
    }

    /** Call after a cordon was put or deleted. */
    public void cordonsChanged() {
        findNextEnd();
        admission.membersChanged();
    }

    /** Stores the suspension in the present step. What waits of its jobs is missed in the following ones. */
    public void suspend(Suspension suspension, Instant now) {
        records.apply(RecordChange.of(StoredKinds.SUSPENSIONS, suspension.id(), Optional.of(suspension)));
        findNextEnd();
        writes.endStep();
        covered(suspension).forEach(entry -> {
            miss(entry, now);
            admission.review(entry);
        });
    }

    /**
     * Ends a suspension of either kind. The present step is then the one that ends it.
     *
     * @param end the last instant that is missed
     */
    public void resume(Suspension suspension, Instant end, Instant now) {
        List<JobEntry> covered = covered(suspension);
        covered.forEach(entry -> miss(entry, end));
        if (suspension.isAutomatic()) {
            covered.forEach(entry ->
                    new RunWatch(jobs, writes).set(entry, entry.state().watch().good(Alert.Kind.SUSPEND_AFTER, now)));
        } else {
            records.apply(RecordChange.of(StoredKinds.SUSPENSIONS, suspension.id(), Optional.empty()));
            findNextEnd();
            outbox.sendHeld();
        }
        covered.forEach(jobs::lookAgain);
        covered.forEach(admission::review);
    }

    private void miss(JobEntry entry, Instant through) {
        firing.missSuspended(entry, through);
        jobs.excludeFromCatchUp(entry, through);
        new RunWatch(jobs, writes).excuse(entry, through);
        writes.endStep();
    }

    private List<JobEntry> covered(Suspension suspension) {
        return jobs.all().stream()
                .filter(entry -> suspension.covers(entry.definition()))
                .sorted(Comparator.comparing(JobEntry::name))
                .toList();
    }

    private void findNextEnd() {
        nextEnd = Stream.concat(
                        records.all(StoredKinds.SUSPENSIONS).values().stream().map(Suspension::window),
                        records.all(StoredKinds.CORDONS).values().stream().map(Cordon::window))
                .flatMap(window -> window.until().stream())
                .min(Comparator.naturalOrder());
    }
}
