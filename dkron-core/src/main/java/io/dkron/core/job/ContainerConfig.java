package io.dkron.core.job;

import io.dkron.core.executor.ConfigKey;
import io.dkron.core.problem.Validated;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The configuration of a job for the built-in executor {@code docker}. A plug-in can have the same name and other keys,
 * so a problem here is a warning when the job is saved, and an error only when it runs.
 *
 * @param entrypoint empty for that of the image
 * @param command empty for that of the image
 * @param cwd empty for that of the image; likewise {@code user}
 * @param memory in bytes
 * @param nanoCpus in billionths of a core
 * @param network empty for the node's default
 * @param registrySecret name of the secret with the registry's login; empty for none
 */
public record ContainerConfig(
        ImageReference image,
        List<String> entrypoint,
        List<String> command,
        List<Map.Entry<String, String>> env,
        List<Volume> volumes,
        String cwd,
        String user,
        OptionalLong memory,
        OptionalLong nanoCpus,
        String network,
        PullPolicy pull,
        String registrySecret,
        Duration startTimeout) {
    public static final String EXECUTOR = "docker";
    public static final String REGISTRY_SECRET = "registry_secret";

    /** When the image is fetched from its registry. */
    public enum PullPolicy {
        MISSING,
        ALWAYS,
        NEVER
    }

    /**
     * A file or folder of the host in the container.
     *
     * @param source on the host
     * @param target in the container
     */
    public record Volume(String source, String target, boolean writable) {}

    public ContainerConfig {
        entrypoint = List.copyOf(entrypoint);
        command = List.copyOf(command);
        env = List.copyOf(env);
        volumes = List.copyOf(volumes);
    }

    /** Reads {@code executor_config}. The fields of problems are its keys. */
    public static Validated<ContainerConfig> parse(Map<String, String> config) {
        return new ContainerConfigReader(config).read();
    }

    /** The keys, in the order in which to display them. */
    public static List<ConfigKey> keys() {
        return List.of(
                new ConfigKey("image", true, false, "The image, such as alpine:3.20 or registry.example.com/app:7."),
                key("command", "What to run; by default the image's own command."),
                key("shell", "Run the command by the image's /bin/sh -c; otherwise it is split into words."),
                key("entrypoint", "Program and arguments before the command, in place of the image's."),
                new ConfigKey(
                        "env",
                        false,
                        true,
                        "K=V,K2=V2, added to the environment; or a JSON object, for values with commas."),
                key(
                        SecretUse.VARIABLES,
                        "VARIABLE=NAME,… or a JSON object: variables that hold secrets, by their names."),
                key("volumes", "host:container,… with :ro for read-only; the node's container-mounts must allow them."),
                key("cwd", "Working directory in the container."),
                key("user", "user or user:group in the container, as names or numbers."),
                key("mem_limit", "Limit of memory, such as 512MB; the container is killed above it."),
                key("cpus", "How many cores it may use, such as 0.5."),
                key("network", "One of the node's container-networks; by default the first."),
                key("pull", "When to pull the image: missing (the default), always or never."),
                key(REGISTRY_SECRET, "Name of a secret that holds user:password for the image's registry."),
                key(
                        "start_timeout",
                        "How long pulling and starting may take, and the engine may be away; 5m by default."));
    }

    private static ConfigKey key(String name, String text) {
        return new ConfigKey(name, false, false, text);
    }
}
