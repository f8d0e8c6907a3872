package io.dkron.core.job;

import io.dkron.core.json.Json;
import io.dkron.core.json.JsonNumber;
import io.dkron.core.problem.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The environment variables of a shell job, {@code env} in its configuration: {@code A=1,B=2}, or a JSON object of
 * strings, which allows all names and values. Stateless.
 *
 * <p>In the first form, a part between commas that does not start with a name and {@code =} belongs to the value before
 * it.
 *
 * <p>A configuration contains only texts, so an object is stored as JSON text. A leading NUL tells it from the
 * form with commas wherever it is stored or sent. The API does not show it.
 */
public final class ShellEnv {
    private static final String MARK = "\0";
    private static final String NAME = "[\\p{L}_][\\p{L}\\p{N}_.-]*";
    private static final Pattern VARIABLE = Pattern.compile("\\s*(" + NAME + ")=(.*)", Pattern.DOTALL);
    private static final Pattern NEXT_LINE = Pattern.compile("\\s*+" + NAME + "=[^=\\s].*+");
    private static final int MOST_DOUBTS = 5;
    private static final String HINT = "; to be sure, write env as a JSON object: {\"NAME\": \"value\"}";

    private ShellEnv() {}

    /** The variables in their order; the last one of the same name counts. */
    public static List<Map.Entry<String, String>> parse(String text) {
        return variables(text).orElseGet(() -> split(text, doubt -> {}));
    }

    /** Warns of ambiguous text and says how to avoid it. The warnings never contain a value. */
    static void doubts(String text, Consumer<String> doubt) {
        if (variables(text).isEmpty()) {
            if (text.strip().startsWith("{")) {
                doubt.accept("env starts with { but is not a JSON object of strings: it is read as NAME=value,…");
            }
            List<String> doubts = new ArrayList<>();
            split(text, doubts::add);
            doubts.stream().limit(MOST_DOUBTS).forEach(doubt);
        }
    }

    /**
     * Converts a value from a client to the text to store.
     *
     * @return the value itself if it is neither text nor object
     */
    static Object stored(Object sent, Consumer<String> problem) {
        if (sent instanceof String text) {
            return !text.startsWith(MARK) && variables(text).isPresent() ? MARK + text : text;
        }
        if (!(sent instanceof Map)) {
            return sent;
        }
        Map<String, Object> object = new LinkedHashMap<>();
        Json.object(sent)
                .forEach((name, value) -> scalar(value)
                        .ifPresentOrElse(
                                text -> object.put(name, text),
                                () -> problem.accept(
                                        "must contain only strings: " + name + " is " + Json.kind(value))));
        object.keySet().stream()
                .filter(name -> !isName(name))
                .forEach(name -> problem.accept("\"" + name + "\" is not a valid name of a variable"));
        return plain(object).orElseGet(() -> MARK + new String(Json.write(object), StandardCharsets.UTF_8));
    }

    /** The form {@code A=1,B=2}; empty if it would be ambiguous. */
    private static Optional<String> plain(Map<String, Object> object) {
        StringBuilder text = new StringBuilder();
        List<Map.Entry<String, String>> entries = new ArrayList<>();
        object.forEach((name, value) -> {
            text.append(text.length() == 0 ? "" : ",").append(name).append('=').append(value);
            entries.add(Map.entry(name, value.toString()));
        });
        List<String> doubts = new ArrayList<>();
        boolean same =
                object.values().stream().noneMatch(value -> value.toString().contains(","))
                        && split(text.toString(), doubts::add).equals(entries);
        return same && doubts.isEmpty() ? Optional.of(text.toString()) : Optional.empty();
    }

    /** The configuration as the API returns it. */
    static SortedMap<String, String> shown(SortedMap<String, String> config) {
        if (!config.getOrDefault("env", "").startsWith(MARK)) {
            return config;
        }
        SortedMap<String, String> shown = new TreeMap<>(config);
        shown.computeIfPresent("env", (key, text) -> text.substring(MARK.length()));
        return Collections.unmodifiableSortedMap(shown);
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.indexOf('=') < 0 && name.indexOf('\0') < 0;
    }

    private static Optional<String> scalar(Object value) {
        return value instanceof String || value instanceof JsonNumber || value instanceof Boolean
                ? Optional.of(value instanceof JsonNumber number ? number.text() : value.toString())
                : Optional.empty();
    }

    /** The variables of a JSON object of strings; empty if the text is anything else. */
    private static Optional<List<Map.Entry<String, String>>> variables(String text) {
        String json = text.startsWith(MARK) ? text.substring(MARK.length()) : text;
        if (!json.stripLeading().startsWith("{")) {
            return Optional.empty();
        }
        List<Map.Entry<String, String>> variables = new ArrayList<>();
        try {
            for (Map.Entry<String, Object> entry :
                    Json.readObject(json.getBytes(StandardCharsets.UTF_8)).entrySet()) {
                Optional<String> value = scalar(entry.getValue());
                if (value.isEmpty() || !isName(entry.getKey())) {
                    return Optional.empty();
                }
                variables.add(Map.entry(entry.getKey(), value.get()));
            }
            return Optional.of(variables);
        } catch (MalformedInputException e) {
            return Optional.empty(); // read as A=1,B=2; doubts() warns of it
        }
    }

    private static List<Map.Entry<String, String>> split(String text, Consumer<String> doubt) {
        List<Map.Entry<String, String>> variables = new ArrayList<>();
        String name = "";
        StringBuilder value = new StringBuilder();
        StringBuilder blank = new StringBuilder(); // empty parts, which belong to the value only if more of it follows
        for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            Matcher variable = VARIABLE.matcher(part);
            boolean first = name.isEmpty() && part.indexOf('=') > 0; // the first variable may have any name
            if (variable.matches() || first) {
                boolean named = variable.matches();
                String next = named ? variable.group(1) : part.substring(0, part.indexOf('='));
                if (!name.isEmpty()) {
                    checkEnd(name, value, blank, next, doubt);
                    variables.add(Map.entry(name, value.toString()));
                }
                name = next;
                value = new StringBuilder(named ? variable.group(2) : part.substring(next.length() + 1));
                blank.setLength(0);
            } else if (part.isBlank()) {
                blank.append(',').append(part);
            } else if (name.isEmpty()) {
                doubt.accept("env does not start with NAME=: the text before the first variable is ignored");
            } else {
                value.append(blank).append(',').append(part);
                blank.setLength(0);
            }
        }
        if (!name.isEmpty()) {
            checkEnd(name, value, blank, "", doubt);
            variables.add(Map.entry(name, value.toString()));
        }
        return variables;
    }

    /** @param next the variable that follows; empty for none */
    private static void checkEnd(
            String name, CharSequence value, CharSequence blank, String next, Consumer<String> doubt) {
        if (blank.length() > 0) {
            doubt.accept("the comma at the end of " + name + " in env is dropped" + HINT);
        }
        if (value.toString()
                .lines()
                .skip(1)
                .anyMatch(line -> NEXT_LINE.matcher(line).matches())) {
            doubt.accept(
                    name + " in env has several lines, and a later one starts with NAME=: commas separate variables,"
                            + " line breaks do not" + HINT);
        }
        Optional<String> inner = next.isEmpty() ? Optional.empty() : inner(value.toString());
        if (inner.filter(i -> hasLowerCase(i) == hasLowerCase(next)).isPresent()) {
            doubt.accept("in env, " + next + " may be a variable or part of " + name + ": it is treated as a variable"
                    + HINT);
        }
    }

    /**
     * The last name in the value, such as {@code ou} in {@code ou=people}. Takes one pass, since values can be long.
     */
    private static Optional<String> inner(String value) {
        int end = value.length();
        for (int at = value.lastIndexOf('='); at > 0; at = value.lastIndexOf('=', at - 1)) {
            boolean assigns =
                    at + 1 < end && value.charAt(at + 1) != '=' && !Character.isWhitespace(value.charAt(at + 1));
            int from = at;
            while (from > 0 && isOfName(value.charAt(from - 1))) {
                from--;
            }
            String name = value.substring(from, at);
            if (assigns && name.chars().anyMatch(Character::isLetter)) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static boolean isOfName(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '.' || c == '-';
    }

    private static boolean hasLowerCase(String name) {
        return name.codePoints().anyMatch(Character::isLowerCase);
    }
}
