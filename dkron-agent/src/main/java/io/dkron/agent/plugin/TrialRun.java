package io.dkron.agent.plugin;

import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunContext.OutputSink;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;

/** What a run needs of a node, without one. Its output is kept in memory. */
public record TrialRun(RunOrder order, Path directory, ScheduledExecutorService workers, ByteArrayOutputStream printed)
        implements RunContext {
    /** A run of a job {@code trial}, which may take a minute. */
    public static TrialRun of(
            String executor, Map<String, String> config, Path directory, ScheduledExecutorService workers) {
        RunOrder order = new RunOrder(
                new ExecutionId(1, "here"),
                new RunKey("trial", "request:1", "here", 1),
                new JobName("trial"),
                1,
                executor,
                new TreeMap<>(config),
                Optional.of(Duration.ofMinutes(1)),
                Instant.MAX);
        return new TrialRun(order, directory, workers, new ByteArrayOutputStream());
    }

    @Override
    public OutputSink output() {
        return new OutputSink() {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                printed.write(bytes, offset, length);
            }

            @Override
            public Path file() {
                return directory.resolve("output");
            }
        };
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public Duration killGrace() {
        return Duration.ZERO;
    }
}
