package io.dkron.server.service.task;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.situation.TaskBacklog;
import io.dkron.core.store.StoreException;
import io.dkron.core.task.TaskTotals;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reads the backlogs of many jobs for situations and metrics. Counts come from memory. Due times cost two listings of a
 * job's index, which are skipped while its tasks are unchanged and none is due. Thread-safe.
 */
public final class TaskBacklogReader {
    private static final Logger LOG = System.getLogger(TaskBacklogReader.class.getName());

    /** The totals do not change when a partition is handed on, so an unchanged job is read again after this time. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    /** A scrape or a list must answer while the store is slow. The next one gets further with what was cached. */
    private static final Duration TIME_BUDGET = Duration.ofSeconds(2);

    private final TaskService tasks;
    private final BooleanSupplier storeUp;
    private final InstantSource clock;
    private final Map<String, Idle> idleByJobUid = new ConcurrentHashMap<>();

    /** A backlog in which nothing is due before {@code until}. */
    private record Idle(TaskBacklog backlog, Instant until) {}

    public TaskBacklogReader(TaskService tasks, BooleanSupplier storeUp, InstantSource clock) {
        this.tasks = tasks;
        this.storeUp = storeUp;
        this.clock = clock;
    }

    /**
     * For one request. The function gives nothing for a job that neither takes tasks nor has any.
     *
     * @param limit how many due times to read of a job
     */
    public Function<Job, Optional<TaskBacklog>> backlogs(int limit) {
        Map<String, TaskTotals> stored = new HashMap<>();
        tasks.cache().all(StoredKinds.TASK_TOTALS).values().forEach(totals -> stored.put(totals.jobUid(), totals));
        idleByJobUid.keySet().retainAll(stored.keySet());
        long start = System.nanoTime();
        BooleanSupplier mayRead = () -> System.nanoTime() - start < TIME_BUDGET.toNanos() && storeUp.getAsBoolean();
        return job -> {
            Optional<TaskTotals> totals =
                    Optional.ofNullable(stored.get(job.state().uid()));
            return (job.definition().isSet(JobFields.TASKS)
                            ? totals.or(() -> Optional.of(TaskTotals.of(job, Optional.empty())))
                            : totals.filter(its -> its.all() > 0))
                    .map(its -> backlog(its, limit, mayRead));
        };
    }

    private TaskBacklog backlog(TaskTotals totals, int limit, BooleanSupplier mayRead) {
        Instant now = clock.instant();
        Idle idle = idleByJobUid.get(totals.jobUid());
        if (idle != null
                && now.isBefore(idle.until())
                && idle.backlog().totals().equals(totals)) {
            return idle.backlog();
        }
        Optional<TaskBacklog> read = mayRead.getAsBoolean() ? read(totals, limit) : Optional.empty();
        read.ifPresent(backlog -> {
            Instant expiry = now.plus(MAX_AGE);
            Instant until = backlog.firstDue().filter(expiry::isAfter).orElse(expiry);
            List<Instant> first = backlog.firstDue().stream().toList();
            idleByJobUid.put(totals.jobUid(), new Idle(new TaskBacklog(totals, Optional.of(first), false), until));
        });
        return read.orElseGet(() -> new TaskBacklog(totals, Optional.empty(), false));
    }

    private Optional<TaskBacklog> read(TaskTotals totals, int limit) {
        try {
            return Optional.of(tasks.backlog(totals, limit));
        } catch (StoreException e) {
            LOG.log(Level.DEBUG, "due tasks not read", e); // the store's failure is logged where it is noticed
            return Optional.empty();
        }
    }
}
