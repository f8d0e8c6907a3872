package io.dkron.core.job;

import io.dkron.core.job.ContainerConfig.PullPolicy;
import io.dkron.core.job.ContainerConfig.Volume;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.text.GoBool;
import io.dkron.core.time.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a {@link ContainerConfig} or a {@link KubernetesConfig}, and finds all its problems. For one use. */
final class ContainerConfigReader {
    private static final int MAX_VOLUMES = 64;
    private static final int MAX_QUOTED = 80;
    private static final String PATH = "/[^:\"\\p{Cntrl}]*";
    private static final String BOOLEAN = "(?i)true|false|t|f|1|0";
    private static final Pattern VOLUME =
            Pattern.compile("(" + PATH + "|[A-Za-z0-9][\\w.-]+):(" + PATH + ")(?::(r[ow](?:,[zZ])?|[zZ](?:,r[ow])?))?");
    /** A comma, but not that between two options as in {@code :ro,z}. */
    private static final Pattern VOLUME_SEPARATOR =
            Pattern.compile(",(?!(?:r[ow]|[zZ])\\s*(?:,|$))|(?<!:r[ow]|:[zZ]),");

    private final Map<String, String> config;
    private final Optional<Duration> jobTimeout;
    private final Problems problems = new Problems();

    ContainerConfigReader(Map<String, String> config, Optional<Duration> jobTimeout) {
        this.config = config;
        this.jobTimeout = jobTimeout;
    }

    Validated<ContainerConfig> read() {
        refuseUnknownKeys(ContainerConfig.KEYS);
        Optional<ImageReference> image = ImageReference.parse(text("image"));
        expect(image.isPresent(), "image", "the name of an image, such as alpine:3.20");
        boolean shell = usesShell();
        boolean init = text("init").isEmpty() || GoBool.isTrue(matching("init", BOOLEAN, "true or false"));
        List<String> entrypoint = new ArrayList<>(words("entrypoint"));
        if (shell) {
            entrypoint.addAll(List.of("/bin/sh", "-c"));
        }
        List<String> command = command(shell);
        List<Map.Entry<String, String>> env = ShellEnv.parse(config.getOrDefault("env", ""));
        List<Volume> volumes = volumes();
        String cwd = matching("cwd", "/\\P{Cntrl}*", "an absolute path");
        String user = matching("user", "[\\w.$-]+(:[\\w.$-]+)?", "user or user:group");
        OptionalLong memory = size("mem_limit");
        OptionalLong sharedMemory = sharedMemory(memory);
        OptionalLong cpus = cpus();
        PullPolicy pull = pull();
        Duration startTimeout = startTimeout();
        SecretUse.check(ContainerConfig.EXECUTOR, config, "", problems);
        return problems.orValue(() -> new ContainerConfig(
                image.orElseThrow(),
                entrypoint,
                command,
                shell,
                init,
                env,
                volumes,
                cwd,
                user,
                memory,
                sharedMemory,
                cpus,
                text("network"),
                pull,
                text(ContainerConfig.REGISTRY_SECRET),
                startTimeout));
    }

    Validated<KubernetesConfig> readForKubernetes() {
        refuseUnknownKeys(KubernetesConfig.KEYS);
        matching(KubernetesConfig.NAMESPACE, KubernetesConfig.NAMESPACE_PATTERN, "the name of a namespace");
        String template = matching(
                KubernetesConfig.TEMPLATE, "[a-z0-9][a-z0-9.-]{0,252}", "the name of a PodTemplate or CronJob");
        if (text("image").isEmpty()) {
            problems.unless(!text(KubernetesConfig.TEMPLATE).isEmpty(), "image", "is required without a template");
        } else {
            expect(
                    ImageReference.parse(text("image")).isPresent(),
                    "image",
                    "the name of an image, such as alpine:3.20");
        }
        boolean shell = usesShell();
        OptionalLong memory = size("mem_limit");
        KubernetesConfig read = new KubernetesConfig(
                template,
                text("image"),
                command(shell),
                shell,
                ShellEnv.parse(config.getOrDefault("env", "")),
                memory,
                sharedMemory(memory),
                cpus(),
                startTimeout());
        SecretUse.check(KubernetesConfig.EXECUTOR, config, "", problems);
        return problems.orValue(() -> read);
    }

    private boolean usesShell() {
        return GoBool.isTrue(matching("shell", BOOLEAN, "true or false")) || config.containsKey(JobScript.KEY);
    }

    private List<String> command(boolean shell) {
        if (config.containsKey(JobScript.KEY)) {
            // An empty script must not start the image's own command.
            problems.unless(!text(JobScript.KEY).isEmpty(), JobScript.KEY, "is empty");
            JobScript.problem(config).ifPresent(why -> problems.add(JobScript.KEY, why));
            return JobScript.of(config).map(JobScript::containerCommand).stream()
                    .toList();
        }
        problems.unless(!shell || !text("command").isEmpty(), "command", "is required with shell");
        return shell ? List.of(ShellScript.unixLines(config.getOrDefault("command", ""))) : words("command");
    }

    /** Ignoring a key such as {@code read_only} would run the job with less protection than its author expects. */
    private void refuseUnknownKeys(Set<String> known) {
        config.keySet().stream()
                .filter(key -> !known.contains(key))
                .limit(JobJson.MOST_FAULTS)
                .forEach(key -> problems.add(shortened(key), "is not a key of this executor"));
    }

    private List<String> words(String key) {
        return CommandLine.parse(config.getOrDefault(key, ""), complaint(key))
                .map(CommandLine::words)
                .orElse(List.of());
    }

    private List<Volume> volumes() {
        List<Volume> volumes = new ArrayList<>();
        Set<String> targets = new HashSet<>();
        List<String> entries =
                text("volumes").isEmpty() ? List.of() : List.of(VOLUME_SEPARATOR.split(text("volumes"), -1));
        if (entries.size() > MAX_VOLUMES) {
            problems.add("volumes", "must have at most " + MAX_VOLUMES + " entries");
            return volumes;
        }
        for (String entry : entries) {
            Matcher volume = VOLUME.matcher(entry.strip());
            if (!volume.matches()) {
                problems.add(
                        "volumes",
                        "must have entries /host/path:/container/path or name:/container/path,"
                                + " optionally with :ro, :z or :ro,z, not \"" + shortened(entry) + "\"");
            } else if (!targets.add(volume.group(2))) {
                problems.add("volumes", "has two entries for " + shortened(volume.group(2)));
            } else {
                String options = Optional.ofNullable(volume.group(3)).orElse("");
                volumes.add(new Volume(
                        volume.group(1), volume.group(2), !options.contains("ro"), options.replaceAll("[^zZ]", "")));
            }
        }
        return volumes;
    }

    /** Files in {@code /dev/shm} count as the container's memory. */
    private OptionalLong sharedMemory(OptionalLong memory) {
        OptionalLong shared = size("shm_size");
        expect(shared.orElse(0) <= memory.orElse(Long.MAX_VALUE), "shm_size", "at most mem_limit, which includes it");
        return shared;
    }

    private OptionalLong size(String key) {
        return text(key).isEmpty()
                ? OptionalLong.empty()
                : ByteSize.parse(text(key), complaint(key)).stream()
                        .mapToLong(Long::longValue)
                        .findFirst();
    }

    private OptionalLong cpus() {
        String text = text("cpus");
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        long nanos = text.matches("\\d{1,4}(\\.\\d{1,9})?|\\.\\d{1,9}")
                ? new BigDecimal(text).movePointRight(9).longValueExact()
                : 0;
        expect(nanos >= 10_000_000, "cpus", "a number from 0.01, such as 1.5");
        return OptionalLong.of(nanos);
    }

    private PullPolicy pull() {
        String policy = matching("pull", "missing|always|never", "missing, always or never");
        return policy.isEmpty() ? PullPolicy.MISSING : PullPolicy.valueOf(policy.toUpperCase(Locale.ROOT));
    }

    private Duration startTimeout() {
        if (text("start_timeout").isEmpty()) {
            Duration afterJobTimeout = ContainerConfig.START_TIMEOUT.plus(jobTimeout.orElse(Duration.ZERO));
            return afterJobTimeout.compareTo(GoDuration.MAX) < 0 ? afterJobTimeout : GoDuration.MAX;
        }
        Optional<Duration> timeout = GoDuration.parse(text("start_timeout"))
                .filter(time -> time.toSeconds() >= 1 && time.compareTo(Duration.ofDays(1)) <= 0);
        expect(timeout.isPresent(), "start_timeout", "a duration from 1s to 24h");
        return timeout.orElse(ContainerConfig.START_TIMEOUT);
    }

    /** The value; empty if there is none, or if it does not match. */
    private String matching(String key, String pattern, String expected) {
        boolean fits = text(key).isEmpty() || text(key).matches(pattern);
        expect(fits, key, expected);
        return fits ? text(key) : "";
    }

    private void expect(boolean fits, String key, String expected) {
        problems.unless(fits, key, "must be " + expected + ", not \"" + shortened(text(key)) + "\"");
    }

    private Consumer<String> complaint(String key) {
        return why -> problems.add(key, "is invalid: " + why);
    }

    private String text(String key) {
        return config.getOrDefault(key, "").strip();
    }

    private static String shortened(String text) {
        return text.length() <= MAX_QUOTED ? text : text.substring(0, MAX_QUOTED) + "…";
    }
}
