package io.dkron.core.task;

/** An amount of stored tasks, or a limit on it. */
public record TaskVolume(long tasks, long payloadBytes) {
    public static final TaskVolume NONE = new TaskVolume(0, 0);

    public TaskVolume plus(TaskVolume other) {
        return new TaskVolume(tasks + other.tasks, payloadBytes + other.payloadBytes);
    }

    public TaskVolume minus(TaskVolume other) {
        return new TaskVolume(tasks - other.tasks, payloadBytes - other.payloadBytes);
    }
}
