package io.dkron.cli.launch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The facts in a message of the log: {@code key=value} or {@code key="some words"}. Stateless. */
final class LogFacts {
    private static final Pattern FACT =
            Pattern.compile("(?<= )([a-z][a-z0-9_-]*)=(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\S*?)[:,;]?(?=\\s|$))");

    private LogFacts() {}

    /** Of equal keys the first counts. None takes the place of a key that every line has. */
    static Map<String, String> of(String message) {
        Map<String, String> facts = new LinkedHashMap<>();
        FACT.matcher(message)
                .results()
                .forEach(fact -> facts.putIfAbsent(
                        key(fact.group(1)),
                        fact.group(2) == null ? fact.group(3) : fact.group(2).replaceAll("\\\\([\"\\\\])", "$1")));
        return facts;
    }

    private static String key(String written) {
        return switch (written) {
            case "node" -> "member";
            case "time", "level", "msg" -> "its_" + written;
            default -> written;
        };
    }
}
