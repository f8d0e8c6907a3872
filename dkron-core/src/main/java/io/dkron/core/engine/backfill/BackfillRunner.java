package io.dkron.core.engine.backfill;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.BlockerRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.chain.BackfillOutlook;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.time.InputLimits;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves the cursors of backfills. An instant is submitted in the step that moves the cursor past it, and its outcome is
 * counted in the step that stores that outcome. So each instant runs once, whoever leads (protocol P32).
 */
public final class BackfillRunner implements RunListener, LeaderTask, BackfillOutlook {
    private static final String QUARANTINED = "quarantined after an internal error";

    private final BackfillRegistry registry;
    private final Jobs jobs;
    private final Writes writes;
    private final RunAdmission admission;

    private boolean jobDeleted;

    public BackfillRunner(BackfillRegistry registry, Jobs jobs, Writes writes, RunAdmission admission) {
        this.registry = registry;
        this.jobs = jobs;
        this.writes = writes;
        this.admission = admission;
    }

    /** Goes on with the backfills of an earlier leader. */
    public void recover(Predicate<Backfill> rolledBack, Instant now) {
        registry.deleteUnless(backfill -> jobOf(backfill).isPresent());
        for (String id : registry.active()) {
            WorkOwner owner = WorkOwner.of(registry.find(id).orElseThrow());
            jobs.quarantine()
                    .guard(
                            owner,
                            () -> reasonToStop(
                                            owner,
                                            rolledBack.test(registry.find(id).orElseThrow()))
                                    // The earlier leader may have stored the stop, but not all of its drops.
                                    .or(registry.find(id).orElseThrow().cursor()::stopped)
                                    .ifPresent(why -> stop(id, why, now)));
            writes.endStep();
        }
    }

    private Optional<String> reasonToStop(WorkOwner backfill, boolean afterRollback) {
        if (afterRollback) { // the cursor went back too, so its next instants may have run (protocol P14)
            return Optional.of("the store went back in time");
        }
        // Stopped for good: by the time of a save, another backfill may have done its work.
        if (jobs.quarantine().contains(backfill)) {
            return Optional.of(QUARANTINED);
        }
        return InputLimits.isRunnable(registry.plan(backfill.id()).get(0))
                ? Optional.empty()
                : Optional.of("its instants must be " + InputLimits.RUNNABLE); // older versions accepted it
    }

    /** Submits one instant for which there is room. */
    @Override
    public boolean advance(Instant now) {
        if (jobDeleted) { // not in the step of the deletion, which has no room for so many writes
            jobDeleted = false;
            registry.deleteUnless(backfill -> jobOf(backfill).isPresent());
        }
        for (String id : registry.active()) {
            if (submitNext(registry.find(id).orElseThrow(), now)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean admitsRuns() {
        return true;
    }

    private boolean submitNext(Backfill backfill, Instant now) {
        WorkOwner owner = WorkOwner.of(backfill);
        if (jobs.quarantine().contains(owner) && backfill.wantsMore()) { // its repeated request has stored it just now
            jobs.quarantine().guard(owner, () -> stop(backfill.id(), QUARANTINED, now));
            return !jobs.quarantine().isFrozen(owner);
        }
        return backfill.wantsMore()
                && (backfill.cursor().open().isEmpty() || !admission.isFullOfBackfills())
                && !jobs.quarantine().contains(owner)
                && owner.call(() -> submit(backfill, now));
    }

    private boolean submit(Backfill backfill, Instant now) {
        Optional<JobEntry> ready = jobOf(backfill).filter(entry -> admission.acceptsBackfill(entry, now));
        ready.ifPresent(entry -> {
            Instant at = registry.plan(backfill.id()).get(backfill.cursor().next());
            registry.put(backfill.opened(at)); // first, since the run can end within submit
            WorkUnit unit = jobs.namer().ofBackfill(entry.job(), backfill, registry.plan(backfill.id()), at);
            admission.submit(entry, run(backfill, at, unit, now), now);
        });
        return ready.isPresent();
    }

    private static PendingRun run(Backfill backfill, Instant at, WorkUnit unit, Instant now) {
        RunInput input = RunInput.NONE
                .withAt(at)
                .withUnit(unit)
                .withParams(backfill.params())
                .withAlone(!backfill.request().chain())
                .withBackfill(backfill.id());
        return new PendingRun(
                backfill.job(),
                backfill.jobUid(),
                Trigger.BACKFILL,
                cause(backfill, at),
                now,
                backfill.createdBy(),
                input);
    }

    static String cause(Backfill backfill, Instant at) {
        return "backfill:" + backfill.id() + ":" + Nanos.of(at);
    }

    @Override
    public Stream<Instant> upcoming(String id) {
        return registry.find(id).stream().flatMap(backfill -> {
            Backfill.Cursor cursor = backfill.cursor();
            boolean more = cursor.stopped().isEmpty() && cursor.next() < backfill.total();
            return Stream.concat(
                    cursor.open().stream(), more ? Stream.of(registry.plan(id).get(cursor.next())) : Stream.empty());
        });
    }

    @Override
    public List<Backfill> repairing(Instant now) {
        return registry.active().stream()
                .flatMap(id -> registry.find(id).stream())
                .filter(backfill -> backfill.isSelective()
                        && backfill.request().chain()
                        && backfill.state() == Backfill.State.RUNNING
                        && !jobs.quarantine().contains(WorkOwner.of(backfill))
                        && !jobs.quarantine().contains(backfill.job()))
                .filter(backfill -> jobOf(backfill)
                        .filter(entry -> WorkOwner.of(backfill).call(() -> admission.acceptsBackfill(entry, now)))
                        .isPresent())
                .toList();
    }

    @Override
    public Stream<Instant> remaining(Backfill backfill, JoinPeriod.Range range) {
        Stream<Instant> unstarted = IntStream.range(backfill.cursor().next(), backfill.total())
                .mapToObj(registry.plan(backfill.id())::get)
                .takeWhile(range.until()::isAfter);
        return Stream.concat(backfill.cursor().open().stream(), unstarted).filter(range::contains);
    }

    public boolean isActive() {
        return !registry.active().isEmpty();
    }

    /** The jobs with a backfill that would start an instant if it could. */
    public Set<JobName> jobsWantingMore() {
        return registry.active().stream()
                .flatMap(id -> registry.find(id).stream())
                .filter(Backfill::wantsMore)
                .map(Backfill::job)
                .collect(Collectors.toSet());
    }

    /** Whether the job is one of {@link #jobsWantingMore}. */
    public boolean wantsMore(JobName job) {
        return registry.active().stream()
                .flatMap(id -> registry.find(id).stream())
                .anyMatch(backfill -> backfill.job().equals(job) && backfill.wantsMore());
    }

    /** The ids of the job's backfills that may still start instants. */
    public List<String> running(JobName job) {
        return registry.active().stream()
                .flatMap(id -> registry.find(id).stream())
                .filter(backfill -> backfill.job().equals(job) && backfill.state() == Backfill.State.RUNNING)
                .map(Backfill::id)
                .toList();
    }

    /** Starts nothing more of an existing backfill, and drops its runs that wait. */
    public void stop(String id, String reason, Instant now) {
        registry.put(registry.find(id).orElseThrow().stopped(reason));
        dropQueued(id, now);
    }

    private void dropQueued(String id, Instant now) {
        List<PendingRun> newestFirst = admission.queuedFor(id).stream()
                .sorted(Comparator.comparing(
                                (PendingRun run) -> run.input().at().orElseThrow())
                        .reversed())
                .toList();
        for (PendingRun run : newestFirst) {
            writes.endStep(); // after a crash, the next leader drops the rest
            admission.cancel(run.id(), now);
        }
    }

    /** If the run belongs to a chain run, the end of that counts instead. */
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Started run && run.isFinal() && !opensChainLate(run)) {
            count(run.group().input(), (backfill, at) -> backfill.ended(at, run instanceof RunOutcome.Succeeded));
        } else if (outcome instanceof RunOutcome.NotStarted dropped) {
            count(dropped.run().input(), (backfill, at) -> backfill.dropped(at, registry.plan(backfill.id())));
        }
    }

    /** The job got its first follower while it ran. */
    private boolean opensChainLate(RunOutcome.Started run) {
        return run instanceof RunOutcome.Succeeded
                && !run.group().input().alone()
                && !jobs.childrenOf(run.entry().name()).isEmpty();
    }

    private void count(RunInput input, BiFunction<Backfill, Instant, Backfill> change) {
        input.backfill()
                .filter(any -> input.chain().isEmpty())
                .ifPresent(id -> input.at().ifPresent(at -> update(id, backfill -> change.apply(backfill, at))));
    }

    /** A chain run that began late, at a follower, holds only a part of the instant's work, so it revises nothing. */
    @Override
    public void chainEnded(ChainRun chain, Collection<ChainStep> steps) {
        chain.backfill()
                .ifPresent(id -> update(id, backfill -> {
                    boolean success = chain.state() == ChainRun.State.SUCCESS
                            && !hasLeftOut(backfill, steps)
                            && !hasBlockedJoin(backfill, steps);
                    return backfill.cursor().open().contains(chain.at())
                                    || !chain.root().equals(backfill.job())
                            ? backfill.ended(chain.at(), success)
                            : backfill.revised(chain.at(), success);
                }));
    }

    /** A follower that is switched off meanwhile leaves no gap in its chain run, but the backfill was started for it. */
    private static boolean hasLeftOut(Backfill backfill, Collection<ChainStep> steps) {
        return steps.stream()
                .anyMatch(step -> step.reason().code().equals(StepReason.INACTIVE) && backfill.expects(step.job()));
    }

    /** Not for a repair: it runs the other parents too, in any order, and a hundred such instants must not stop it. */
    private static boolean hasBlockedJoin(Backfill backfill, Collection<ChainStep> steps) {
        return backfill.origin() != Backfill.Origin.REPAIR
                && steps.stream()
                        .filter(step -> BlockerRule.isBlocked(step) && backfill.expects(step.job()))
                        .anyMatch(BlockerRule.of(steps)::isBlockedElsewhere);
    }

    @Override
    public void jobDeleted(JobEntry entry) {
        jobDeleted |= !registry.isEmpty();
    }

    private void update(String id, UnaryOperator<Backfill> change) {
        registry.find(id)
                .ifPresent(backfill ->
                        jobs.quarantine().guard(WorkOwner.of(backfill), () -> registry.put(change.apply(backfill))));
    }

    private Optional<JobEntry> jobOf(Backfill backfill) {
        return jobs.find(backfill.job()).filter(entry -> entry.state().uid().equals(backfill.jobUid()));
    }
}
