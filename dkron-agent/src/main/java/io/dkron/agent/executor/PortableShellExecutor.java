package io.dkron.agent.executor;

import io.dkron.agent.platform.CommandInterpreter;
import io.dkron.agent.platform.ProcessLauncher;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs commands as children of the node, where {@link ShellExecutor} cannot work. Their output and exit status reach only the
 * process that started them, so a stopping node ends them. Those that survive a crash are found again (protocol P13).
 */
public final class PortableShellExecutor implements Executor, AutoCloseable {
    /** Each run reads the process list by itself, so the interval grows with their number. */
    private static final Duration SCAN_INTERVAL_PER_RUN = Duration.ofMillis(250);

    private final CommandInterpreter interpreter;
    private final ProcessLauncher launcher;
    private final Set<PortableRun> running = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("dkron-command"));

    public PortableShellExecutor(CommandInterpreter interpreter, ProcessLauncher launcher) {
        this.interpreter = interpreter;
        this.launcher = launcher;
    }

    @Override
    public String name() {
        return "shell";
    }

    @Override
    public List<ConfigKey> keys() {
        return ShellCommand.KEYS;
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return true;
    }

    @Override
    public Run start(RunContext context) {
        return launch(context, run -> run.execute(interpreter, launcher, threads));
    }

    @Override
    public Optional<Run> adopt(RunContext context) {
        return Optional.of(launch(context, run -> run.awaitSurvivors(launcher)));
    }

    private Run launch(RunContext context, PortableRun.Body body) {
        PortableRun run = new PortableRun(context, () -> SCAN_INTERVAL_PER_RUN.multipliedBy(running.size()));
        running.add(run);
        run.result().whenComplete((result, failure) -> running.remove(run));
        threads.execute(() -> run.completeWith(body));
        return run;
    }

    /** Stops watching the processes. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
