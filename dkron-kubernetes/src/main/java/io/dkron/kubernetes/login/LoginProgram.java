package io.dkron.kubernetes.login;

import static io.dkron.kubernetes.login.KubeConfig.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.process.Programs;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.ExecEnvVar;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the {@code exec} of a user once. The client's own support mixes standard error into the result, and has no timeout.
 *
 * @see "https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins"
 */
final class LoginProgram {
    private static final Logger LOG = System.getLogger(LoginProgram.class.getName());
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(System::nanoTime);
    private static final List<String> VERSIONS =
            List.of("client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1");
    private static final int MAX_OUTPUT_BYTES = 1 << 20;
    private static final int MAX_ERROR_BYTES = 4 << 10;

    /** A long word, or the value after a label such as {@code token=} or {@code Bearer}. */
    private static final Pattern POSSIBLE_SECRET = Pattern.compile(
            "[\\w+/=.~-]{16,}|(?i)(?<=token|secret|password|bearer)(?:[\"']?\\s*[=:]|(?<=bearer))\\s*\\S+");

    private final KubeConfig config;
    private final ExecConfig exec;
    private final String name;
    private final Executor threads;

    LoginProgram(KubeConfig config, Executor threads) {
        this.config = config;
        this.exec = config.user().getExec();
        this.name = "the login program " + text(exec.getCommand());
        this.threads = threads;
    }

    /** For messages. */
    String name() {
        return name;
    }

    /** @param attempt when it completes, the program and its descendants are killed; nothing else limits the wait */
    ApiCredential run(ApiEndpoint endpoint, CompletableFuture<?> attempt) throws LoginException, InterruptedException {
        Process process = start(endpoint);
        var unused = attempt.whenComplete((result, failure) -> kill(process));
        CompletableFuture<String> errors = CompletableFuture.supplyAsync(() -> tail(process.getErrorStream()), threads);
        try (InputStream stdout = process.getInputStream()) {
            process.getOutputStream().close();
            byte[] output = stdout.readNBytes(MAX_OUTPUT_BYTES);
            if (output.length == MAX_OUTPUT_BYTES) {
                throw new LoginException(name + " has printed 1 MiB or more");
            }
            int status = process.waitFor();
            if (status != 0) {
                if (!attempt.isDone()) { // otherwise it was killed
                    // A child of the program can keep the stream open.
                    log(
                            status,
                            errors.completeOnTimeout("", 1, TimeUnit.SECONDS).join());
                }
                throw new LoginException(name + " has failed with exit status " + status + "; see the node's log");
            }
            return parse(new String(output, UTF_8));
        } catch (IOException e) {
            throw new LoginException("the output of " + name + " cannot be read: " + e.getMessage());
        }
    }

    private Process start(ApiEndpoint endpoint) throws LoginException {
        if (text(exec.getCommand()).isEmpty()) {
            throw new LoginException("exec has no command");
        }
        if (!VERSIONS.contains(text(exec.getApiVersion()))) {
            throw new LoginException(name + " has the apiVersion \"" + text(exec.getApiVersion()) + "\"; supported are "
                    + String.join(" and ", VERSIONS));
        }
        if (!List.of("", "Never", "IfAvailable").contains(text(exec.getInteractiveMode()))) {
            throw new LoginException(name + " has the interactiveMode " + exec.getInteractiveMode()
                    + ", but a node has no terminal; use Never or IfAvailable");
        }
        List<String> words = new ArrayList<>(Objects.requireNonNullElse(exec.getArgs(), List.of()));
        boolean onPath = Path.of(exec.getCommand()).getParent() == null;
        words.add(
                0,
                onPath
                        ? exec.getCommand()
                        : config.file().resolveSibling(exec.getCommand()).toString());
        ProcessBuilder program = Programs.command(words);
        variables().forEach(variable -> program.environment().put(variable.getName(), text(variable.getValue())));
        program.environment().put("KUBERNETES_EXEC_INFO", execInfo(endpoint));
        try {
            return Programs.start(program);
        } catch (IOException e) {
            throw new LoginException((name + " cannot be started: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage() + ". "
                            + text(exec.getInstallHint()))
                    .strip());
        }
    }

    private Stream<ExecEnvVar> variables() {
        return Stream.ofNullable(exec.getEnv()).flatMap(List::stream);
    }

    private String execInfo(ApiEndpoint endpoint) {
        Map<String, Object> spec = Boolean.TRUE.equals(exec.getProvideClusterInfo())
                ? Map.of("interactive", false, "cluster", clusterInfo(endpoint))
                : Map.of("interactive", false);
        return Serialization.asJson(Map.of("apiVersion", exec.getApiVersion(), "kind", "ExecCredential", "spec", spec));
    }

    private Map<String, Object> clusterInfo(ApiEndpoint endpoint) {
        Cluster cluster = config.cluster();
        Map<String, Object> info = new HashMap<>();
        info.put("server", cluster.getServer());
        info.put("tls-server-name", cluster.getTlsServerName());
        info.put("insecure-skip-tls-verify", cluster.getInsecureSkipTlsVerify());
        info.put("proxy-url", cluster.getProxyUrl());
        info.put("disable-compression", cluster.getDisableCompression());
        info.put(
                "certificate-authority-data",
                Base64.getEncoder().encodeToString(endpoint.authorities().getBytes(UTF_8)));
        Stream.ofNullable(cluster.getExtensions())
                .flatMap(List::stream)
                .filter(extension -> "client.authentication.k8s.io/exec".equals(extension.getName()))
                .forEach(extension -> info.put("config", extension.getExtension()));
        info.values().removeIf(value -> value == null || value.equals(""));
        return info;
    }

    /** The parent first, so that a script does not go on to its next step. */
    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Reads to the end, so that the program never blocks. */
    private static String tail(InputStream errors) {
        try (errors) {
            String before = "";
            String last = "";
            boolean cut = false;
            for (byte[] part; (part = errors.readNBytes(MAX_ERROR_BYTES)).length > 0; ) {
                cut = !before.isEmpty();
                before = last;
                last = new String(part, UTF_8);
            }
            // The rest of a secret at the cut would not be recognised.
            return cut ? (before + last).replaceFirst("^.*", "") : before + last;
        } catch (IOException e) {
            return "(cannot be read: " + e.getMessage() + ")";
        }
    }

    /** Masking can only guess, so readers of jobs never get this text. */
    private void log(int status, String errors) {
        if (WARNINGS.allows(name)) {
            String masked = variables()
                    .map(variable -> text(variable.getValue()))
                    .filter(value -> value.length() >= 4)
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .reduce(errors, (text, value) -> text.replace(value, "***"));
            LOG.log(
                    Level.WARNING,
                    "login program failed command={0} exit={1} stderr={2}",
                    VisibleText.value(exec.getCommand()),
                    status,
                    VisibleText.quoted(
                            POSSIBLE_SECRET.matcher(masked).replaceAll("***").strip()));
        }
    }

    private ApiCredential parse(String output) throws LoginException {
        Map<?, ?> result = KubeConfig.unmarshal(output, Map.class)
                .filter(parsed -> field(parsed, "kind").equals("ExecCredential"))
                .orElseThrow(() -> new LoginException(name + " has printed no ExecCredential"));
        if (!field(result, "apiVersion").equals(exec.getApiVersion())) {
            throw new LoginException(name + " has printed another apiVersion than " + exec.getApiVersion());
        }
        Map<?, ?> status = result.get("status") instanceof Map<?, ?> fields ? fields : Map.of();
        String token = field(status, "token");
        ApiCredential credential = new ApiCredential(
                token.isEmpty() ? "" : ApiCredential.bearer(token, "the token of " + name),
                field(status, "clientCertificateData"),
                field(status, "clientKeyData"),
                expiry(field(status, "expirationTimestamp")));
        if (credential.isEmpty()
                || credential.certificate().isEmpty() != credential.key().isEmpty()) {
            throw new LoginException(name + " has printed neither a token nor a certificate with its key");
        }
        return credential;
    }

    private Instant expiry(String timestamp) throws LoginException {
        try {
            return timestamp.isEmpty()
                    ? Instant.MAX
                    : OffsetDateTime.parse(timestamp).toInstant();
        } catch (DateTimeParseException e) {
            throw new LoginException(name + " has printed an expirationTimestamp that is not in RFC 3339 form");
        }
    }

    private static String field(Map<?, ?> fields, String key) {
        return fields.get(key) instanceof String value ? value : "";
    }
}
