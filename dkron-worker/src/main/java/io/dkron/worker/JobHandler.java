package io.dkron.worker;

/** The work of a job. Several threads may call it at a time, unless the job's {@link Overlap} prevents that. */
@FunctionalInterface
public interface JobHandler {
    /** @throws Exception to fail the attempt; its stack trace is added to the output */
    void run(JobRun run) throws Exception;
}
