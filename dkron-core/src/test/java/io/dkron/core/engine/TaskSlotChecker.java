package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.queue.QueuedRun.Rank;
import io.dkron.core.task.Task;
import io.dkron.core.task.TaskIndexEntry;
import io.dkron.core.task.TaskState;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that tasks get slots by priority and age, and that a worker begins only what may start then (protocol P47). */
final class TaskSlotChecker implements Checker {
    /** A job whose records are being read does not compete yet, so a few starts may pass it. */
    private static final int MAX_PASSES = 4;

    private static final Duration CLAIM_TOLERANCE = Duration.ofSeconds(1);

    private record Claim(Instant at, long revision, long stepsBack) {}

    private final HistoryChecker history;
    private final TaskChecker tasks;
    private final Map<String, Set<Long>> passedIn = new HashMap<>(); // commits, by job uid and sequence
    private final Set<RunKey> claimed = new HashSet<>();
    private final Map<String, Claim> lastClaims = new HashMap<>(); // by job uid

    TaskSlotChecker(HistoryChecker history, TaskChecker tasks) {
        this.history = history;
        this.tasks = tasks;
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.Elected) { // it has read nothing yet
            passedIn.clear();
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        for (Execution attempt : commit.put()) {
            if (attempt.input().task().isPresent()) {
                commit.job(attempt.job(), attempt.key().jobUid()).ifPresent(job -> check(attempt, job, commit));
            }
        }
    }

    private void check(Execution attempt, Job job, ObservedCommit commit) {
        history.saw(Situation.TASK_WITHDRAWN, attempt.details().hasNotBegun());
        boolean isNewClaim = WorkerClaim.of(attempt).isPresent() && claimed.add(attempt.key());
        if (commit.steady(job.name(), job.state().uid()).isEmpty()) {
            return;
        }
        Optional<Task> running = tasks.of(job)
                .flatMap(records ->
                        records.find(attempt.input().task().orElseThrow().key()))
                .filter(task -> task.state() == TaskState.RUNNING);
        if (isNewClaim) {
            checkClaim(attempt, job, commit);
            checkRate(attempt, job);
        }
        if (commit.starts().contains(attempt) && attempt.repeats() == 0) {
            running.ifPresent(task -> commit.jobs().values().stream()
                    .filter(other -> !other.name().equals(job.name())
                            && demand(other.definition()).equals(demand(job.definition())))
                    .forEach(other -> checkTurn(rank(job, task.dueAt()), attempt, other, commit)));
        }
    }

    private void checkClaim(Execution attempt, Job job, ObservedCommit commit) {
        boolean suspended = commit.wasSuspendedThroughout(job);
        if (suspended || job.definition().disabledOrRetired()) {
            history.violation("P47 began though its job is stopped: " + attempt);
        }
        if (tasks.hadSuccessor(attempt)) {
            history.violation("P47 began after it was replaced: " + attempt);
        }
    }

    private void checkRate(Execution attempt, Job job) {
        if (attempt.repeats() > 0) {
            return; // it may go on in the place of the lost attempt
        }
        Claim claim = new Claim(attempt.startedAt(), job.state().revision(), history.stepsBack);
        Claim last = lastClaims.put(job.state().uid(), claim);
        job.definition()
                .get(JobFields.TASKS)
                .flatMap(TaskPolicy::interval)
                .filter(any ->
                        last != null && last.revision() == claim.revision() && last.stepsBack() == claim.stepsBack())
                .filter(interval ->
                        claim.at().plus(CLAIM_TOLERANCE).isBefore(last.at().plus(interval)))
                .ifPresent(any -> history.violation("P47 began faster than its rate: " + attempt + " after " + last));
    }

    private static List<?> demand(JobDefinition job) {
        return List.of(
                job.get(JobFields.POOLS), job.tags(), job.executor(), job.executorConfig(), job.get(JobFields.WEIGHT));
    }

    private static Rank rank(Job job, Instant dueAt) {
        return Rank.of(job.definition(), true, Nanos.of(dueAt), job.state().uid());
    }

    private void checkTurn(Rank started, Execution attempt, Job other, ObservedCommit commit) {
        needsOnlySlots(other, commit).ifPresent(waiting -> {
            history.saw(Situation.TASKS_SHARE_SLOTS);
            if (rank(other, waiting.dueAt()).isBefore(started)) {
                Set<Long> commits =
                        passedIn.computeIfAbsent(other.state().uid() + " " + waiting, any -> new HashSet<>());
                if (commits.add(commit.number()) && commits.size() > MAX_PASSES) {
                    history.violation(
                            "P47 passed an earlier task: " + attempt + " before " + waiting + " of " + other.name());
                }
            }
        });
    }

    private Optional<TaskIndexEntry> needsOnlySlots(Job job, ObservedCommit commit) {
        return tasks.of(job)
                .filter(any -> job.definition().isActiveAt(commit.time())
                        && !commit.isSuspended(job)
                        && !history.isUnread(job.name()))
                .filter(records -> records.totals.bulk().isEmpty()
                        && !records.totals.nextStart().isAfter(commit.time())
                        && job.definition()
                                .get(JobFields.TASKS)
                                .filter(policy -> records.totals.count(TaskState.RUNNING) < policy.parallel())
                                .isPresent())
                .flatMap(ObservedTasks::firstDue)
                .filter(first -> !first.isRelease() && !first.time().isAfter(commit.time()));
    }
}
