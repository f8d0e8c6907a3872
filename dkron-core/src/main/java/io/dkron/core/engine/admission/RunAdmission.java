package io.dkron.core.engine.admission;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.queue.ForcedStartRule;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The gate that every run passes: firings, dependents, manual runs and runs at creation. It decides whether a run starts,
 * waits or is skipped (protocol P18, P28). Retries and substitutes belong to a run that has passed it.
 */
public final class RunAdmission {
    private static final AdmissionDecision START = new AdmissionDecision.Start();
    private static final AdmissionDecision ENQUEUE = new AdmissionDecision.Enqueue();

    /** Naming the largest holders sorts them all, and thousands of jobs can meet a full queue at once. */
    private static final Duration FULL_WARNING_INTERVAL = Duration.ofMinutes(1);

    private final Jobs jobs;
    private final Writes writes;
    private final Placement placement;
    private final NodeWaitRule nodeWait;
    private final PendingRuns pending;
    private final QueueDispatcher dispatcher;
    private final RunQueue queue;
    private Instant lastFullWarning = Instant.EPOCH;

    public RunAdmission(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            Placement placement,
            PendingRuns pending,
            QueueDispatcher dispatcher) {
        this.jobs = jobs;
        this.writes = writes;
        this.placement = placement;
        this.nodeWait = new NodeWaitRule(context, placement);
        this.pending = pending;
        this.dispatcher = dispatcher;
        this.queue = dispatcher.queue();
    }

    /** Judges the run, and changes nothing. */
    public AdmissionDecision decide(JobEntry entry, PendingRun run, Instant now) {
        dispatcher.refresh();
        return WorkOwner.of(run).call(() -> decide(entry, run, laneOf(run), now));
    }

    private static Lane laneOf(PendingRun run) {
        if (run.input().backfill().isPresent()) {
            return Lane.BACKFILL;
        }
        return run.isRequested() ? Lane.IGNORES_OVERLAP : Lane.IN_TURN;
    }

    private AdmissionDecision decide(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        Optional<AdmissionDecision.Skip> skip = reasonToSkip(entry, run, lane, now);
        if (skip.isPresent()) {
            return skip.get();
        }
        boolean cordoned = placement.allCordoned(entry.definition());
        if (cordoned && lane != Lane.BACKFILL) { // not queued: hours of runs would start at once when the cordon ends
            return isNextFiring(entry, run)
                    ? nodeWait.judge(entry, run.dueAt(), now).orElse(AdmissionDecision.Skip.CORDONED)
                    : AdmissionDecision.Skip.CORDONED;
        }
        if (cordoned
                || waitsForJob(entry, lane)
                || !dispatcher.scheduler().hasRoom(entry, rank(entry, run, lane, now))) {
            return queue.isFullFor(entry, queue.draft(entry, run, lane, now))
                    ? AdmissionDecision.Skip.QUEUE_FULL
                    : ENQUEUE;
        }
        return isNextFiring(entry, run)
                ? nodeWait.judge(entry, run.dueAt(), now).orElse(START)
                : START;
    }

    private Optional<AdmissionDecision.Skip> reasonToSkip(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        if (jobs.quarantine().contains(entry.name())) {
            return Optional.of(AdmissionDecision.Skip.QUARANTINED);
        }
        if (run.isRequested()) {
            return Optional.of(AdmissionDecision.Skip.NO_TARGET)
                    .filter(any ->
                            !placement.canPlace(entry.definition()) && !placement.allCordoned(entry.definition()));
        }
        boolean followsEvent = run.trigger() == Trigger.DEPENDENT || run.trigger() == Trigger.HOOK;
        if (followsEvent && !isActive(entry.definition(), now)) {
            return Optional.of(AdmissionDecision.Skip.INACTIVE); // a schedule has no firings in that time
        }
        if (lane == Lane.BACKFILL) {
            return Optional.empty();
        }
        if (jobs.isSuspended(entry)) {
            return Optional.of(AdmissionDecision.Skip.SUSPENDED);
        }
        boolean skips = waitsForJob(entry, lane)
                && !entry.definition().get(JobFields.OVERLAP).waits()
                && (queue.size(entry.name(), Lane.IN_TURN) > 0 || OverlapRule.hasFreshRun(entry));
        return Optional.of(AdmissionDecision.Skip.OVERLAP).filter(any -> skips);
    }

    /** Whether the job allows one run at a time, and an earlier one is under way or waits. */
    private boolean waitsForJob(JobEntry entry, Lane lane) {
        if (lane == Lane.IGNORES_OVERLAP) {
            return false;
        }
        boolean behindOthers = queue.size(entry.name(), Lane.IN_TURN) > 0 || queue.size(entry.name(), lane) > 0;
        return OverlapRule.isBusy(entry)
                || (behindOthers && OverlapRule.isExclusive(entry))
                || (lane == Lane.BACKFILL && jobs.isSuspended(entry));
    }

    /** Computed on demand, since it takes a hash, and most runs meet no other in the queue. */
    private Supplier<QueuedRun.Rank> rank(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        return () -> queue.draft(entry, run, lane, now).rank(entry.definition());
    }

    /**
     * Judges the run, and records the verdict in the present step, which it does not end. A run that starts at once is never
     * stored as pending.
     */
    public AdmissionResult submit(JobEntry entry, PendingRun run, Instant now) {
        return WorkOwner.of(run).call(() -> submit(entry, run, laneOf(run), now));
    }

    /** As {@link #submit}, for a manual run that waits for its job's other runs if they may not overlap. */
    public AdmissionResult submitInTurn(JobEntry entry, PendingRun run, Instant now) {
        return WorkOwner.of(run).call(() -> submit(entry, run, Lane.IN_TURN, now));
    }

    private AdmissionResult submit(JobEntry entry, PendingRun asked, Lane lane, Instant now) {
        PendingRun run = jobs.quarantine().contains(entry.name()) ? asked : asked.withDefaults(entry.definition());
        dispatcher.refresh();
        if (queue.of(entry.name()).isPresent() && queue.find(run.id()).isPresent()) {
            return new AdmissionResult.Queued(run.id());
        }
        AdmissionDecision verdict = decide(entry, run, lane, now);
        if (verdict instanceof AdmissionDecision.Wait wait) {
            pending.add(run);
            jobs.schedule(entry.name(), Optional.of(wait.until()));
            return new AdmissionResult.Queued(run.id());
        }
        if (verdict instanceof AdmissionDecision.Enqueue) {
            if (run.trigger() == Trigger.DEPENDENT && lane == Lane.IN_TURN) {
                new RunWatch(jobs, writes).due(entry, now); // waiting counts for start_within
            }
            dispatcher.add(entry, queue.draft(entry, run, lane, now));
            return new AdmissionResult.Queued(run.id());
        }
        if (verdict instanceof AdmissionDecision.Skip skip) {
            skip(entry, run, skip, now);
            return new AdmissionResult.Skipped(skip);
        }
        // after a timeout, as a failure for want of nodes
        return new AdmissionResult.Started(dispatcher.startAtOnce(entry, run, rank(entry, run, lane, now), now));
    }

    /** Which limit a run has met that was just skipped for a full queue, and who uses it up. */
    public String whyFull(JobEntry entry, PendingRun run, Caller reader, Instant now) {
        return queue.whyFull(entry, queue.draft(entry, run, laneOf(run), now), reader);
    }

    /** Whether each backfill should have only one instant under way for now. */
    public boolean isFullOfBackfills() {
        return queue.isFullOfBackfills();
    }

    /** Adds a listener. Call it before the takeover's first decision. */
    public void listen(QueueListener listener) {
        dispatcher.listen(listener);
    }

    /** The queued run with this id. */
    public Optional<PendingRun> find(String id) {
        dispatcher.refresh();
        return queue.find(id).map(QueuedRun::run);
    }

    /** The queued runs of the job. */
    public List<PendingRun> queued(JobName job) {
        dispatcher.refresh();
        return queue.of(job).map(JobQueue::all).orElse(List.of()).stream()
                .map(QueuedRun::run)
                .toList();
    }

    /** Drops the queued run with this id in the present step, if there is one. */
    public void cancel(String id, Instant now) {
        dispatcher.refresh();
        queue.find(id).ifPresent(run -> dispatcher.drop(run, QueueListener.Cause.CANCELLED, now));
    }

    /** Whether the caller may exceed the limits that {@link #force} would exceed now. */
    public boolean mayForce(Caller caller, JobEntry entry, String id, Map<String, Pool> pools) {
        QueuedRun.Rank rank = queue.find(id).orElseThrow().rank(entry.definition());
        SlotScheduler scheduler = dispatcher.scheduler();
        return ForcedStartRule.allows(
                caller,
                entry.definition(),
                scheduler.fullPools(entry, rank).stream()
                        .filter(pools::containsKey)
                        .map(pools::get)
                        .toList(),
                placement.wouldOverfill(entry, scheduler.reservedBefore(() -> rank)));
    }

    /** Starts a queued run of the job in the present step, beyond all limits. It stays queued if no node is available. */
    public AdmissionResult force(JobEntry entry, String id, Instant now) {
        return placement.canPlace(entry.definition())
                ? new AdmissionResult.Started(dispatcher.start(queue.find(id).orElseThrow(), true, now))
                : new AdmissionResult.Queued(id);
    }

    /** Call after a suspension of the job began or ended. */
    public void suspensionChanged(JobEntry entry) {
        dispatcher.jobChanged(entry.name());
    }

    private void skip(JobEntry entry, PendingRun run, AdmissionDecision.Skip reason, Instant now) {
        if (run.trigger() == Trigger.MANUAL) {
            return; // that request is refused, and changes nothing
        }
        if (reason == AdmissionDecision.Skip.OVERLAP) {
            dispatcher.miss(entry, run, Reason.FORBID, now);
        } else if (reason == AdmissionDecision.Skip.SUSPENDED) {
            dispatcher.miss(entry, run, Reason.SUSPENDED, now);
        } else if (reason == AdmissionDecision.Skip.CORDONED) {
            dispatcher.miss(entry, run, Reason.CORDONED, now);
        } else if (reason == AdmissionDecision.Skip.QUARANTINED) {
            dispatcher.miss(entry, run, Reason.QUARANTINED, now);
        } else if (reason == AdmissionDecision.Skip.QUEUE_FULL) {
            Optional<Instant> reported = entry.state().watch().missReported();
            dispatcher.miss(entry, run, Reason.QUEUE_FULL, now);
            if (!entry.state().watch().missReported().equals(reported)
                    && Duration.between(lastFullWarning, now).abs().compareTo(FULL_WARNING_INTERVAL) >= 0) {
                lastFullWarning = now;
                writes.warn("queue full job=" + entry.name() + " reason=\"" + whyFull(entry, run, Caller.SYSTEM, now)
                        + '"');
            }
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
        dispatcher.membersChanged();
    }

    /**
     * Only a firing that is still the job's {@code next} may wait. The job's record then owes it a verdict, so even a
     * leader of a version without pending runs gives it one.
     */
    private static boolean isNextFiring(JobEntry entry, PendingRun run) {
        return run.trigger() == Trigger.SCHEDULE && entry.state().next().equals(run.scheduledAt());
    }

    private static boolean isActive(JobDefinition job, Instant now) {
        return !job.disabledOrRetired()
                && job.startsAt().filter(now::isBefore).isEmpty()
                && job.expiresAt().filter(now::isAfter).isEmpty();
    }
}
