package io.dkron.agent.plugin;

import io.dkron.agent.executor.call.CallRun;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.time.Duration;
import java.util.List;

/** Runs jobs by a program {@code dkron-executor-NAME}, which does not tell its keys. Safe for many threads. */
record ProgramExecutor(String name, PluginSupervisor<ExecutorSession> plugin) implements Executor {
    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public Run start(RunContext context) {
        CallRun run = new CallRun(context, context.order().job().value(), Duration.ZERO);
        var unused = plugin.session()
                .thenAcceptAsync(session -> session.execute(run), context.workers())
                .whenComplete((begun, failure) -> {
                    if (failure != null) {
                        run.fail(name + ": " + failure.getCause().getMessage());
                    }
                });
        return run;
    }
}
