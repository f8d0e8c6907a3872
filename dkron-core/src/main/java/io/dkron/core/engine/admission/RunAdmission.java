package io.dkron.core.engine.admission;

import io.dkron.core.access.Caller;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.run.RunLifecycle;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.run.VariantRule;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.queue.DropReason;
import io.dkron.core.queue.ForcedStartRule;
import io.dkron.core.queue.Pool;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.queue.RunKind;
import io.dkron.core.queue.WaitRule;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The gate that every run passes: firings, dependents, manual runs and runs at creation. It decides whether a run starts,
 * waits or is skipped (protocol P18, P28). Retries and substitutes belong to a run that has passed it.
 */
public final class RunAdmission {

    /** Naming the largest holders sorts them all, and thousands of jobs can meet a full queue at once. */
    private static final Duration FULL_WARNING_INTERVAL = Duration.ofMinutes(1);

    private final Jobs jobs;
    private final Writes writes;
    private final Placement placement;
    private final RunLifecycle lifecycle;
    private final AdmissionRule rule;
    private final PendingRuns pending;
    private final QueueDispatcher dispatcher;
    private final QueueIndex index;
    private final RunQueue queue;
    private Instant lastFullWarning = Instant.EPOCH;

    public RunAdmission(
            LeaderContext context,
            Jobs jobs,
            Writes writes,
            Runs runs,
            PendingRuns pending,
            QueueDispatcher dispatcher) {
        this.jobs = jobs;
        this.writes = writes;
        this.placement = runs.placement();
        this.lifecycle = runs.lifecycle();
        this.pending = pending;
        this.dispatcher = dispatcher;
        this.index = dispatcher.index();
        this.queue = index.queue;
        this.rule = new AdmissionRule(
                jobs, placement, index.view, new NodeWaitRule(context, placement), queue, index.scheduler, index.locks);
    }

    public ChainLocks locks() {
        return index.locks;
    }

    /** Judges the run, and changes nothing. */
    public AdmissionDecision decide(JobEntry entry, PendingRun run, Instant now) {
        index.refresh();
        return WorkOwner.of(run).call(() -> {
            Lane lane = laneOf(entry, run);
            return rule.decide(entry, run, lane, RunKind.of(run, lane), now);
        });
    }

    /** A manual run obeys {@code overlap}. It ignores a mere {@code concurrency: forbid}, as in the original Dkron. */
    private Lane laneOf(JobEntry entry, PendingRun run) {
        return laneOf(run, run.isRequested() && entry.definition().isSet(JobFields.OVERLAP));
    }

    private Lane laneOf(PendingRun run, boolean inTurn) {
        return Lane.of(run, inTurn, locks().isScoped(run));
    }

    /**
     * Judges the run, and records the verdict in the present step, which it does not end. A run that starts at once is never
     * stored as pending.
     */
    public AdmissionResult submit(JobEntry entry, PendingRun run, Instant now) {
        return WorkOwner.of(run).call(() -> {
            Lane lane = laneOf(entry, run);
            return submit(entry, run, lane, RunKind.of(run, lane), now);
        });
    }

    /** As {@link #submit}, for a manual run that has asked to wait rather than be refused. */
    public AdmissionResult submitInTurn(JobEntry entry, PendingRun run, Instant now) {
        return WorkOwner.of(run).call(() -> submit(entry, run, laneOf(run, true), RunKind.MANUAL_IN_TURN, now));
    }

    /** As {@link #submit}, for a forced manual run. Pools and the slots of nodes still hold it back. */
    public AdmissionResult submitIgnoringOverlap(JobEntry entry, PendingRun run, Instant now) {
        return WorkOwner.of(run).call(() -> submit(entry, run, Lane.IGNORES_OVERLAP, RunKind.MANUAL, now));
    }

    private AdmissionResult submit(JobEntry entry, PendingRun asked, Lane lane, RunKind kind, Instant now) {
        PendingRun run = jobs.quarantine().contains(entry.name())
                ? asked
                : withPrevious(entry, named(entry, asked.withDefaults(entry.definition())));
        index.refresh();
        if (queue.of(entry.name()).isPresent() && queue.find(run.id()).isPresent()) {
            return new AdmissionResult.Queued(run.id());
        }
        return switch (rule.decide(entry, run, lane, kind, now)) {
            case AdmissionDecision.Wait wait -> {
                pending.add(run);
                jobs.schedule(entry.name(), Optional.of(wait.until()));
                yield new AdmissionResult.Queued(run.id());
            }
            case AdmissionDecision.Enqueue enqueue -> {
                if (run.trigger() == Trigger.DEPENDENT && lane == Lane.IN_TURN) {
                    // Waiting counts for start_within.
                    boolean variant = new VariantRule(jobs).isVariant(entry, run.trigger(), run.input());
                    new RunWatch(jobs, writes).followerDue(entry, run.input(), variant, now);
                }
                dispatcher.add(entry, queue.draft(entry, run, lane, now).withAwaitsNode(enqueue.awaitsNode()));
                lifecycle.queued(run);
                yield new AdmissionResult.Queued(run.id());
            }
            case AdmissionDecision.Drop drop -> {
                if (!kind.isRefusable()) {
                    drop(entry, run, drop.reason(), now);
                }
                yield new AdmissionResult.Skipped(drop.reason());
            }
            // after a timeout, as a failure for want of nodes
            case AdmissionDecision.Start _, AdmissionDecision.TimedOut _ ->
                new AdmissionResult.Started(dispatcher.startAtOnce(entry, run, queue.rank(entry, run, lane, now), now));
        };
    }

    /** Followers, backfills and reruns of recorded work bring their unit. */
    private PendingRun named(JobEntry entry, PendingRun run) {
        RunInput input = run.input();
        return input.unit().isPresent() || !input.runClass().servesSchedule()
                ? run
                : run.withInput(input.withUnit(jobs.namer().ofRun(entry.job(), UnitNamer.Cause.of(run))));
    }

    /** A follower brings that of its chain run, unless a repair or an older leader has begun that. */
    private PendingRun withPrevious(JobEntry entry, PendingRun run) {
        RunInput input = run.input();
        if (input.context().previous().isPresent() || !input.runClass().servesSchedule()) {
            return run;
        }
        Optional<JobName> root = jobs.chains().findOpen(input.chain()).map(ChainRun::root);
        Optional<Instant> previous = jobs.graph().previous(root.orElse(entry.name()), run.worksFor());
        return previous.isEmpty()
                ? run
                : run.withInput(input.withContext(input.context().withPrevious(previous)));
    }

    /** Which limit a run has met that was just skipped for a full queue, and who uses it up. */
    public String whyFull(JobEntry entry, PendingRun run, Caller reader, Instant now) {
        return queue.whyFull(entry, queue.draft(entry, run, laneOf(entry, run), now), reader);
    }

    /** Whether a backfill of the job may submit its next instant. Without a node, every instant would fail at once. */
    public boolean acceptsBackfill(JobEntry entry, Instant now) {
        return WaitRule.ofBacklog(index.view, entry.job(), RunKind.BACKFILL, now)
                .isEmpty();
    }

    /** Whether each backfill should have only one instant under way for now. */
    public boolean isFullOfBackfills() {
        return queue.isFullOfBackfills();
    }

    /** The queued run with this id. */
    public Optional<PendingRun> find(String id) {
        index.refresh();
        return queue.find(id).map(QueuedRun::run);
    }

    /** Whether any run is queued, or waits for its nodes as a due firing. */
    public boolean hasWaitingRuns() {
        return !pending.jobs().isEmpty() || !queue.jobs().isEmpty();
    }

    public boolean hasWaitingRuns(JobName job) {
        return pending.any(job) || queue.of(job).isPresent();
    }

    /** Whether a queued run of the job waits for the day before it. */
    public boolean awaitsPreviousDay(JobEntry entry) {
        return entry.definition().isSet(JobFields.AFTER_PREVIOUS)
                && queue.of(entry.name()).stream()
                        .flatMap(waiting -> waiting.all().stream())
                        .anyMatch(run -> run.awaitedInstant(entry.definition()).isPresent());
    }

    public Set<JobName> jobsWithWaitingRuns() {
        Set<JobName> names = new HashSet<>(pending.jobs());
        queue.jobs().forEach(waiting -> names.add(waiting.entry().name()));
        return names;
    }

    /** The queued runs of the job. */
    public List<PendingRun> queued(JobName job) {
        index.refresh();
        return queue.of(job).map(JobQueue::all).orElse(List.of()).stream()
                .map(QueuedRun::run)
                .toList();
    }

    /** The queued runs of the backfill, with their followers in other jobs. */
    public List<PendingRun> queuedFor(String backfill) {
        index.refresh();
        return queue.jobs().stream()
                .filter(waiting -> waiting.size(Lane.BACKFILL) + waiting.size(Lane.RERUN) > 0)
                .flatMap(waiting -> waiting.all().stream())
                .map(QueuedRun::run)
                .filter(run -> run.input().backfill().equals(Optional.of(backfill)))
                .toList();
    }

    /** Drops the queued run with this id in the present step, if there is one. */
    public void cancel(String id, Instant now) {
        dropQueued(id, DropReason.CANCELLED, now);
    }

    /** As {@link #cancel}, for another reason. */
    public void dropQueued(String id, DropReason reason, Instant now) {
        index.refresh();
        queue.find(id).ifPresent(run -> index.drop(run, reason, now));
    }

    /** Lets the queued run with this id start although its job has {@code after_previous}, if it still waits. */
    public void previousDayDone(String id) {
        index.refresh();
        queue.find(id).ifPresent(run -> dispatcher.add(index.entryOf(run), run.withPreviousDone()));
    }

    /** Whether the caller may exceed the limits that {@link #force} would exceed now. */
    public boolean mayForce(Caller caller, JobEntry entry, String id, Map<String, Pool> pools) {
        QueuedRun.Rank rank = queue.find(id).orElseThrow().rank(entry.definition());
        SlotScheduler scheduler = index.scheduler;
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

    /** Has the job's queued runs judged again, after a change that does not write the job. */
    public void review(JobEntry entry) {
        index.jobChanged(entry.name());
    }

    /** Ends a run that is not in the queue, in the present step. */
    public void drop(JobEntry entry, PendingRun run, DropReason reason, Instant now) {
        Optional<Instant> reported = entry.state().watch().missReported();
        lifecycle.ended(new RunOutcome.NotStarted(run, reason, false), now);
        if (reason == DropReason.INACTIVE) {
            writes.info(
                    "dependent not started: it is disabled, or outside starts_at and expires_at job=" + entry.name());
        } else if (reason == DropReason.QUEUE_FULL
                && !entry.state().watch().missReported().equals(reported)
                && Duration.between(lastFullWarning, now).abs().compareTo(FULL_WARNING_INTERVAL) >= 0) {
            lastFullWarning = now;
            writes.warn(
                    "queue full job=" + entry.name() + " reason=\"" + whyFull(entry, run, Caller.SYSTEM, now) + '"');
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
        index.membersChanged();
    }
}
