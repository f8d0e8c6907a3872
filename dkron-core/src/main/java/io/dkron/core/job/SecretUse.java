package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.problem.Problems;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How configurations of executors refer to secrets: commands and containers by {@code env_secrets}, {@code VARIABLE=NAME,…}; http and grpc
 * jobs by {@code ${secret:NAME}} in {@code url}, {@code headers} and {@code body}; jobs for brokers likewise.
 * Stateless.
 */
public final class SecretUse {
    /** The key that names the variables of a shell job. */
    public static final String VARIABLES = "env_secrets";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final String BEGIN = "${secret:";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{secret:([^{}]*)}");
    private static final Map<String, List<String>> TEXTS = Map.of(
            "http",
            List.of("url", "headers", "body", "signingSecret", "previousSigningSecret"),
            "grpc",
            List.of("url", "headers", "body"),
            "kafka",
            List.of("saslUsername", "saslPassword", "message"),
            "nats",
            List.of("url", "userName", "password", "message"),
            "rabbitmq",
            List.of("url", "message.body"));

    private SecretUse() {}

    /** Whether a secret can have this name: letters, digits, dots, dashes and underscores, 128 at most. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** The secrets of a shell job, by variable. */
    public static Map<String, String> variables(Map<String, String> config) {
        Map<String, String> variables = new LinkedHashMap<>();
        ShellEnv.parse(config.getOrDefault(VARIABLES, ""))
                .forEach(entry -> variables.put(entry.getKey(), entry.getValue()));
        return variables;
    }

    /** The names that each key of a configuration refers to; keys without any are left out. */
    public static SortedMap<String, Set<String>> byKey(String executor, Map<String, String> config) {
        if (executor.equals("shell") || executor.equals(KubernetesConfig.EXECUTOR)) {
            return config.containsKey(VARIABLES)
                    ? new TreeMap<>(
                            Map.of(VARIABLES, new TreeSet<>(variables(config).values())))
                    : Collections.emptySortedMap();
        }
        SortedMap<String, Set<String>> found = new TreeMap<>();
        if (executor.equals(ContainerConfig.EXECUTOR)) {
            found.putAll(byKey("shell", config));
            String login =
                    config.getOrDefault(ContainerConfig.REGISTRY_SECRET, "").strip();
            if (!login.isEmpty()) {
                found.put(ContainerConfig.REGISTRY_SECRET, Set.of(login));
            }
        } else if (isCall(executor)) {
            for (String key : TEXTS.get(executor)) {
                String text = config.getOrDefault(key, "");
                if (text.contains(BEGIN)) {
                    found.put(
                            key,
                            REFERENCE
                                    .matcher(text)
                                    .results()
                                    .map(reference -> reference.group(1))
                                    .collect(Collectors.toCollection(TreeSet::new)));
                }
            }
        }
        return found;
    }

    /** The keys of this executor's configuration in which references are replaced. */
    static List<String> textKeys(String executor) {
        return TEXTS.getOrDefault(executor, List.of());
    }

    /** Whether the executor has the keys {@code env} and {@code env_secrets}. */
    public static boolean hasVariables(String executor) {
        return executor.equals("shell") || ContainerConfig.isContainerExecutor(executor);
    }

    private static boolean isCall(String executor) {
        return TEXTS.containsKey(executor);
    }

    /** The names of all secrets that the job refers to: those of its runs, and that of its hook. */
    public static Set<String> names(JobDefinition job) {
        Set<String> ofRuns = names(job.executor(), job.executorConfig());
        return job.get(JobFields.HOOK)
                .map(hook ->
                        Stream.concat(ofRuns.stream(), Stream.of(hook.secret())).collect(Collectors.toSet()))
                .orElse(ofRuns);
    }

    /** The names of all secrets that a run needs. */
    public static Set<String> names(String executor, Map<String, String> config) {
        Map<String, Set<String>> found = byKey(executor, config);
        return found.isEmpty()
                ? Set.of()
                : found.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Why a run with this configuration cannot have its secrets; empty if they are there, or if it needs none. A plug-in named
     * {@code docker} or {@code kubernetes} needs none, so the built-in executors ask {@link #missingForContainer}.
     */
    public static Optional<String> missing(String executor, Map<String, String> config, SecretValues values) {
        return ContainerConfig.isContainerExecutor(executor)
                ? Optional.empty()
                : values.missing(names(executor, config));
    }

    /** As {@link #missing}, for the built-in executors of containers. */
    public static Optional<String> missingForContainer(Map<String, String> config, SecretValues values) {
        return values.missing(names(ContainerConfig.EXECUTOR, config));
    }

    /** Checks the form of references. Those of a container are left to {@link ContainerConfig}. */
    public static void check(String executor, Map<String, String> config, Problems problems) {
        if (!ContainerConfig.isContainerExecutor(executor)) {
            check(executor, config, "executor_config.", problems);
        }
    }

    /** @param path precedes the keys in the fields of problems */
    static void check(String executor, Map<String, String> config, String path, Problems problems) {
        byKey(executor, config)
                .forEach((key, names) -> names.stream()
                        .filter(name -> !isName(name))
                        .forEach(name -> problems.add(path + key, "\"" + name + "\" cannot be the name of a secret")));
        if (hasVariables(executor) && config.containsKey(VARIABLES)) {
            Set<String> plain = ShellEnv.parse(config.getOrDefault("env", "")).stream()
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
            Map<String, String> variables = variables(config);
            problems.unless(
                    !variables.isEmpty() || config.get(VARIABLES).isBlank(),
                    path + VARIABLES,
                    "must be VARIABLE=NAME, or an object with names of secrets by variable");
            variables.keySet().forEach(variable -> {
                problems.unless(
                        VARIABLE.matcher(variable).matches(),
                        path + VARIABLES,
                        "\"" + variable + "\" cannot be the name of a variable: use letters, digits and underscores");
                problems.unless(
                        !plain.contains(variable), path + VARIABLES, variable + " is in env too; leave it out there");
            });
        }
    }

    /** Warns of references where nothing replaces them. */
    static void doubts(JobDefinition job, Problems doubts) {
        job.executorConfig().forEach((key, text) -> {
            if (text.contains(BEGIN)
                    && !(isCall(job.executor()) && TEXTS.get(job.executor()).contains(key))) {
                doubts.add(
                        "executor_config." + key,
                        "nothing replaces " + BEGIN + "…} in " + key
                                + (isCall(job.executor())
                                        ? ": secrets can stand in "
                                                + String.join(", ", TEXTS.get(job.executor()))
                                                        .replaceFirst(", ([^,]*)$", " and $1")
                                        : ": a process gets secrets in variables, by " + VARIABLES));
            }
        });
    }

    /** As it stands between the quotes of a JSON text. */
    static String inJson(String value) {
        String quoted = new String(Json.write(value), StandardCharsets.UTF_8);
        return quoted.substring(1, quoted.length() - 1);
    }
}
