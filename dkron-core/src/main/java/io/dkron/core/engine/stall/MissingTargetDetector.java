package io.dkron.core.engine.stall;

import io.dkron.core.engine.admission.RunAdmission;
import io.dkron.core.engine.backfill.BackfillRunner;
import io.dkron.core.engine.run.RunListener;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.stall.MissingTargetRule.Work;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.task.TaskCoordinator;
import io.dkron.core.execution.CompositeRun;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.MissedFirings;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures for how long each job's work has had no node or worker. A scheduled run or a follower that has failed or was dropped
 * meanwhile keeps counting until the job has one again: the next one would fail too, and the alert must not close in between. The times are
 * kept in memory, so a new leader measures them again, unless the alert is open already.
 */
final class MissingTargetDetector implements RunListener {
    /** How a run that waits for a node or worker is missed. */
    private static final Set<MissedFirings.Reason> DROPPED = EnumSet.of(
            MissedFirings.Reason.NO_TARGET, MissedFirings.Reason.QUEUE_TIMEOUT, MissedFirings.Reason.QUEUE_FULL);

    /** Old workers declare a removed job for as long as a rolling deployment takes, which is no fault. */
    private static final Duration DEPLOYMENT_TIME = Duration.ofMinutes(15);

    private final Duration lostAfter;
    private final MissingTargetRule rule;
    private final RunAdmission admission;
    private final TaskCoordinator tasks;
    private final BackfillRunner backfills;
    private final Map<JobName, Instant> waitingSince = new HashMap<>();
    private final Set<JobName> withFailedRun = new HashSet<>();

    MissingTargetDetector(
            Duration lostAfter,
            MissingTargetRule rule,
            RunAdmission admission,
            TaskCoordinator tasks,
            BackfillRunner backfills) {
        this.lostAfter = lostAfter;
        this.rule = rule;
        this.admission = admission;
        this.tasks = tasks;
        this.backfills = backfills;
    }

    /** Takes over an alert that an earlier leader has opened. */
    void recover(JobEntry entry) {
        waitingSince.put(entry.name(), Instant.EPOCH);
        List<MissedFirings> missed = entry.state().missed();
        if (entry.state().status() == JobStatus.FAILED
                || (!missed.isEmpty()
                        && DROPPED.contains(missed.get(missed.size() - 1).reason()))) {
            withFailedRun.add(entry.name());
        }
    }

    /** Cheap, since it is asked after every event. */
    boolean hasCandidates() {
        return !waitingSince.isEmpty()
                || !withFailedRun.isEmpty()
                || admission.hasWaitingRuns()
                || !tasks.jobsWithDueTasks().isEmpty()
                || backfills.isActive();
    }

    /** The jobs that may have waiting work, apart from executions. */
    Stream<JobName> candidates() {
        return Stream.of(
                        waitingSince.keySet(),
                        withFailedRun,
                        admission.jobsWithWaitingRuns(),
                        tasks.jobsWithDueTasks(),
                        backfills.jobsWantingMore())
                .flatMap(Set::stream);
    }

    /** When each job's wait is, or was, too long. */
    Stream<Instant> limits() {
        return waitingSince.values().stream()
                .flatMap(since -> Stream.of(since.plus(lostAfter), since.plus(DEPLOYMENT_TIME)));
    }

    Optional<StallFinding> check(JobEntry entry, Instant now) {
        Set<Work> waiting = rule.unserved(entry);
        waiting.removeIf(work -> !isWaiting(work, entry, now));
        if (!waiting.contains(Work.RUNS)) {
            withFailedRun.remove(entry.name());
        }
        if (waiting.isEmpty()) {
            forget(entry.name());
            return Optional.empty();
        }
        Instant since = waitingSince.computeIfAbsent(entry.name(), job -> now);
        JobWatch watch = entry.state().watch();
        Duration limit = waiting.equals(Set.of(Work.DISPUTED_RUNS)) ? DEPLOYMENT_TIME : lostAfter;
        boolean stalled = !now.isBefore(since.plus(limit))
                && (watch.isOpen(Alert.Kind.WORK_STALLED)
                        || !waiting.stream().allMatch(work -> isReported(work, watch)));
        return stalled ? Optional.of(rule.describe(entry, waiting, now)) : Optional.empty();
    }

    private boolean isWaiting(Work work, JobEntry entry, Instant now) {
        return switch (work) {
            case TASKS ->
                tasks.hasStartableTask(entry, now)
                        || (MissingTargetRule.takesNoTasks(entry.definition()) && tasks.hasDueTask(entry))
                        || entry.unsettled().stream()
                                .anyMatch(run -> run.runClass().retriesAsNewRun()
                                        && !WorkerClaim.mayHaveStarted(run)
                                        && !CompositeRun.is(run));
            case BOUND_RUN -> rule.boundRuns(entry, now).findAny().isPresent();
            case DISPUTED_RUNS -> rule.hasDisputedRuns(entry.definition());
            case BACKFILL -> backfills.wantsMore(entry.name());
            case RUNS ->
                admission.hasWaitingRuns(entry.name())
                        || entry.unsettled().stream()
                                .anyMatch(run -> !run.runClass().retriesAsNewRun() && MissingTargetRule.isDue(run, now))
                        || (withFailedRun.contains(entry.name()) && expectsRuns(entry, now));
        };
    }

    private static boolean expectsRuns(JobEntry entry, Instant now) {
        return entry.definition().isActiveAt(now)
                && (entry.definition().hasParents() || entry.state().next().isPresent());
    }

    private static boolean isReported(Work work, JobWatch watch) {
        return watch.isOpen(Alert.Kind.RUN_LOST)
                || switch (work) {
                    case RUNS -> watch.isOpen(Alert.Kind.START_WITHIN);
                    case TASKS -> watch.isOpen(Alert.Kind.TASKS_LATE);
                    case BACKFILL, BOUND_RUN, DISPUTED_RUNS -> false;
                };
    }

    /** A worker that comes and goes between two checks still moves the backlog. */
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.NotStarted dropped
                && recurs(dropped.run().trigger())
                && dropped.reason().missedAs().filter(DROPPED::contains).isPresent()) {
            withFailedRun.add(dropped.run().job());
        }
        if (!(outcome instanceof RunOutcome.Started run)) {
            return;
        }
        Execution last = run.last().execution();
        if (last.termination().isAnyOf(Termination.Reason.NO_TARGET)) {
            if (recurs(last.trigger())) {
                withFailedRun.add(run.entry().name());
            }
        } else if (hasRun(last)
                && last.startedAt()
                        .isAfter(waitingSince.getOrDefault(run.entry().name(), Instant.MAX))
                && rule.boundRuns(run.entry(), now).findAny().isEmpty()
                && (last.runClass().retriesAsNewRun()
                        || !tasks.jobsWithDueTasks().contains(run.entry().name()))) {
            forget(run.entry().name());
        }
    }

    private static boolean recurs(Trigger trigger) {
        return trigger == Trigger.SCHEDULE || trigger == Trigger.DEPENDENT;
    }

    private static boolean hasRun(Execution ended) {
        return ended.state() != ExecutionState.CANCELLED
                && !ended.details().hasNotBegun()
                && !ended.termination().isAnyOf(Termination.Reason.NOT_STARTED, Termination.Reason.OUTCOME_UNKNOWN);
    }

    @Override
    public void jobDeleted(JobEntry entry) {
        forget(entry.name());
    }

    void forget(JobName job) {
        waitingSince.remove(job);
        withFailedRun.remove(job);
    }
}
