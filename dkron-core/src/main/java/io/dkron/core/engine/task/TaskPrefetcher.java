package io.dkron.core.engine.task;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.task.RecordWindow.Listed;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.task.TaskIndexEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads what a job's next starts will need while its present tasks run, since a read waits for the commits before it. Nothing
 * depends on it: the dispatcher loads whatever it still lacks.
 */
final class TaskPrefetcher {
    private static final int MIN_DEPTH = 32;
    private static final int MAX_DEPTH = 512;
    private static final int MAX_BYTES = 1 << 20; // of the payloads in one read
    private static final int PARKED_PAGE = 16;
    private static final int PARKED_AHEAD = 4;
    private static final Duration LOOKAHEAD = Duration.ofSeconds(1);

    private final RecordWindow window;

    /** The state of one job's reading ahead. */
    static final class Cursor {
        private final Map<String, TaskIndexEntry> started = new LinkedHashMap<>(); // since the last read, by partition
        private int taken; // entries of the index, since the last read
        private boolean loading;
        private boolean hasMissed; // since an entry was last taken
    }

    TaskPrefetcher(RecordWindow window) {
        this.window = window;
    }

    /** How many due tasks to have in memory: enough to fill the job's slots during a few commits. */
    private static int depth(JobEntry entry) {
        int parallel = entry.definition()
                .get(JobFields.TASKS)
                .orElse(TaskPolicy.DEFAULT)
                .parallel();
        return Math.max(MIN_DEPTH, Math.min(MAX_DEPTH, 4 * parallel));
    }

    /** The first entries of the index by due time, and the oldest blocked ones if the job watches their age. */
    RecordWindow.Query index(JobTasks tasks, JobEntry job) {
        int epoch = tasks.totals.epoch();
        RecordWindow.Query query = window.query().first(StoredKinds.TASK_INDEX, tasks.names.due(epoch), 3 * depth(job));
        return watchesAge(job) ? query.first(StoredKinds.TASK_INDEX, tasks.names.blocked(epoch), depth(job)) : query;
    }

    private static boolean watchesAge(JobEntry job) {
        return job.definition().expect().startLimit().isPresent();
    }

    /** The due time of the oldest task that waits for its partition, if the job watches that. Needs the {@link #index}. */
    Optional<Instant> oldestBlocked(JobTasks tasks, JobEntry job) {
        return watchesAge(job)
                ? entries(tasks.names.blocked(tasks.totals.epoch()), 1).stream()
                        .map(TaskIndexEntry::dueAt)
                        .findFirst()
                : Optional.empty();
    }

    /** Adds the record that says whose turn it is, if the entry has a partition. */
    static RecordWindow.Query withTurn(RecordWindow.Query query, JobTasks tasks, TaskIndexEntry entry) {
        return entry.partition().isEmpty()
                ? query
                : query.record(StoredKinds.TASK_PARTITIONS, tasks.names.partition(entry));
    }

    /** Adds what it takes to start the entry's task, or to hand on its partition. */
    static RecordWindow.Query withRecords(RecordWindow.Query query, JobTasks tasks, TaskIndexEntry entry) {
        withTurn(query, tasks, entry);
        if (entry.isRelease()) {
            return query.first(StoredKinds.TASK_INDEX, tasks.names.parked(entry), PARKED_PAGE);
        }
        query.record(StoredKinds.TASKS, tasks.names.task(entry.key()));
        return entry.hasPayloadRecord()
                ? query.record(StoredKinds.TASK_PAYLOADS, tasks.names.payload(entry.sequence()))
                : query;
    }

    /**
     * What to read when a record of the first entry is missing. A second read for the same entry includes the index in any case,
     * or each of the two could evict the other for ever.
     */
    RecordWindow.Query afterMiss(JobTasks tasks, JobEntry job, Instant now) {
        RecordWindow.Query query = tasks.prefetch.hasMissed ? index(tasks, job) : indexIfLow(tasks, job);
        tasks.prefetch.hasMissed = true;
        return withNext(query, tasks, job, now);
    }

    private RecordWindow.Query indexIfLow(JobTasks tasks, JobEntry job) {
        return window.hasFirst(StoredKinds.TASK_INDEX, tasks.names.due(tasks.totals.epoch()), 3 * depth(job) / 2)
                ? window.query()
                : index(tasks, job);
    }

    /** Adds the records of the entries that are due next. The first of them must be in memory. */
    private RecordWindow.Query withNext(RecordWindow.Query query, JobTasks tasks, JobEntry job, Instant now) {
        Instant until = now.plus(LOOKAHEAD);
        Set<String> partitions = new HashSet<>();
        long bytes = 0;
        for (TaskIndexEntry entry : entries(tasks.names.due(tasks.totals.epoch()), depth(job))) {
            if (bytes > MAX_BYTES || entry.time().isAfter(until)) {
                break;
            }
            // The further tasks of a partition will be parked, which takes none of their records.
            if (entry.isRelease() || entry.partition().isEmpty() || partitions.add(entry.partition())) {
                withRecords(query, tasks, entry);
                bytes += entry.payloadBytes();
            }
        }
        return query;
    }

    private List<TaskIndexEntry> entries(String prefix, int limit) {
        return window.first(StoredKinds.TASK_INDEX, prefix)
                .limit(limit)
                .map(Listed::value)
                .flatMap(Optional::stream)
                .toList();
    }

    /** The task has left the index to run. Its partition will be handed on when it ends. */
    void started(JobTasks tasks, TaskIndexEntry entry) {
        if (!entry.partition().isEmpty()) {
            tasks.prefetch.started.put(entry.partition(), entry);
        }
        taken(tasks);
    }

    /** An entry has left the index. */
    void taken(JobTasks tasks) {
        tasks.prefetch.taken++;
        tasks.prefetch.hasMissed = false;
    }

    /**
     * Starts a read if one is worth it. The first due entries must be in memory.
     *
     * @param done gets the time when the read has ended, also if it has failed: the dispatcher's own reads deal with that
     */
    void readAhead(JobTasks tasks, JobEntry job, Instant now, Consumer<Instant> done) {
        int depth = depth(job);
        Cursor cursor = tasks.prefetch;
        boolean refill = cursor.taken >= depth / 4;
        if (cursor.loading || (!refill && cursor.started.isEmpty())) {
            return;
        }
        RecordWindow.Query query = window.query();
        if (refill) {
            query = withNext(indexIfLow(tasks, job), tasks, job, now);
            cursor.taken = 0;
        }
        withParked(query, tasks);
        if (query.retainMissing()) {
            cursor.loading = true;
            window.load(query, (failure, later) -> {
                cursor.loading = false;
                done.accept(later);
            });
        }
    }

    /** Adds the tasks that wait behind those that have started. */
    private void withParked(RecordWindow.Query query, JobTasks tasks) {
        long bytes = 0;
        for (TaskIndexEntry holder : tasks.prefetch.started.values()) {
            String parked = tasks.names.parked(holder);
            if (!window.hasFirst(StoredKinds.TASK_INDEX, parked, 2 * PARKED_AHEAD)) {
                query.first(StoredKinds.TASK_INDEX, parked, PARKED_PAGE);
            }
            if (bytes <= MAX_BYTES && window.hasFirst(StoredKinds.TASK_INDEX, parked, 1)) {
                for (TaskIndexEntry next : entries(parked, PARKED_AHEAD)) {
                    withRecords(query, tasks, next);
                    bytes += next.payloadBytes();
                }
            }
        }
        tasks.prefetch.started.clear();
    }
}
