package io.dkron.core.task;

import java.time.Instant;

/**
 * An entry in a job's index of tasks. It has what is needed to read or delete all records of its task at once.
 *
 * @param key empty if it stands for no task, but says that the task with this sequence has left its partition
 * @param time by which it is ordered
 * @param dueAt see {@link Task#dueAt}
 */
public record TaskIndexEntry(
        String key,
        long sequence,
        int epoch,
        Instant time,
        Instant dueAt,
        String partition,
        int payloadBytes,
        boolean inlinePayload) {
    public static TaskIndexEntry of(Task task) {
        return new TaskIndexEntry(
                task.key(),
                task.sequence(),
                task.epoch(),
                task.time(),
                task.dueAt(),
                task.work().partition(),
                task.payloadBytes(),
                task.work().inlinePayload().isPresent());
    }

    /** It sorts before all tasks, so a partition is handed on before any of its tasks is looked at. */
    public TaskIndexEntry release() {
        return new TaskIndexEntry("", sequence, epoch, Instant.EPOCH, Instant.EPOCH, partition, 0, false);
    }

    /** Whether it is the task's present entry. An older server drops {@code dueAt} when it parks one. */
    public boolean isOf(Task task) {
        return sequence == task.sequence() && epoch == task.epoch() && time.equals(task.time());
    }

    public boolean hasPayloadRecord() {
        return payloadBytes > 0 && !inlinePayload;
    }

    public boolean isRelease() {
        return key.isEmpty();
    }

    @Override
    public String toString() {
        return "TaskIndexEntry[" + sequence + " at " + time + "]";
    }
}
