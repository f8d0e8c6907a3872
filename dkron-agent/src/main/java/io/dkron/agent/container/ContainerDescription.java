package io.dkron.agent.container;

import io.dkron.core.execution.RunVariables;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.job.ParameterUse;
import io.dkron.core.job.SecretUse;
import io.dkron.core.json.JsonNumber;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The body of the request that creates a run's container. It asks for no privilege, device or namespace of the host. */
final class ContainerDescription {
    /** Whatever the engine's default is: other drivers cannot be read back, or drop lines. Podman ignores max-file. */
    private static final Map<String, Object> LOG =
            Map.of("Type", "json-file", "Config", Map.of("max-size", "256m", "max-file", "2", "mode", "blocking"));

    private final RunContext context;
    private final ContainerConfig config;

    ContainerDescription(RunContext context, ContainerConfig config) {
        this.context = context;
        this.config = config;
    }

    /** In the container, not mounted: the engine may not see the node's files. Unique, in case /tmp is a volume. */
    static String resultFile(String name) {
        return "/tmp/" + name + ".result";
    }

    /** @param volumes with their real paths */
    Map<String, Object> json(String node, List<Volume> volumes, String network) throws RunFailure {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Image", config.image().toString());
        if (!config.entrypoint().isEmpty()) {
            json.put("Entrypoint", config.entrypoint());
        }
        if (!config.command().isEmpty()) {
            json.put(
                    "Cmd",
                    ParameterUse.words(
                            config.command(), context.order().variables().params()));
        }
        json.put("Env", environment(ContainerLabels.name(node, context.order())));
        json.put("WorkingDir", config.cwd());
        json.put("User", config.user());
        json.put("Labels", ContainerLabels.of(node, context.order(), volumes));
        json.put("Tty", false); // with a terminal the log has no frames
        json.put("StopTimeout", number(context.killGrace().toSeconds()));
        json.put("HostConfig", hostConfig(volumes, network));
        return json;
    }

    /** Each with its {@code =}: for a name alone, Podman would pass on the value in its own environment. */
    private List<String> environment(String name) throws RunFailure {
        Map<String, String> variables =
                new LinkedHashMap<>(context.order().variables().environment());
        context.traceParent().ifPresent(span -> variables.put("TRACEPARENT", span));
        config.env().forEach(variable -> variables.put(variable.getKey(), variable.getValue()));
        variables.put("ENV_JOB_NAME", context.order().job().value());
        variables.put(RunVariables.RESULT, resultFile(name));
        // Last, since the masking reads them back from the container.
        SecretUse.variables(context.order().config())
                .forEach((variable, secret) -> variables.put(
                        variable, context.order().secrets().byName().get(secret)));
        List<String> entries = variables.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
        if (entries.stream().anyMatch(entry -> entry.indexOf('\0') >= 0)) {
            throw RunFailure.notStarted("an environment variable contains NUL"); // the engine's error would quote it
        }
        return entries;
    }

    private Map<String, Object> hostConfig(List<Volume> volumes, String network) {
        Map<String, Object> host = new LinkedHashMap<>();
        host.put("NetworkMode", network);
        host.put("LogConfig", LOG);
        host.put("Mounts", volumes.stream().map(ContainerDescription::mount).toList());
        config.memory().ifPresent(bytes -> {
            host.put("Memory", number(bytes));
            host.put("MemorySwap", number(bytes)); // the sum of both, so no swap
        });
        config.nanoCpus().ifPresent(nanos -> host.put("NanoCpus", number(nanos)));
        return host;
    }

    private static Map<String, Object> mount(Volume volume) {
        return Map.of(
                "Type", "bind", "Source", volume.source(), "Target", volume.target(), "ReadOnly", !volume.writable());
    }

    private static JsonNumber number(long value) {
        return new JsonNumber(Long.toString(value));
    }
}
