package io.dkron.worker;

/**
 * The work of a task. Several threads may call it at a time.
 *
 * @param <T> the type of the payload
 */
@FunctionalInterface
public interface TaskHandler<T> {
    /**
     * @param payload {@code null} if the task has none
     * @throws Exception to fail the attempt; its stack trace is added to the output
     */
    void run(T payload, JobRun run) throws Exception;
}
