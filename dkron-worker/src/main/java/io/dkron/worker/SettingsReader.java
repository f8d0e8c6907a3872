package io.dkron.worker;

import io.dkron.client.DkronClient;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads the settings {@code dkron.*}, which mean the same with every framework, and reports all problems at once. */
final class SettingsReader {
    static final String LOCAL = "dkron.mode is local";

    private final Function<String, Optional<String>> settings;
    private final List<String> problems = new ArrayList<>();
    private String app = "app"; // stand-ins, so that the other settings can be checked too
    private String servers = "http://localhost";
    private Path workspaceDir = Path.of("");
    private boolean local;

    SettingsReader(Function<String, Optional<String>> settings) {
        this.settings = settings;
    }

    DkronWorker.Builder read() {
        required("dkron.app", "billing", value -> app = DkronWorker.Builder.checkedApp(value));
        optional("dkron.mode", this::mode);
        if (!local) {
            required("dkron.servers", "http://localhost:8080, or set dkron.mode=local", this::servers);
        }
        DkronWorker.Builder builder = DkronWorker.builder(app, servers);
        optional("dkron.token", builder::token);
        optional("dkron.version", builder::version);
        optional("dkron.slots", value -> builder.slots(number(value)));
        optional("dkron.shutdown-timeout", value -> builder.shutdownTimeout(duration(value)));
        optional("dkron.capture-logs", value -> builder.captureLogs(level(value)));
        if (isSet("dkron.workspace-volume") || isSet("dkron.workspace-dir")) {
            required("dkron.workspace-dir", "/mnt/scratch", value -> workspaceDir = Path.of(value));
            required("dkron.workspace-volume", "scratch", value -> builder.workspaces(value, workspaceDir));
        }
        throwProblems();
        return local ? builder.local() : builder;
    }

    boolean isLocal() {
        optional("dkron.mode", this::mode);
        throwProblems();
        return local;
    }

    DkronClient client() {
        if (settings.apply("dkron.enabled")
                .filter(value -> value.strip().matches("(?i)false|off|no|0"))
                .isPresent()) {
            return DkronClient.offline("dkron.enabled is false");
        } else if (isLocal()) {
            return DkronClient.offline(LOCAL);
        } else if (!optional("dkron.servers", this::servers)) {
            return DkronClient.offline("dkron.servers is not set");
        }
        DkronClient.Builder builder = DkronClient.builder(servers);
        optional("dkron.token", builder::token);
        throwProblems();
        return builder.build();
    }

    private void throwProblems() {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("invalid settings for Dkron:\n  " + String.join("\n  ", problems));
        }
    }

    private void servers(String text) {
        DkronClient.builder(text);
        servers = text;
    }

    private void mode(String text) {
        local = text.equalsIgnoreCase("local");
        if (!local && !text.equalsIgnoreCase("cluster")) {
            throw new IllegalArgumentException("must be cluster or local, not \"" + text + "\"");
        }
    }

    private static Level level(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "off", "false" -> Level.OFF; // YAML reads off as false
            case "error" -> Level.ERROR;
            case "warn", "warning" -> Level.WARNING;
            case "info" -> Level.INFO;
            case "debug" -> Level.DEBUG;
            case "trace" -> Level.TRACE;
            default ->
                throw new IllegalArgumentException(
                        "must be off, error, warn, info, debug or trace, not \"" + text + "\"");
        };
    }

    private boolean isSet(String key) {
        return optional(key, value -> {});
    }

    private void required(String key, String example, Consumer<String> setter) {
        if (!optional(key, setter)) {
            problems.add(key + ": is missing; set it to a value such as " + example);
        }
    }

    private boolean optional(String key, Consumer<String> setter) {
        Optional<String> value = settings.apply(key).map(String::strip).filter(text -> !text.isEmpty());
        try {
            value.ifPresent(setter);
        } catch (IllegalArgumentException e) {
            problems.add(key + ": " + e.getMessage());
        }
        return value.isPresent();
    }

    private static int number(String text) {
        if (!text.matches("-?[0-9]{1,9}")) {
            throw new IllegalArgumentException("must be a whole number, not \"" + text + "\"");
        }
        return Integer.parseInt(text);
    }

    /** {@code 1m30s} is ISO 8601 without its prefix. */
    private static Duration duration(String text) {
        try {
            if (text.matches("[0-9]{1,9}ms")) {
                return Duration.ofMillis(Long.parseLong(text.substring(0, text.length() - 2)));
            }
            return Duration.parse(text.startsWith("P") ? text : "PT" + text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("must be a duration such as 20s or 1m30s, not \"" + text + "\"", e);
        }
    }
}
