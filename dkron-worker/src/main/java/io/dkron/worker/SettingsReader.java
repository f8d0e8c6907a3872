package io.dkron.worker;

import io.dkron.client.DkronClient;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads the settings {@code dkron.*}, which mean the same with every framework, and reports all problems at once. */
final class SettingsReader {
    private final Function<String, Optional<String>> settings;
    private final List<String> problems = new ArrayList<>();
    private String app = "app"; // stand-ins, so that the other settings can be checked too
    private String servers = "http://localhost";

    SettingsReader(Function<String, Optional<String>> settings) {
        this.settings = settings;
    }

    DkronWorker.Builder read() {
        required("dkron.app", "billing", value -> app = DkronWorker.Builder.checkedApp(value));
        required("dkron.servers", "http://localhost:8080", value -> {
            DkronClient.builder(value);
            servers = value;
        });
        DkronWorker.Builder builder = DkronWorker.builder(app, servers);
        optional("dkron.token", builder::token);
        optional("dkron.version", builder::version);
        optional("dkron.slots", value -> builder.slots(number(value)));
        optional("dkron.shutdown-timeout", value -> builder.shutdownTimeout(duration(value)));
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("invalid settings for Dkron:\n  " + String.join("\n  ", problems));
        }
        return builder;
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
