package io.dkron.core.engine.admission;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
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

/** The queued runs, by id and by job. Each has a record, which is written and deleted in the step that changes this set. */
final class RunQueue {
    /** A new leader reads all records before it starts anything. */
    private static final int MAX_RUNS = 200_000;

    private static final int HEAP_SHARE = 4; // of the memory for jobs

    private final Writes writes;
    private final long maxBytes;
    private final Map<String, QueuedRun> byId = new HashMap<>();
    private final Map<JobName, JobQueue> byJob = new HashMap<>();
    private long bytes;
    private long lastPosition;
    private long positionOffset; // how far the clock is behind the positions of earlier leaders

    RunQueue(Writes writes, long jobsHeap) {
        this.writes = writes;
        this.maxBytes = jobsHeap / HEAP_SHARE;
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
        long position = superseded(entry, lane)
                .map(QueuedRun::position) // or a job that is due often would never get to the front
                .orElseGet(() -> Math.max(lastPosition + 1, Nanos.of(now) + positionOffset));
        return new QueuedRun(
                run.id(), run, lane, now, position, entry.definition().disabledOrRetired());
    }

    /** The run whose place a new one in this lane takes. */
    private Optional<QueuedRun> superseded(JobEntry entry, Lane lane) {
        return lane == Lane.IN_TURN && entry.definition().get(JobFields.OVERLAP).keepsNewestOnly()
                ? of(entry.name()).flatMap(queue -> queue.first(lane))
                : Optional.empty();
    }

    /** Whether the run exceeds the limit of its job or that of the whole queue. A backfill has a limit of its own. */
    boolean isFullFor(JobEntry entry, QueuedRun run) {
        if (run.lane() == Lane.BACKFILL) {
            return false;
        }
        Optional<QueuedRun> leaving = superseded(entry, run.lane());
        int room = leaving.isPresent() ? 1 : 0;
        int own = size(entry.name(), Lane.IN_TURN) + size(entry.name(), Lane.IGNORES_OVERLAP);
        return own - room >= entry.definition().get(JobFields.QUEUE_LIMIT)
                || byId.size() - room >= MAX_RUNS
                || bytes - leaving.map(QueuedRun::footprint).orElse(0L) + run.footprint() > maxBytes;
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
            bytes += run.footprint();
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
        bytes -= run.footprint();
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
