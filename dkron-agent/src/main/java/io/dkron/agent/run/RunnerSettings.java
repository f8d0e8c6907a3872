package io.dkron.agent.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * Directories and limits of a runner.
 *
 * @param directory holds a directory for each run
 * @param outputLimit how many bytes of output are kept with a result
 * @param outputMax how many bytes of output are kept on the node for each run
 * @param kept holds a directory for each output that is kept beyond its result
 * @param keptMax how many bytes all of those may have
 * @param mostRuns how many runs may be open at a time, including those that have not started yet; 0 on a node
 *     that runs no jobs
 * @param nice see {@link io.dkron.core.executor.RunContext#nice}
 * @param killGrace from TERM to KILL
 * @param stopTimeout how long a stop waits for runs that end with the node
 * @param drainTimeout how long a stop waits when it waits for all runs
 */
public record RunnerSettings(
        Path directory,
        int outputLimit,
        long outputMax,
        Path kept,
        long keptMax,
        int mostRuns,
        int nice,
        Duration killGrace,
        Duration stopTimeout,
        Duration drainTimeout,
        WorkspaceFolders workspaces) {
    public RunnerSettings {
        Objects.requireNonNull(directory, "directory");
        Objects.requireNonNull(kept, "kept");
        Objects.requireNonNull(killGrace, "killGrace");
        Objects.requireNonNull(stopTimeout, "stopTimeout");
        Objects.requireNonNull(drainTimeout, "drainTimeout");
        if (outputLimit < 0 || outputMax < outputLimit) {
            throw new IllegalArgumentException("output limit " + outputLimit + ", max " + outputMax);
        }
    }

    /** Settings with which runs have the priority of the node, and workspaces are beside {@code directory}. */
    public RunnerSettings(
            Path directory,
            int outputLimit,
            long outputMax,
            Path kept,
            long keptMax,
            int mostRuns,
            Duration killGrace,
            Duration stopTimeout,
            Duration drainTimeout) {
        this(
                directory,
                outputLimit,
                outputMax,
                kept,
                keptMax,
                mostRuns,
                0,
                killGrace,
                stopTimeout,
                drainTimeout,
                new WorkspaceFolders(directory.resolveSibling("workspaces"), ""));
    }

    /** The defaults. */
    public static RunnerSettings in(Path directory) {
        return new RunnerSettings(
                directory,
                256_000,
                64L << 20,
                directory.resolveSibling("logs"),
                1L << 30,
                10_000,
                Duration.ofSeconds(5),
                Duration.ofSeconds(10),
                Duration.ofHours(3));
    }
}
