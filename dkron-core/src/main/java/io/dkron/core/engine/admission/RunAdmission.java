package io.dkron.core.engine.admission;

import io.dkron.core.engine.Timetable.Span;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.run.GroupStarter;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Concurrency;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.MissedFirings.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The gate that every run passes: firings, dependents, manual runs and runs at creation. It decides whether a run starts,
 * waits or is skipped (protocol P18). Retries and substitutes belong to a run that has passed it.
 */
public final class RunAdmission {
    private static final AdmissionDecision START = new AdmissionDecision.Start();

    private final Jobs jobs;
    private final Writes writes;
    private final Placement placement;
    private final NodeWaitRule nodeWait;
    private final PendingRuns pending;
    private final GroupStarter groups;
    private final List<QueueListener> listeners = new ArrayList<>();

    public RunAdmission(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            Placement placement,
            PendingRuns pending,
            GroupStarter groups) {
        this.jobs = jobs;
        this.writes = writes;
        this.placement = placement;
        this.nodeWait = new NodeWaitRule(context, placement);
        this.pending = pending;
        this.groups = groups;
    }

    /** Judges the run, and changes nothing. */
    public AdmissionDecision decide(JobEntry entry, PendingRun run, Instant now) {
        if (run.isRequested()) { // manual runs ignore "forbid"
            return placement.canPlace(entry.definition()) ? START : AdmissionDecision.Skip.NO_TARGET;
        }
        if (run.trigger() == Trigger.DEPENDENT && !isActive(entry.definition(), now)) {
            return AdmissionDecision.Skip.INACTIVE; // a schedule has no firings in that time
        }
        if (run.input().backfill().isEmpty() && jobs.isSuspended(entry)) {
            return AdmissionDecision.Skip.SUSPENDED;
        }
        if (wouldOverlap(entry)) {
            return AdmissionDecision.Skip.OVERLAP;
        }
        return isNextFiring(entry, run)
                ? nodeWait.judge(entry, run.dueAt(), now).orElse(START)
                : START;
    }

    /** Judges the run, and records the verdict in the present step. A run that starts at once is never stored as pending. */
    public AdmissionResult submit(JobEntry entry, PendingRun run, Instant now) {
        AdmissionDecision verdict = decide(entry, run, now);
        if (verdict instanceof AdmissionDecision.Wait wait) {
            pending.add(run);
            jobs.schedule(entry.name(), Optional.of(wait.until()));
            return new AdmissionResult.Queued(run.id());
        }
        if (verdict instanceof AdmissionDecision.Skip skip) {
            skip(entry, run, skip);
            return new AdmissionResult.Skipped(skip);
        }
        // after a timeout, as a failure for want of nodes
        return new AdmissionResult.Started(groups.start(entry, run, now));
    }

    /** Adds a listener. Call it before the takeover's first decision. */
    public void listen(QueueListener listener) {
        listeners.add(listener);
    }

    private void skip(JobEntry entry, PendingRun run, AdmissionDecision.Skip reason) {
        if (reason == AdmissionDecision.Skip.OVERLAP) {
            entry.missed(new Span(1, run.dueAt(), run.dueAt()), Reason.FORBID);
            writes.put(entry.job());
        } else if (reason == AdmissionDecision.Skip.SUSPENDED) {
            entry.missed(new Span(1, run.dueAt(), run.dueAt()), Reason.SUSPENDED);
            writes.put(entry.job());
            new RunWatch(jobs, writes).excuseChain(entry);
        } else if (reason == AdmissionDecision.Skip.INACTIVE) {
            writes.info(
                    "dependent not started: it is disabled, or outside starts_at and expires_at job=" + entry.name());
        } else if (run.trigger() == Trigger.CREATE) { // the answer to a save has no place for this
            writes.warn("run at creation not started: no member matches its tags job=" + entry.name());
        }
    }

    /**
     * Takes over the runs of an earlier leader that still have to wait, and deletes the other records. Those firings get
     * their verdict by the job's {@code next}, or have it already.
     *
     * @param stored by the names of their records
     */
    public void resume(Map<String, PendingRun> stored, Instant now) {
        stored.forEach((name, run) -> {
            boolean waits = !run.dueAt().isAfter(now)
                    && jobs.find(run.job())
                            .filter(entry -> entry.state().uid().equals(run.jobUid()))
                            .filter(entry -> decide(entry, run, now) instanceof AdmissionDecision.Wait)
                            .isPresent();
            if (waits) {
                pending.adopt(name, run);
            } else {
                pending.discard(name);
                writes.endStep();
            }
        });
    }

    /** Has all pending runs judged again. */
    public void membersChanged() {
        pending.all().forEach(run -> jobs.schedule(run.job(), Optional.of(run.dueAt())));
    }

    /**
     * Only a firing that is still the job's {@code next} may wait. The job's record then owes it a verdict, so even a
     * leader of a version without pending runs gives it one.
     */
    private static boolean isNextFiring(JobEntry entry, PendingRun run) {
        return run.trigger() == Trigger.SCHEDULE && entry.state().next().equals(run.scheduledAt());
    }

    /** Whether the job forbids concurrent runs, and something of it runs, waits, or is lost and may still run. */
    private static boolean wouldOverlap(JobEntry entry) {
        return !entry.groups().isEmpty()
                && (entry.definition().concurrency() == Concurrency.FORBID
                        || entry.timetable().followsRuns());
    }

    private static boolean isActive(JobDefinition job, Instant now) {
        return !job.disabled()
                && job.startsAt().filter(now::isBefore).isEmpty()
                && job.expiresAt().filter(now::isAfter).isEmpty();
    }
}
