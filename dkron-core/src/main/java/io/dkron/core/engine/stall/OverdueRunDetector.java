package io.dkron.core.engine.stall;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.Runs;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.worker.ApplicationRegistry;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.AttemptTimeout;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.queue.LostRunText;
import io.dkron.core.queue.OrphanedRun;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Marks the executions that go on although their timeout or a cancellation should have ended them. The mark is stored, so
 * readers and later leaders see it. The time until then is measured in memory, and only while the run's node or worker is in
 * reach: one that has just come back needs its grace to stop the run. A new leader measures it again.
 */
final class OverdueRunDetector {
    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    /** An agent waits two minutes beyond a pod's grace period, which is 30 s unless a template sets it. */
    private static final Duration POD_TOLERANCE = Duration.ofSeconds(150);

    private final Members members;
    private final Writes writes;
    private final Runs runs;
    private final ApplicationRegistry applications;
    private final Map<RunKey, Instant> stoppingSince = new HashMap<>();
    private final Map<RunKey, Duration> limitsBeforeEdit = new HashMap<>(); // zero for none
    private final Set<RunKey> checked = new HashSet<>();
    private final List<Instant> limits = new ArrayList<>(); // those of this scan that have not passed

    OverdueRunDetector(Members members, Writes writes, Runs runs, ApplicationRegistry applications) {
        this.members = members;
        this.writes = writes;
        this.runs = runs;
        this.applications = applications;
    }

    /** A run keeps the timeout that it started with. Returns whether the next check has to store that. */
    boolean beforeEdit(JobEntry entry, JobDefinition edited) {
        if (entry.groups().isEmpty() || AttemptTimeout.of(edited).equals(AttemptTimeout.of(entry.definition()))) {
            return false;
        }
        Duration limit = AttemptTimeout.of(entry.definition()).orElse(Duration.ZERO);
        entry.unsettled().stream()
                .filter(WorkerClaim::mayHaveStarted)
                .forEach(run -> limitsBeforeEdit.putIfAbsent(run.key(), limit));
        return true;
    }

    /** Marks the job's overdue runs, each in a step of its own. */
    Optional<StallFinding> check(JobEntry entry, Instant now) {
        for (Execution run : entry.unsettled()) {
            revise(run, entry.definition(), now).ifPresent(revised -> {
                entry.update(revised);
                writes.put(revised);
                writes.guard(entry.name());
                writes.endStep();
            });
        }
        List<Execution> overdue =
                entry.unsettled().stream().filter(Execution::isOverdue).toList();
        return overdue.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new StallFinding(LostRunText.ofOverdue(overdue), Set.of("runs of " + entry.name()), true));
    }

    /**
     * Call after all jobs were checked. Checks the runs of deleted jobs, and forgets the runs that have ended.
     *
     * @return when the next limit passes
     */
    Optional<Instant> finishScan(Instant now) {
        for (OrphanedRun run : runs.orphans().all()) {
            revise(run.execution(), run.job(), now).ifPresent(revised -> {
                runs.orphans().revise(run, revised, now);
                writes.endStep();
            });
        }
        stoppingSince.keySet().retainAll(checked);
        limitsBeforeEdit.keySet().retainAll(checked);
        checked.clear();
        Optional<Instant> next = limits.stream().min(Instant::compareTo);
        limits.clear();
        return next;
    }

    private boolean hasPassed(Instant limit, Instant now) {
        if (now.isBefore(limit)) {
            limits.add(limit);
        }
        return !now.isBefore(limit);
    }

    /** The execution as it has to be stored; empty if it stays as it is. */
    private Optional<Execution> revise(Execution run, JobDefinition job, Instant now) {
        checked.add(run.key());
        if (run.state() != ExecutionState.RUNNING
                || !WorkerClaim.mayHaveStarted(run)
                || runs.reports().processing(run.key())) {
            stoppingSince.remove(run.key());
            return Optional.empty();
        }
        if (limitsBeforeEdit.containsKey(run.key()) && run.details().timeout().isEmpty()) {
            limits.add(now); // the next scan judges it
            return withDetail(run, RunDetails.TIMEOUT, GoDuration.format(limitsBeforeEdit.get(run.key())));
        }
        boolean timedOut = run.details()
                .timeout()
                .or(() -> AttemptTimeout.of(job))
                .filter(limit -> !limit.isZero() && hasPassed(run.startedAt().plus(limit), now))
                .isPresent();
        Optional<Duration> grace =
                (timedOut || run.cancelAsked()) && !run.isOverdue() ? grace(run, job) : Optional.empty();
        if (grace.isEmpty()) {
            stoppingSince.remove(run.key());
            return Optional.empty();
        }
        Instant since = stoppingSince.computeIfAbsent(run.key(), key -> now);
        return hasPassed(since.plus(grace.get()).plus(TOLERANCE), now)
                ? withDetail(run, RunDetails.OVERDUE, timedOut ? "timeout" : "cancellation")
                : Optional.empty();
    }

    private static Optional<Execution> withDetail(Execution run, String name, String value) {
        RunDetails details = run.details().with(name, value);
        return details.equals(run.details())
                ? Optional.empty()
                : Optional.of(run.with().details(details).build());
    }

    /** How long the run may take to stop; empty while nobody is known to follow it. */
    private Optional<Duration> grace(Execution run, JobDefinition job) {
        if (run.isReleased() || applications.isAbandoned(run)) {
            return Optional.empty();
        }
        if (WorkerClaim.isForWorker(run)) {
            return Optional.of(Duration.ZERO);
        }
        return members.present(run.node())
                .map(node -> job.executor().equals(KubernetesConfig.EXECUTOR) || node.runsOnlyKubernetesJobs()
                        ? node.killGrace().plus(POD_TOLERANCE)
                        : node.killGrace());
    }
}
