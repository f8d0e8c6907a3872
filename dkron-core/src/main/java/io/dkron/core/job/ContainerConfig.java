package io.dkron.core.job;

import io.dkron.core.problem.Validated;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The configuration of a job for the built-in executor {@code docker}. A plug-in can have the same name and other keys,
 * so a problem here is a warning when the job is saved, and an error only when it runs.
 *
 * @param entrypoint empty for that of the image
 * @param command empty for that of the image
 * @param shell whether {@code entrypoint} ends with a shell, and {@code command} is its script
 * @param init false if the job's program must be the container's first process
 * @param cwd empty for that of the image; likewise {@code user}
 * @param memory in bytes
 * @param sharedMemory the size of {@code /dev/shm} in bytes
 * @param nanoCpus in billionths of a core
 * @param network empty for the node's default
 * @param registrySecret name of the secret with the registry's login; empty for none
 */
public record ContainerConfig(
        ImageReference image,
        List<String> entrypoint,
        List<String> command,
        boolean shell,
        boolean init,
        List<Map.Entry<String, String>> env,
        List<Volume> volumes,
        String cwd,
        String user,
        OptionalLong memory,
        OptionalLong sharedMemory,
        OptionalLong nanoCpus,
        String network,
        PullPolicy pull,
        String registrySecret,
        Duration startTimeout) {
    public static final String EXECUTOR = "docker";
    public static final String REGISTRY_SECRET = "registry_secret";
    /** Where containers and pods have their workspace. */
    public static final String WORKSPACE_PATH = "/dkron-workspace";
    /** The default {@code start_timeout} of a job without a timeout. */
    public static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    /** All keys of {@code executor_config}. */
    public static final Set<String> KEYS = Set.of(
            "image",
            JobScript.KEY,
            "command",
            "shell",
            "init",
            "entrypoint",
            "env",
            SecretUse.VARIABLES,
            "volumes",
            "cwd",
            "user",
            "mem_limit",
            "shm_size",
            "cpus",
            "network",
            "pull",
            REGISTRY_SECRET,
            "start_timeout");

    /** When the image is fetched from its registry. */
    public enum PullPolicy {
        MISSING,
        ALWAYS,
        NEVER
    }

    /**
     * A named volume, or a file or folder of the host, in the container.
     *
     * @param source the name, or an absolute path on the host
     * @param target in the container
     * @param relabel for SELinux: {@code z} to share it, {@code Z} for this container alone; empty to leave its label
     */
    public record Volume(String source, String target, boolean writable, String relabel) {
        public Volume(String source, String target, boolean writable) {
            this(source, target, writable, "");
        }

        public boolean isNamed() {
            return !source.startsWith("/");
        }
    }

    public ContainerConfig {
        entrypoint = List.copyOf(entrypoint);
        command = List.copyOf(command);
        env = List.copyOf(env);
        volumes = List.copyOf(volumes);
    }

    /** Whether this is {@code docker} or {@code kubernetes}. Only some nodes have these, and a plug-in can take their names. */
    public static boolean isContainerExecutor(String executor) {
        return executor.equals(EXECUTOR) || executor.equals(KubernetesConfig.EXECUTOR);
    }

    /** Reads {@code executor_config}. The fields of problems are its keys. */
    public static Validated<ContainerConfig> parse(Map<String, String> config) {
        return parse(config, Optional.empty());
    }

    /** @param jobTimeout the job's own {@code timeout}, which the default {@code start_timeout} must not cut */
    public static Validated<ContainerConfig> parse(Map<String, String> config, Optional<Duration> jobTimeout) {
        return new ContainerConfigReader(config, jobTimeout).read();
    }

    @Override
    public String toString() {
        return "ContainerConfig[" + image + "]";
    }
}
