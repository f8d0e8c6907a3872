package io.dkron.core.job;

import io.dkron.core.problem.Validated;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The configuration of a job for the built-in executor {@code kubernetes}. As with {@link ContainerConfig}, a plug-in can have
 * the same name, so a problem here is a warning when the job is saved, and an error only when it runs.
 *
 * @param template name of a PodTemplate or CronJob; empty for none
 * @param image empty for that of the template
 * @param command the script if {@code shell} is set; empty for the command of the template or image
 * @param memory in bytes
 * @param sharedMemory the size of {@code /dev/shm} in bytes
 * @param nanoCpus in billionths of a core
 */
public record KubernetesConfig(
        String template,
        String image,
        List<String> command,
        boolean shell,
        List<Map.Entry<String, String>> env,
        OptionalLong memory,
        OptionalLong sharedMemory,
        OptionalLong nanoCpus,
        Duration startTimeout) {
    public static final String EXECUTOR = "kubernetes";
    public static final String NAMESPACE = "namespace";
    public static final String TEMPLATE = "template";
    public static final String NAMESPACE_PATTERN = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";

    /** All keys of {@code executor_config}. */
    public static final Set<String> KEYS = Set.of(
            "image",
            JobScript.KEY,
            "command",
            "shell",
            "env",
            SecretUse.VARIABLES,
            "mem_limit",
            "shm_size",
            "cpus",
            "start_timeout",
            NAMESPACE,
            TEMPLATE);

    public KubernetesConfig {
        command = List.copyOf(command);
        env = List.copyOf(env);
    }

    /** Reads {@code executor_config}. The fields of problems are its keys. */
    public static Validated<KubernetesConfig> parse(Map<String, String> config) {
        return parse(config, Optional.empty());
    }

    /** @param jobTimeout the job's own {@code timeout}, which the default {@code start_timeout} must not cut */
    public static Validated<KubernetesConfig> parse(Map<String, String> config, Optional<Duration> jobTimeout) {
        Map<String, String> converted = new TreeMap<>(config); // users of Kubernetes write 512Mi and 500m
        for (String name : List.of("mem_limit", "shm_size")) {
            converted.computeIfPresent(name, (key, size) -> size.strip().replaceFirst("(?<=\\d[KMGT])i$", "B"));
        }
        converted.computeIfPresent(
                "cpus",
                (key, cpus) -> cpus.strip().matches("\\d{1,7}m")
                        ? new BigDecimal(cpus.strip().replace("m", ""))
                                .movePointLeft(3)
                                .toPlainString()
                        : cpus);
        return new ContainerConfigReader(converted, jobTimeout).readForKubernetes();
    }

    @Override
    public String toString() {
        return "KubernetesConfig[" + (image.isEmpty() ? template : image) + "]";
    }
}
