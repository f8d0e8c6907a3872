package io.dkron.core.task;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What is known of a job's tasks without reading them. It is written with each change of a task.
 *
 * @param epoch grows with each restore and rollback
 * @param restored the last restore that it has seen
 * @param counts by state
 * @param held how many of the scheduled tasks are from an earlier epoch
 * @param payloadBytes of all its stored payloads
 * @param nextStart the earliest start that the job's rate allows
 * @param bulk the change of many tasks that is under way
 * @param bulkRequests the last requests for such changes. A repeated one would also hit the tasks that came since
 * @param dropped the failed tasks that were deleted because the job had too many
 * @param failedBefore all failed tasks have an earlier time, and no later failure will
 */
public record TaskTotals(
        JobName job,
        String jobUid,
        long nextSequence,
        int epoch,
        Optional<Instant> restored,
        Map<TaskState, Long> counts,
        long held,
        long payloadBytes,
        Instant nextStart,
        Optional<Bulk> bulk,
        Digest digest,
        TaskRequestLog bulkRequests,
        Dropped dropped,
        Optional<Instant> failedBefore) {

    /** @param at failures from this time on are not meant */
    public record Bulk(BulkChange change, Instant at) {}

    /**
     * @param failures that nobody was notified of yet
     * @param since when the first of them happened
     * @param lastKey of the newest of them
     */
    public record Digest(long failures, Instant since, String lastKey, Instant sentAt) {
        public static final Digest NONE = new Digest(0, Instant.EPOCH, "", Instant.EPOCH);
    }

    /**
     * @param count since the last dismissal that the leader had seen when it dropped the last one
     * @param lastAt when it dropped the last one
     */
    public record Dropped(long count, Instant lastAt) {
        public static final Dropped NONE = new Dropped(0, Instant.EPOCH);

        /** How many a dismissal at that time does not cover. */
        public long countAfter(Optional<Instant> dismissed) {
            return dismissed.filter(time -> !time.isBefore(lastAt)).isPresent() ? 0 : count;
        }
    }

    public TaskTotals {
        counts = Map.copyOf(counts);
    }

    public static TaskTotals of(Job job, Optional<Instant> restored) {
        return new TaskTotals(
                job.name(),
                job.state().uid(),
                1,
                0,
                restored,
                Map.of(),
                0,
                0,
                Instant.EPOCH,
                Optional.empty(),
                Digest.NONE,
                TaskRequestLog.EMPTY,
                Dropped.NONE,
                Optional.empty());
    }

    public long count(TaskState state) {
        return counts.getOrDefault(state, 0L);
    }

    public long all() {
        long sum = 0;
        for (long count : counts.values()) { // no stream: each change of a task asks this twice
            sum += count;
        }
        return sum;
    }

    public TaskVolume volume() {
        return new TaskVolume(all(), payloadBytes);
    }

    /** Those that have work left, or wait for a decision. */
    public long open() {
        return count(TaskState.SCHEDULED) + count(TaskState.RUNNING) + count(TaskState.FAILED);
    }

    public boolean holds(Task task) {
        return task.state() == TaskState.SCHEDULED && task.epoch() < epoch;
    }

    /** @param change 1 or -1 */
    public TaskTotals counting(Task task, int change) {
        return counting(task.state(), change, holds(task) ? held + change : held, task.payloadBytes());
    }

    public TaskTotals withoutExpired(TaskState state, TaskIndexEntry entry) {
        return counting(state, -1, held, entry.payloadBytes());
    }

    private TaskTotals counting(TaskState state, int change, long nowHeld, long bytes) {
        Map<TaskState, Long> changed = new HashMap<>(counts);
        changed.put(state, Math.max(0, count(state) + change));
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                changed,
                Math.max(0, nowHeld),
                Math.max(0, payloadBytes + change * bytes),
                nextStart,
                bulk,
                digest,
                bulkRequests,
                dropped,
                failedBefore);
    }

    /** With all scheduled tasks held. A bulk change was decided without knowing of that. */
    public TaskTotals inNextEpoch(Optional<Instant> restore) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch + 1,
                restore,
                counts,
                count(TaskState.SCHEDULED),
                payloadBytes,
                nextStart,
                Optional.empty(),
                digest,
                TaskRequestLog.EMPTY,
                dropped,
                failedBefore);
    }

    public TaskTotals withSequenceUsed() {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence + 1,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                bulk,
                digest,
                bulkRequests,
                dropped,
                failedBefore);
    }

    public TaskTotals withNextStart(Instant at) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                at,
                bulk,
                digest,
                bulkRequests,
                dropped,
                failedBefore);
    }

    public TaskTotals withBulk(Optional<Bulk> value) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                value,
                digest,
                bulkRequests,
                dropped,
                failedBefore);
    }

    public TaskTotals withDigest(Digest value) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                bulk,
                value,
                bulkRequests,
                dropped,
                failedBefore);
    }

    public TaskTotals withBulkRequests(TaskRequestLog value) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                bulk,
                digest,
                value,
                dropped,
                failedBefore);
    }

    public TaskTotals withDropped(Dropped value) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                bulk,
                digest,
                bulkRequests,
                value,
                failedBefore);
    }

    public TaskTotals withFailedBefore(Instant value) {
        return new TaskTotals(
                job,
                jobUid,
                nextSequence,
                epoch,
                restored,
                counts,
                held,
                payloadBytes,
                nextStart,
                bulk,
                digest,
                bulkRequests,
                dropped,
                Optional.of(value));
    }

    /** The time of a task that fails now. It is later than that of all others, whatever the clock says. */
    public Instant nextFailureAt(Instant now) {
        return failedBefore.filter(now::isBefore).orElse(now);
    }

    public boolean isUnderWay(BulkChange change) {
        return bulk.filter(its -> its.change() == change).isPresent();
    }
}
