package io.dkron.agent.plugin;

import io.dkron.agent.executor.call.CallRun;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.executor.ConfigKey;
import io.dkron.core.executor.Executor;
import io.dkron.core.executor.Run;
import io.dkron.core.executor.RunContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs jobs by a program {@code dkron-executor-NAME}, which does not tell its keys. Safe for many threads. */
record ProgramExecutor(String name, PluginSupervisor<ExecutorSession> plugin) implements Executor {
    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public boolean takesPayload(RunOrder order) {
        return payloadKey(order).isPresent();
    }

    /** A program knows only its configuration, so the job names the key in which it expects the payload of a task. */
    private static Optional<String> payloadKey(RunOrder order) {
        return Optional.ofNullable(order.config().get("payloadKey")).filter(key -> !key.isBlank());
    }

    /** What the program gets as its configuration. */
    static Map<String, String> config(RunOrder order) {
        Map<String, String> config = new TreeMap<>(order.config());
        payloadKey(order).ifPresent(key -> order.payloadInPlaceOf().ifPresent(json -> config.put(key, json)));
        return config;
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
