package io.dkron.core.executor;

import io.dkron.core.job.ContainerConfig;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.job.SecretUse;
import java.util.List;

/** Describes the keys of the built-in executors of containers. Servers offer them also if only agents have these. */
public final class ContainerKeys {
    private ContainerKeys() {}

    /** The keys of {@code docker}, in the order in which to display them. */
    public static List<ConfigKey> all() {
        return List.of(
                new ConfigKey("image", true, false, "The image, such as alpine:3.20 or registry.example.com/app:7."),
                key(JobScript.KEY, JobScript.HELP),
                key("command", "What to run in place of a script; by default the image's own command."),
                key("shell", "Run the command by the image's /bin/sh -c; otherwise it is split into words."),
                key("init", "false if the program must be the container's first process; true by default."),
                key("entrypoint", "Program and arguments before the command, in place of the image's."),
                new ConfigKey(
                        "env",
                        false,
                        true,
                        "K=V,K2=V2, added to the environment; or a JSON object, for values with commas."),
                key(
                        SecretUse.VARIABLES,
                        "VARIABLE=NAME,… or a JSON object: variables that hold secrets, by their names."),
                key("volumes", "path:/target or name:/target,… with :ro for read-only; the node must allow them."),
                key("cwd", "Working directory in the container."),
                key("user", "user or user:group in the container, as names or numbers."),
                key("mem_limit", "Limit of memory, such as 512MB; the container is killed above it."),
                key("shm_size", "Size of /dev/shm, such as 1GB; what it holds counts towards mem_limit."),
                key("cpus", "How many cores it may use, such as 0.5."),
                key("network", "One of the node's container-networks; by default the first."),
                key("pull", "When to pull the image: missing (the default), always or never."),
                key(
                        ContainerConfig.REGISTRY_SECRET,
                        "Name of a secret that holds user:password for the image's registry."),
                key(
                        "start_timeout",
                        "How long pulling and starting may take, and the engine may be away. Empty: 5m more than the job's timeout."));
    }

    /** The keys of {@code kubernetes}, in the order in which to display them. */
    public static List<ConfigKey> kubernetes() {
        return List.of(
                key("image", "The image, such as alpine:3.20; required without a template."),
                shared(JobScript.KEY),
                key(
                        "command",
                        "What to run in place of a script; by default the command of the template or the image."),
                shared("shell"),
                key(
                        KubernetesConfig.NAMESPACE,
                        "One of the node's kubernetes-namespaces; by default the first that all jobs may use."),
                key(
                        KubernetesConfig.TEMPLATE,
                        "A PodTemplate or CronJob in that namespace, for all other settings of the pod."),
                shared("env"),
                shared(SecretUse.VARIABLES),
                shared("mem_limit"),
                shared("shm_size"),
                shared("cpus"),
                key(
                        "start_timeout",
                        "How long scheduling, pulling and starting may take, and the API may be away. Empty: 5m more than the job's timeout."));
    }

    private static ConfigKey shared(String name) {
        return all().stream().filter(key -> key.name().equals(name)).findFirst().orElseThrow();
    }

    private static ConfigKey key(String name, String text) {
        return new ConfigKey(name, false, false, text);
    }
}
