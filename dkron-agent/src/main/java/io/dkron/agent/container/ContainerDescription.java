package io.dkron.agent.container;

import io.dkron.core.execution.RunVariables;
import io.dkron.core.executor.RunContext;
import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.job.SecretUse;
import io.dkron.core.json.JsonNumber;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The body of the request that creates a run's container. It asks for no privilege, device or namespace of the host. */
final class ContainerDescription {
    /** In the container's root, which is never a volume: so no other container sees it, and it ends with this one. */
    static final String PAYLOAD_FILE = "dkron-payload.json";

    private final RunContext context;
    private final ContainerConfig config;
    private final ContainerCommand command;
    private final EngineTraits engine;

    ContainerDescription(RunContext context, ContainerConfig config, EngineJson image, EngineTraits engine) {
        this.context = context;
        this.config = config;
        this.command =
                new ContainerCommand(config, image, context.order().variables().params());
        this.engine = engine;
    }

    /** In the container, not mounted: the engine may not see the node's files. Unique, in case /tmp is a volume. */
    static String resultFile(String name) {
        return "/tmp/" + name + ".result";
    }

    static String retryFile(String name) {
        return "/tmp/" + name + ".retry";
    }

    /** @param volumes with their real paths */
    Map<String, Object> json(ContainerHost host, List<Volume> volumes, String network) throws RunFailure {
        String node = host.node();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Image", config.image().toString());
        String name = ContainerLabels.name(node, context.order());
        List<String> words = command.words(name, engine);
        if (!words.isEmpty()) {
            json.put("Entrypoint", words.subList(0, 1));
            json.put("Cmd", words.subList(1, words.size()));
        }
        json.put("Env", environment(name));
        json.put("WorkingDir", config.cwd());
        json.put("User", config.user());
        json.put("Labels", ContainerLabels.of(node, context.order(), volumes));
        json.put("Tty", false); // with a terminal the log has no frames
        json.put("StopSignal", command.stopSignal());
        json.put("StopTimeout", number(context.killGrace().toSeconds()));
        json.put(
                "HostConfig",
                hostConfig(
                        Stream.concat(volumes.stream(), workspace(host.policy()).stream())
                                .toList(),
                        network));
        return json;
    }

    /** The node has chosen its path, so {@link MountGuard} need not allow it. */
    private Optional<Volume> workspace(ContainerPolicy policy) {
        return Optional.ofNullable(context.order().variables().run().get(RunVariables.WORKSPACE))
                .map(path -> new Volume(path, ContainerConfig.WORKSPACE_PATH, true, policy.relabel() ? "z" : ""));
    }

    /** Each with its {@code =}: for a name alone, Podman would pass on the value in its own environment. */
    private List<String> environment(String name) throws RunFailure {
        Map<String, String> variables =
                new LinkedHashMap<>(context.order().variables().environment());
        variables.replace(RunVariables.WORKSPACE, ContainerConfig.WORKSPACE_PATH);
        context.traceParent().ifPresent(span -> variables.put("TRACEPARENT", span));
        if (context.order().variables().isTask()) {
            variables.put(RunVariables.PAYLOAD, "/" + PAYLOAD_FILE);
        }
        if (hasInit()) {
            variables.putAll(ContainerCommand.INIT_VARIABLES);
        }
        config.env().forEach(variable -> variables.put(variable.getKey(), variable.getValue()));
        variables.put("ENV_JOB_NAME", context.order().job().value());
        variables.put(RunVariables.RESULT, resultFile(name));
        variables.put(RunVariables.RETRY, retryFile(name));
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

    private boolean hasInit() {
        return engine.hasInit() && command.wantsInit();
    }

    private Map<String, Object> hostConfig(List<Volume> volumes, String network) {
        Map<String, Object> host = new LinkedHashMap<>();
        host.put("NetworkMode", network);
        host.put("Init", hasInit());
        host.put("LogConfig", engine.logConfig());
        // Only Binds can relabel. Mounts are safer for paths: the engine does not create a source that is missing.
        Map<Boolean, List<Volume>> asMount = volumes.stream()
                .collect(Collectors.partitioningBy(
                        volume -> !volume.isNamed() && volume.relabel().isEmpty()));
        host.put(
                "Mounts",
                asMount.get(true).stream().map(ContainerDescription::mount).toList());
        host.put(
                "Binds",
                asMount.get(false).stream().map(ContainerDescription::bind).toList());
        config.memory().ifPresent(bytes -> {
            host.put("Memory", number(bytes));
            host.put("MemorySwap", number(bytes)); // the sum of both, so no swap
        });
        config.sharedMemory().ifPresent(bytes -> host.put("ShmSize", number(bytes)));
        config.nanoCpus().ifPresent(nanos -> host.put("NanoCpus", number(nanos)));
        return host;
    }

    private static Map<String, Object> mount(Volume volume) {
        return Map.of(
                "Type", "bind", "Source", volume.source(), "Target", volume.target(), "ReadOnly", !volume.writable());
    }

    private static String bind(Volume volume) {
        return volume.source() + ":" + volume.target() + (volume.writable() ? ":rw" : ":ro")
                + (volume.relabel().isEmpty() ? "" : "," + volume.relabel());
    }

    private static JsonNumber number(long value) {
        return new JsonNumber(Long.toString(value));
    }
}
