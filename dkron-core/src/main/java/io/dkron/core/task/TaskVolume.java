package io.dkron.core.task;

/** An amount of stored tasks, or a limit on it. */
public record TaskVolume(long tasks, long payloadBytes) {
    public static final TaskVolume NONE = new TaskVolume(0, 0);

    private static final long MAX_FAILED_PER_JOB = 100_000;

    /** How many failed tasks one job keeps in a store with this limit. They must leave room for new tasks. */
    public long maxFailedPerJob() {
        return Math.min(MAX_FAILED_PER_JOB, tasks / 2);
    }

    public TaskVolume plus(TaskVolume other) {
        return new TaskVolume(tasks + other.tasks, payloadBytes + other.payloadBytes);
    }

    public TaskVolume minus(TaskVolume other) {
        return new TaskVolume(tasks - other.tasks, payloadBytes - other.payloadBytes);
    }
}
