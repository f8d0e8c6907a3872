package io.dkron.cli.launch;

import io.dkron.agent.log.StandardStream;
import io.dkron.agent.log.VisibleText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.logging.Level;

/**
 * The console of a node. Prints one line for each event on standard output, as text or as JSON with the keys
 * {@code time}, {@code level}, {@code msg} and {@code node}, and the facts of the message. Safe for many threads.
 */
final class Console {
    private final Consumer<String> out;
    private final boolean json;
    private final String node;

    Console(boolean json, String node) {
        this(StandardStream.OUT::println, json, node);
    }

    Console(Consumer<String> out, boolean json, String node) {
        this.out = out;
        this.json = json;
        this.node = node;
    }

    /** Prints an event; line breaks in it are escaped. */
    void print(Instant time, Level level, String message) {
        out.accept(line(time, level, message));
    }

    void info(String message) {
        print(Instant.now(), Level.INFO, message);
    }

    void error(String message) {
        print(Instant.now(), Level.SEVERE, message);
    }

    String line(Instant time, Level level, String message) {
        String at = time.truncatedTo(ChronoUnit.MILLIS).toString();
        if (json) {
            return "{\"time\":\"" + at + "\",\"level\":\"" + word(level) + "\",\"msg\":\"" + escaped(message, true)
                    + "\",\"node\":\"" + escaped(node, true) + "\"" + facts(message) + "}";
        }
        return at + " " + String.format("%-5s", word(level).toUpperCase(Locale.ROOT)) + " " + escaped(message, false);
    }

    private static String facts(String message) {
        StringBuilder fields = new StringBuilder();
        LogFacts.of(message).forEach((key, value) -> fields.append(",\"" + key + "\":\"" + escaped(value, true) + '"'));
        return fields.toString();
    }

    /** Says on standard error why the node does not start. */
    void refuse(String reason) {
        System.err.println(json ? line(Instant.now(), Level.SEVERE, reason) : "dkron: " + reason);
    }

    private static String word(Level level) {
        if (level.intValue() >= Level.SEVERE.intValue()) {
            return "error";
        }
        if (level.intValue() >= Level.WARNING.intValue()) {
            return "warn";
        }
        return level.intValue() >= Level.INFO.intValue() ? "info" : "debug";
    }

    private static String escaped(String text, boolean quotes) {
        StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\t' -> escaped.append("\\t");
                case '"' -> escaped.append(quotes ? "\\\"" : "\"");
                case '\\' -> escaped.append(quotes ? "\\\\" : "\\");
                default -> {
                    if (!VisibleText.isVisible(c)) {
                        escaped.append(String.format("\\u%04x", (int) c));
                    } else {
                        escaped.append(c);
                    }
                }
            }
        }
        return escaped.toString();
    }
}
