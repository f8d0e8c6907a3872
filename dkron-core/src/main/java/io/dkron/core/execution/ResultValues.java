package io.dkron.core.execution;

import io.dkron.core.job.SecretValues;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values that a run hands on to its followers. Each can be the value of an environment variable.
 *
 * @param warning why some or all values were dropped, in one line and without any of their text; usually empty
 */
public record ResultValues(SortedMap<String, String> values, String warning) {
    public static final ResultValues NONE = new ResultValues(new TreeMap<>(), "");

    /** The size of the largest result file. */
    public static final int MAX_BYTES = 32 << 10;

    private static final Pattern KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");
    private static final Pattern ENTRY = Pattern.compile("(" + KEY + ")(?:=(.*)|<<(.+))", Pattern.DOTALL);
    private static final String TOO_LARGE = "it is larger than " + (MAX_BYTES >> 10) + " KiB";

    public ResultValues {
        values = RunInput.copyOf(values);
        Objects.requireNonNull(warning, "warning");
    }

    /** No values, for this reason. */
    public static ResultValues dropped(String reason) {
        return new ResultValues(new TreeMap<>(), "dropped: " + reason);
    }

    /**
     * Reads a result file: lines {@code KEY=value}, or {@code KEY<<END}, the lines of the value, and a line {@code END}. Nothing is
     * unquoted or trimmed. Blank lines are skipped; other lines are skipped with a warning.
     *
     * @param file needs no more than one byte beyond {@link #MAX_BYTES}
     */
    public static ResultValues parse(byte[] file) {
        return parse(file, SecretValues.NONE);
    }

    /** As {@link #parse(byte[])}, with secrets masked. A value is skipped if a secret overlaps its key. */
    public static ResultValues parse(byte[] file, SecretValues secrets) {
        if (file.length > MAX_BYTES) {
            return dropped(TOO_LARGE);
        }
        Optional<String> text = decoded(file).filter(all -> all.indexOf('\0') < 0);
        if (text.isEmpty()) {
            return dropped("it is not UTF-8 text");
        }
        List<String> lines = List.of(text.get().split("\n", -1));
        // Whole lines are masked, since a secret can span key and value. Masking keeps the line breaks.
        List<String> masked = List.of(secrets.masked(text.get()).split("\n", -1));
        SortedMap<String, String> values = byVariable();
        String warning = "";
        for (int i = 0; i < lines.size(); i++) {
            Matcher entry = ENTRY.matcher(lines.get(i));
            if (!entry.matches()) {
                if (warning.isEmpty() && !lines.get(i).isBlank()) {
                    warning = "line " + (i + 1) + " was skipped: it is not KEY=value";
                }
                continue;
            }
            boolean oneLine = entry.group(2) != null;
            int end = oneLine ? i : i + lines.subList(i, lines.size()).indexOf(entry.group(3));
            if (end < i) {
                warning = "line " + (i + 1) + " and all after it were skipped: its delimiter does not follow";
                break;
            }
            String prefix = entry.group(1) + (oneLine ? "=" : "<<");
            if (!masked.get(i).startsWith(prefix)) {
                warning = "a value was skipped: its key contains a secret";
            } else if (oneLine) {
                values.put(entry.group(1), masked.get(i).substring(prefix.length()));
            } else {
                values.put(entry.group(1), String.join("\n", masked.subList(i + 1, end)));
            }
            i = end;
        }
        return new ResultValues(inNaturalOrder(values), warning);
    }

    /** Values from another source than a file, under the same rules. */
    public static ResultValues of(Map<String, String> given) {
        SortedMap<String, String> values = byVariable();
        long bytes = 0;
        String warning = "";
        for (Map.Entry<String, String> entry : given.entrySet()) {
            bytes += entry.getKey().length() + 1L + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
            if (KEY.matcher(entry.getKey()).matches() && entry.getValue().indexOf('\0') < 0) {
                values.put(entry.getKey(), entry.getValue());
            } else {
                warning = "a value was skipped: keys have letters, digits and _, and values have no NUL";
            }
        }
        return bytes > MAX_BYTES ? dropped(TOO_LARGE) : new ResultValues(inNaturalOrder(values), warning);
    }

    public boolean isNone() {
        return values.isEmpty() && warning.isEmpty();
    }

    /** About as many bytes as it takes in a message. */
    public int size() {
        return values.entrySet().stream()
                .mapToInt(
                        entry -> entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length + 8)
                .sum();
    }

    /** Keys that differ only in case become one variable, so the last value counts. */
    private static SortedMap<String, String> byVariable() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    private static SortedMap<String, String> inNaturalOrder(Map<String, String> values) {
        return new TreeMap<>(values);
    }

    private static Optional<String> decoded(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "ResultValues[" + values.size() + " values]";
    }
}
