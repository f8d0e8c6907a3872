package io.dkron.core.engine.admission;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.limit.LimitUsage;
import io.dkron.core.limit.SharedLimit;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.queue.QueuedRun.Lane;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The queued runs, by id and by job. Each has a record, which is written and deleted in the step that changes this set. */
final class RunQueue {
    /** A new leader reads all records before it starts anything. */
    private static final SharedLimit MAX_RUNS = new SharedLimit("queued runs", 200_000, SharedLimit.Unit.COUNT);

    private static final int HEAP_SHARE = 4; // of the memory for jobs

    private final Writes writes;
    private final SharedLimit maxBytes;
    private final Map<String, QueuedRun> byId = new HashMap<>();
    private final Map<JobName, JobQueue> byJob = new HashMap<>();
    private final LimitUsage runs = new LimitUsage();
    private final LimitUsage bytes = new LimitUsage();
    private long backfillBytes;
    private long lastPosition;
    private long positionOffset; // how far the clock is behind the positions of earlier leaders

    RunQueue(Writes writes, long jobsHeap) {
        this.writes = writes;
        this.maxBytes = new SharedLimit("the memory of the queue", jobsHeap / HEAP_SHARE, SharedLimit.Unit.BYTES);
    }

    Optional<QueuedRun> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Empty if no run of the job waits. */
    Optional<JobQueue> of(JobName job) {
        return Optional.ofNullable(byJob.get(job));
    }

    Collection<JobQueue> jobs() {
        return byJob.values();
    }

    int size(JobName job, Lane lane) {
        JobQueue queue = byJob.get(job);
        return queue == null ? 0 : queue.size(lane);
    }

    /** The run as {@link #add} would store it. */
    QueuedRun draft(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        Optional<QueuedRun> earlier = superseded(entry, lane);
        // It inherits the position, or a job that is due often would never get to the front. Both stay if the job's
        // overlap changes in the same step, so no two positions may be equal.
        long position = earlier.map(first -> first.position() + size(entry.name(), lane))
                .orElseGet(() -> nextPosition(now));
        return new QueuedRun(
                run.id(),
                run,
                lane,
                now,
                position,
                entry.definition().disabledOrRetired(),
                earlier.map(QueuedRun::waitingSince).orElse(now),
                false,
                false);
    }

    /** Computed on demand, since it takes a hash, and most runs meet no other in the queue. */
    Supplier<QueuedRun.Rank> rank(JobEntry entry, PendingRun run, Lane lane, Instant now) {
        return () -> draft(entry, run, lane, now).rank(entry.definition());
    }

    /** A task ranks like a run that a backfill queues now, so it yields to all other runs. */
    QueuedRun.Rank rankOfTask(JobEntry entry, Instant now) {
        return QueuedRun.Rank.of(entry.definition(), true, nextPosition(now), "");
    }

    private long nextPosition(Instant now) {
        return Math.max(lastPosition + 1, Nanos.of(now) + positionOffset);
    }

    /** The run whose place a new one in this lane takes. */
    Optional<QueuedRun> superseded(JobEntry entry, Lane lane) {
        return lane == Lane.IN_TURN && entry.definition().get(JobFields.OVERLAP).keepsNewestOnly()
                ? of(entry.name()).flatMap(queue -> queue.first(lane))
                : Optional.empty();
    }

    /**
     * Whether the run exceeds the limit of its job or that of the whole queue. A backfill has a limit of its own.
     *
     * @param resumed it belongs to a resume. A repair starts hundreds at once, which are limited only by the whole queue
     */
    boolean isFullFor(JobEntry entry, QueuedRun run, boolean resumed) {
        if (run.lane() == Lane.BACKFILL) {
            return false;
        }
        Optional<QueuedRun> leaving = superseded(entry, run.lane());
        long more = run.footprint() - leaving.map(QueuedRun::footprint).orElse(0L);
        boolean exempt = resumed && run.lane() == Lane.RERUN;
        return (!exempt && isAtOwnLimit(entry, run.lane(), leaving.isPresent() ? 1 : 0))
                || (leaving.isEmpty() && !MAX_RUNS.admits(runs, holder(run), 1))
                || (more > 0 && !maxBytes.admits(bytes, holder(run), more));
    }

    /** Reruns are counted apart, so that they cost no fresh run its place. */
    private boolean isAtOwnLimit(JobEntry entry, Lane lane, int leaving) {
        int waiting = lane == Lane.RERUN
                ? size(entry.name(), lane)
                : size(entry.name(), Lane.IN_TURN) + size(entry.name(), Lane.IGNORES_OVERLAP);
        return waiting - leaving >= entry.definition().get(JobFields.QUEUE_LIMIT);
    }

    /** Which limit a run has met for which the queue {@link #isFullFor is full}. */
    String whyFull(JobEntry entry, QueuedRun run, Caller reader) {
        return MAX_RUNS.refusal(runs, holder(run), 1, reader)
                .or(() -> maxBytes.refusal(bytes, holder(run), run.footprint(), reader))
                .filter(any -> !isAtOwnLimit(entry, run.lane(), 0))
                .orElseGet(() -> "Job " + entry.name() + " has reached its queue_limit of "
                        + entry.definition().get(JobFields.QUEUE_LIMIT) + ".");
    }

    /** Runs of backfills are never refused. So they are counted apart, and backfills slow down instead. */
    boolean isFullOfBackfills() {
        return backfillBytes >= maxBytes.limit() / 2;
    }

    /** Without access control callers have no names, so their runs count by job too. */
    private static String holder(QueuedRun queued) {
        String caller = queued.run().startedBy();
        return caller.isEmpty() || caller.equals(Origin.ANONYMOUS)
                ? "job " + queued.run().job()
                : caller;
    }

    private void count(QueuedRun run, int sign) {
        if (run.lane() == Lane.BACKFILL) {
            backfillBytes += sign * run.footprint();
        } else {
            runs.add(holder(run), sign);
            bytes.add(holder(run), sign * run.footprint());
        }
    }

    /** Stores the run, or changes the one with its id. */
    void add(JobEntry entry, QueuedRun run) {
        adopt(entry, run);
        writes.put(StoredKinds.QUEUED_RUNS, run.id(), run);
    }

    /** Takes over the runs of an earlier leader, and returns those whose job is gone. */
    List<QueuedRun> load(Collection<QueuedRun> stored, Jobs jobs, Instant now) {
        List<QueuedRun> orphans = new ArrayList<>();
        stored.stream()
                .sorted(Comparator.comparingLong(QueuedRun::position)
                        .thenComparing(QueuedRun::queuedAt)
                        .thenComparing(each -> each.run().dueAt()))
                .forEach(each -> jobs.find(each.run().job())
                        .filter(entry -> entry.state().uid().equals(each.run().jobUid()))
                        .ifPresentOrElse(entry -> adopt(entry, each), () -> orphans.add(each)));
        positionOffset = Math.max(0, lastPosition - Nanos.of(now));
        return orphans;
    }

    private void adopt(JobEntry entry, QueuedRun run) {
        if (byId.put(run.id(), run) == null) {
            count(run, 1);
        }
        byJob.computeIfAbsent(entry.name(), job -> new JobQueue(entry)).put(run);
        lastPosition = Math.max(lastPosition, run.position());
    }

    void remove(QueuedRun run) {
        forget(run);
        discard(run);
    }

    /** Removes the run from memory alone; {@link #discard} must follow. */
    void forget(QueuedRun run) {
        byId.remove(run.id());
        count(run, -1);
        byJob.computeIfPresent(run.run().job(), (job, queue) -> {
            queue.remove(run);
            return queue.isEmpty() ? null : queue;
        });
    }

    /** Deletes the record, unless a new job of the same name has a run with this id by now. */
    void discard(QueuedRun run) {
        if (!byId.containsKey(run.id())) {
            writes.delete(StoredKinds.QUEUED_RUNS, run.id());
        }
    }
}
