package io.dkron.core.execution;

import io.dkron.core.job.SecretValues;
import io.dkron.core.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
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

    static final Pattern KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");

    private static final String NOTE = "result: ";
    private static final String DROPPED = "dropped: ";
    private static final String TOO_LARGE = "it is larger than " + (MAX_BYTES >> 10) + " KiB";

    public ResultValues {
        values = SortedMaps.copyOf(values);
        Objects.requireNonNull(warning, "warning");
    }

    /** No values, for this reason. */
    public static ResultValues dropped(String reason) {
        return new ResultValues(new TreeMap<>(), DROPPED + reason);
    }

    /** The warning as one of an execution's {@code processor_errors}; empty if there is none. */
    public Optional<String> note() {
        return warning.isEmpty() ? Optional.empty() : Optional.of(NOTE + warning);
    }

    /** Whether this is the {@link #note} of a result that was dropped as a whole. */
    public static boolean isNoteOfDrop(String note) {
        return note.startsWith(NOTE + DROPPED);
    }

    /**
     * Reads a result file in the format of {@link ResultFileParser}.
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
        Optional<String> text = decode(file);
        if (text.isEmpty()) {
            return dropped("it is not UTF-8 text");
        }
        if (text.get().getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) { // UTF-16 can be the shorter form
            return dropped(TOO_LARGE);
        }
        return new ResultFileParser(text.get(), secrets).parse();
    }

    /** The text of a result file in any encoding of Unicode; empty if it is not text. */
    public static Optional<String> decode(byte[] file) {
        return SavedText.decode(file)
                .<Optional<String>>match(Optional::of, problems -> Optional.empty())
                .filter(text -> text.indexOf('\0') < 0);
    }

    /** Values from another source than a file, under the same rules. */
    public static ResultValues of(Map<String, String> given) {
        Builder values = new Builder();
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
        return bytes > MAX_BYTES ? dropped(TOO_LARGE) : values.build(warning);
    }

    /** @param further is added to the present warning; may be empty */
    public ResultValues withWarning(String further) {
        return further.isEmpty()
                ? this
                : new ResultValues(values, warning.isEmpty() ? further : warning + "; " + further);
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

    /** Collects values. Keys that differ only in case become one variable, so the last value counts. */
    static final class Builder {
        private final TreeMap<String, String> byVariable = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        private String collision = "";

        void put(String key, String value) {
            byVariable.put(key, value);
            String first = byVariable.ceilingKey(key);
            if (collision.isEmpty() && !key.equals(first)) {
                collision = "the keys " + first + " and " + key + " become the same variable: the last value counts";
            }
        }

        ResultValues build(String warning) {
            SortedMap<String, String> inNaturalOrder = new TreeMap<>();
            inNaturalOrder.putAll(byVariable);
            return new ResultValues(inNaturalOrder, warning).withWarning(collision);
        }
    }

    @Override
    public String toString() {
        return "ResultValues[" + values.size() + " values]";
    }
}
