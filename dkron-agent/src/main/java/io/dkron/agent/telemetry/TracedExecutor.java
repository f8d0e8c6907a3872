package io.dkron.agent.telemetry;

import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import io.dkron.core.executor.RunContext.OutputSink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;

/** Makes a span of each run, and tells the run its id. */
public final class TracedExecutor implements Executor, AutoCloseable {
    private final Executor executor;
    private final Traces traces;

    private TracedExecutor(Executor executor, Traces traces) {
        this.executor = executor;
        this.traces = traces;
    }

    public static Map<String, Executor> all(Map<String, Executor> executors, Traces traces) {
        Map<String, Executor> all = new TreeMap<>(executors);
        all.replaceAll((name, each) -> traces.on() ? new TracedExecutor(each, traces) : each);
        return all;
    }

    public static Executor unwrap(Executor executor) {
        return executor instanceof TracedExecutor traced ? traced.executor : executor;
    }

    @Override
    public String name() {
        return executor.name();
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return executor.takesPayload(order);
    }

    @Override
    public List<ConfigKey> keys() {
        return executor.keys();
    }

    @Override
    public boolean outlivesNode() {
        return executor.outlivesNode();
    }

    @Override
    public Run start(RunContext context) {
        return followed(context, executor.start(new Within(context)));
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        return executor.adopt(new Within(context)).map(run -> followed(context, run));
    }

    @Override
    public void recovered() {
        executor.recovered();
    }

    private Run followed(RunContext context, Run run) {
        run.result().thenAccept(result -> traces.add(Span.run(context.order(), result)));
        return run;
    }

    @Override
    public void close() throws IOException {
        try {
            if (executor instanceof AutoCloseable closeable) {
                closeable.close();
            }
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private record Within(RunContext run) implements RunContext {
        @Override
        public Optional<String> traceParent() {
            return Optional.of(
                    Span.runId(order().job(), order().group(), order().id()).traceParent());
        }

        @Override
        public RunOrder order() {
            return run.order();
        }

        @Override
        public Path directory() {
            return run.directory();
        }

        @Override
        public OutputSink output() {
            return run.output();
        }

        @Override
        public ScheduledExecutorService workers() {
            return run.workers();
        }

        @Override
        public InstantSource clock() {
            return run.clock();
        }

        @Override
        public Duration killGrace() {
            return run.killGrace();
        }

        @Override
        public void describe(String name, String value) {
            run.describe(name, value);
        }

        @Override
        public void result(ResultValues values) {
            run.result(values);
        }

        @Override
        public String workspaceVolume() {
            return run.workspaceVolume();
        }

        @Override
        public int nice() {
            return run.nice();
        }
    }
}
