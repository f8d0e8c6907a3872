package io.dkron.core.engine.task;

import io.dkron.core.engine.dispatch.TaskGate;
import io.dkron.core.engine.run.ExecutionCanceller;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobName;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.task.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Keeps an attempt that is on offer to workers under the rules for scheduled tasks (protocol P47). */
record TaskClaimHandler(TaskLedger ledger, TaskDispatcher dispatcher, ExecutionCanceller canceller)
        implements TaskGate {
    /** Claims come in batches, and each takes a round trip. */
    private static final Duration CLAIM_TOLERANCE = Duration.ofSeconds(1);

    @Override
    public boolean admit(JobEntry entry, Execution unclaimed, Instant now) {
        Optional<JobTasks> tasks = ledger.find(entry);
        if (tasks.isEmpty()) {
            return true;
        }
        Optional<String> obstacle = obstacle(tasks.get(), entry, unclaimed, now);
        if (obstacle.isPresent()) {
            return withdraw(entry, unclaimed, obstacle.get(), now);
        }
        if (!keepsSlots(unclaimed) && !takeTurnAtRate(tasks.get(), entry, now)) {
            return withdraw(entry, unclaimed, "the job's rate allows no start yet", now);
        }
        return true;
    }

    @Override
    public boolean review(JobEntry entry, Execution unclaimed, boolean hasWorker, Instant now) {
        Optional<String> obstacle = ledger.find(entry).flatMap(tasks -> obstacle(tasks, entry, unclaimed, now));
        if (obstacle.isPresent()) {
            return withdraw(entry, unclaimed, obstacle.get(), now);
        }
        if (!hasWorker && !keepsSlots(unclaimed)) {
            return withdraw(entry, unclaimed, "no worker has a free slot", now);
        }
        return true;
    }

    @Override
    public boolean waitsForStore(JobName job, Instant now) {
        return ledger.find(job)
                .filter(tasks -> dispatcher.agenda.isImminent(tasks, now))
                .isPresent();
    }

    /** It goes on in the place of a lost attempt (protocol P45). */
    private static boolean keepsSlots(Execution attempt) {
        return attempt.repeats() > 0 && !attempt.input().ticket().pools().isEmpty();
    }

    private Optional<String> obstacle(JobTasks tasks, JobEntry entry, Execution unclaimed, Instant now) {
        if (unclaimed
                .input()
                .task()
                .map(input -> tasks.running.get(input.key()))
                .flatMap(Task::successor)
                .isPresent()) {
            return Optional.of("the task was replaced");
        }
        return dispatcher.isStopped(tasks, entry, now)
                ? Optional.of("the job's tasks may not start now")
                : Optional.empty();
    }

    /** The starts were spread by the rate, but workers that come back could claim many of them at once. */
    private boolean takeTurnAtRate(JobTasks tasks, JobEntry entry, Instant now) {
        Optional<Duration> interval = entry.definition().taskPolicy().flatMap(TaskPolicy::interval);
        if (interval.isEmpty()) {
            return true;
        }
        Instant latest = now.plus(CLAIM_TOLERANCE);
        // Further ahead than this, it is from a lower rate, or from before the clock was set back.
        if (tasks.nextClaim.isBefore(now) || tasks.nextClaim.isAfter(latest.plus(interval.get()))) {
            tasks.nextClaim = now;
        }
        boolean allowed = !tasks.nextClaim.isAfter(latest);
        if (allowed) {
            tasks.nextClaim = tasks.nextClaim.plus(interval.get());
        }
        Instant nextStart = tasks.nextClaim.minus(CLAIM_TOLERANCE);
        if (nextStart.isAfter(tasks.totals.nextStart())) {
            ledger.put(tasks, tasks.totals.withNextStart(nextStart));
        }
        return allowed;
    }

    private boolean withdraw(JobEntry entry, Execution unclaimed, String reason, Instant now) {
        canceller.withdraw(entry, unclaimed, reason, now);
        return false;
    }
}
