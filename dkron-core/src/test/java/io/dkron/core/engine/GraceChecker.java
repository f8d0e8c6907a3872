package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Overlap;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.time.GoDuration;
import io.dkron.core.worker.WorkerCall;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks that a run waits for its job's grace while its nodes are away or cordoned, or it has no worker (protocol P18). */
final class GraceChecker implements Checker {

    private final SimulatedCluster cluster;
    private final HistoryChecker history;
    private final Map<String, Duration> shortestGrace = new HashMap<>(); // by job uid
    private final Map<String, QueuedRun> queue = new HashMap<>();
    private final List<QueuedRun> dequeued = new ArrayList<>(); // by the present batch
    private final Map<String, JobName> backfillJobs = new HashMap<>(); // by the id of the backfill
    private final Set<JobName> onceScoped = new HashSet<>();
    private Instant time = Instant.EPOCH;
    private Instant ambiguousUntil = Instant.EPOCH; // the clock showed these times twice, so they measure no wait
    private boolean workerRegistered; // since the last election

    GraceChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.history = cluster.history;
    }

    @Override
    public void handling(Event event) {
        if (event instanceof Event.Elected) {
            workerRegistered = false;
        } else if (event instanceof Event.Work work && work.work().call() instanceof WorkerCall.Register) {
            workerRegistered = true;
        }
    }

    @Override
    public void applied(ObservedCommit commit) {
        if (commit.time().isBefore(time) && time.isAfter(ambiguousUntil)) {
            ambiguousUntil = time;
        }
        time = commit.time();
        dequeued.clear();
        commit.deleted(StoredKinds.QUEUED_RUNS).stream()
                .map(queue::remove)
                .filter(Objects::nonNull)
                .forEach(dequeued::add);
        queue.putAll(commit.written(StoredKinds.QUEUED_RUNS));
        commit.written(StoredKinds.BACKFILLS).forEach((id, backfill) -> backfillJobs.put(id, backfill.job()));
        for (Job job : commit.updatedJobs()) {
            if (job.definition().isSet(JobFields.OVERLAP_SCOPE)) {
                onceScoped.add(job.name());
            }
            shortestGrace.merge(
                    job.state().uid(),
                    min(grace(job.definition()), grace(commit.previous(job).definition())),
                    GraceChecker::min);
            commit.steady(job.name(), job.state().uid()).ifPresent(steady -> checkMisses(job, commit));
        }
        for (Execution execution : commit.put()) {
            if (ObservedCommit.ranNowhere(execution)
                    && execution.attempt() == 1
                    && !(execution.trigger() == Trigger.SCHEDULE && history.startedByRescheduling(execution))
                    && !history.isUnread(execution.job())) {
                commit.steady(execution.job(), execution.key().jobUid())
                        .ifPresent(job ->
                                checkFailure(execution, job, commit.starts().contains(execution)));
            }
        }
        commit.starts().stream()
                .filter(first -> !workerRegistered
                        && WorkerClaim.isForWorker(first)
                        && waitsAsBackfill(first)
                        && !history.queue.isForced(first))
                .forEach(first -> history.violation("P32 started before the leader knew a worker: " + first));
        commit.written(StoredKinds.QUEUED_RUNS).values().stream()
                .map(QueuedRun::run)
                .filter(run -> run.trigger() != Trigger.SCHEDULE)
                .flatMap(run -> commit.steady(run.job(), run.jobUid()).stream())
                .filter(job ->
                        job.tags().containsKey("n") && WorkerTarget.of(job).isEmpty())
                .forEach(job -> history.saw(
                        Situation.QUEUED_WHILE_NODES_AWAY,
                        !cluster.agent(job.tags().get("n")).node.up));
    }

    /** Below a root with {@code overlap_scope: chain}, the followers of a backfill wait only as long as those of a rerun. */
    private boolean waitsAsBackfill(Execution first) {
        return first.input()
                .backfill()
                .filter(id -> first.trigger() != Trigger.DEPENDENT || !onceScoped.contains(backfillJobs.get(id)))
                .isPresent();
    }

    /** @param atOnce it was stored as failed; else it had been on offer to workers, with the grace of that time */
    private void checkFailure(Execution failed, JobDefinition job, boolean atOnce) {
        boolean expected = WorkerTarget.of(job).isPresent()
                ? !WorkerTarget.isRetired(job)
                : atOnce && cluster.shouldBeWaitedFor(history.leader().node(), job);
        Instant since = failed.scheduledAt()
                .or(() -> failed.input().ticket().queuedAt())
                .orElse(failed.startedAt());
        boolean unlimited = atOnce && waitsAsBackfill(failed);
        if (expected
                && (unlimited
                        || isWithin(
                                inherited(job.name(), since),
                                atOnce
                                        ? grace(job)
                                        : shortestGrace.get(failed.key().jobUid())))) {
            history.violation("P18 no target before its grace was over: " + failed.trigger() + " " + failed + " on "
                    + job.executor() + ", waiting since " + since + " with a grace of " + grace(job) + ": "
                    + new String(failed.output().bytes(), UTF_8));
        }
    }

    private void checkMisses(Job job, ObservedCommit commit) {
        if (commit.newMisses(job) > 0) {
            job.state().missed().stream()
                    .filter(missed -> missed.reason() == MissedFirings.Reason.CORDONED
                            && !commit.previous(job).state().missed().contains(missed))
                    .filter(missed -> isWithin(inherited(job.name(), missed.last()), grace(job.definition())))
                    .forEach(missed -> history.violation(
                            "P30 missed for a cordon before its grace was over: " + job.name() + " " + missed));
        }
    }

    /** A run that took the place of an older one goes on with the wait of that one, even if it ends before it is stored. */
    private Instant inherited(JobName job, Instant queuedAt) {
        return dequeued.stream()
                .filter(run -> run.run().job().equals(job) && run.queuedAt().equals(queuedAt))
                .map(QueuedRun::waitingSince)
                .min(Instant::compareTo)
                .or(() -> dequeued.stream()
                        .filter(run ->
                                run.run().job().equals(job) && run.queuedAt().isBefore(queuedAt))
                        .filter(run -> history.jobs().containsKey(job.value())
                                && keepsLatest(history.jobs().get(job.value())))
                        .map(QueuedRun::waitingSince)
                        .min(Instant::compareTo))
                .orElse(queuedAt);
    }

    private static boolean keepsLatest(Job job) {
        return job.definition().get(JobFields.OVERLAP) == Overlap.QUEUE_ONE;
    }

    private boolean isWithin(Instant since, Duration grace) {
        return since.isAfter(ambiguousUntil) && time.isBefore(since.plus(grace));
    }

    private Duration grace(JobDefinition job) {
        return job.misfire().mode() == Misfire.SKIP
                ? Duration.ZERO
                : GoDuration.parse(job.misfire().grace()).orElse(cluster.settings.misfireGrace());
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
