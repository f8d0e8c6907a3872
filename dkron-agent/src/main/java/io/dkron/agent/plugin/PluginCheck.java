package io.dkron.agent.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Tries an executor plug-in as a node would use it, for its author. For one thread. */
public final class PluginCheck {
    private static final int AT_ONCE = 8;

    private final Path file;
    private final Map<String, String> config;
    private final Consumer<String> report;
    private final ScheduledExecutorService workers =
            Executors.newScheduledThreadPool(2, DaemonThreads.named("dkron-check"));

    /**
     * @param config with which a run must succeed
     * @param report gets a line for each step that passed
     */
    public PluginCheck(Path file, Map<String, String> config, Consumer<String> report) {
        this.file = file;
        this.config = Map.copyOf(config);
        this.report = report;
    }

    /** Call once. @throws IOException at the first step that fails */
    public void run() throws IOException {
        Matcher name = PluginLoader.PROGRAM.matcher(String.valueOf(file.getFileName()));
        if (!name.matches() || !name.group(1).equals("executor")) {
            throw new IOException("its name must be dkron-executor-NAME");
        }
        try (PluginSupervisor<ExecutorSession> plugin = new PluginSupervisor<>(file, ExecutorSession::new)) {
            report.accept("it starts");
            ExecutorSession first = plugin.session().join();
            ProgramExecutor executor = new ProgramExecutor(name.group(2), plugin);
            TrialRun one = trial(config);
            succeeds(executor.start(one), "a run");
            report.accept("a run succeeds, with the output "
                    + VisibleText.quoted(one.printed().toString(UTF_8).strip()));
            for (Run run : Stream.generate(() -> executor.start(trial(config)))
                    .limit(AT_ONCE)
                    .toList()) {
                succeeds(run, "one of several runs at once");
            }
            report.accept(AT_ONCE + " runs at once succeed");
            executor.start(trial(Map.of())).result().toCompletableFuture().join();
            succeeds(executor.start(trial(config)), "the run after one without configuration");
            if (plugin.session().join() != first) {
                throw new IOException("it ends when a run has no configuration; answer with an error instead");
            }
            report.accept("it survives a run without configuration");
        } finally {
            workers.shutdownNow();
        }
    }

    private TrialRun trial(Map<String, String> given) {
        return TrialRun.of("plug-in", given, Path.of(""), workers);
    }

    private static void succeeds(Run run, String what) throws IOException {
        RunResult result = run.result().toCompletableFuture().join();
        if (result.state() != ExecutionState.SUCCESS) {
            throw new IOException(what + " failed: " + result.error());
        }
    }
}
