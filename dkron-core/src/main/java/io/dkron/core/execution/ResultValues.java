package io.dkron.core.execution;

import io.dkron.core.job.SecretValues;
import io.dkron.core.json.Json;
import io.dkron.core.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The values that a run hands on to its followers, or the reason why it has none. A result is whole or invalid, never
 * partial. Each value can be that of an environment variable.
 *
 * @param fault why the result is invalid, in one line and without any value; usually empty. It fails a run that would have
 *     succeeded: see {@link RunReport#with}
 */
public record ResultValues(SortedMap<String, String> values, String fault) {
    public static final ResultValues NONE = new ResultValues(new TreeMap<>(), "");

    /** The size of the largest result file. */
    public static final int MAX_BYTES = 32 << 10;

    static final Pattern KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");
    static final String KEY_RULE = "a key has up to 128 letters, digits and _, and does not begin with a digit";

    private static final String NOTE = "result: ";
    private static final String TOO_LARGE =
            "it is larger than " + (MAX_BYTES >> 10) + " KiB; store the data elsewhere and pass on its name";
    private static final int MAX_QUOTED_KEY = 40;

    public ResultValues {
        // Agents of 1.0.0 report the valid part of a result together with its fault.
        values = SortedMaps.copyOf(fault.isEmpty() ? values : Collections.emptySortedMap());
    }

    public static ResultValues invalid(String fault) {
        return new ResultValues(new TreeMap<>(), fault);
    }

    /** The fault as one of an execution's {@code processor_errors}; empty if there is none. */
    public Optional<String> note() {
        return fault.isEmpty() ? Optional.empty() : Optional.of(NOTE + fault);
    }

    /** Whether this is the {@link #note} of an invalid result. */
    public static boolean isNote(String note) {
        return note.startsWith(NOTE);
    }

    /**
     * Reads a result file in the format of {@link ResultFileParser}.
     *
     * @param file needs no more than one byte beyond {@link #MAX_BYTES}
     */
    public static ResultValues parse(byte[] file) {
        return parse(file, SecretValues.NONE);
    }

    /** As {@link #parse(byte[])}. A file with one of these secrets is invalid, since masking would hand on a wrong value. */
    public static ResultValues parse(byte[] file, SecretValues secrets) {
        if (file.length > MAX_BYTES) {
            return invalid(TOO_LARGE);
        }
        return SavedText.decode(file)
                .match(
                        text -> parseText(text, secrets),
                        problems -> invalid(problems.get(0).message()));
    }

    private static ResultValues parseText(String text, SecretValues secrets) {
        if (text.indexOf('\0') >= 0) {
            return invalid("line " + lineAt(text, text.indexOf('\0')) + " contains NUL: write the whole file as UTF-8");
        }
        int secret = Arrays.mismatch(text.toCharArray(), secrets.masked(text).toCharArray());
        if (secret >= 0) {
            return invalid("line " + lineAt(text, secret)
                    + " contains a secret; leave it out, and give the secret to the job that needs it");
        }
        return new ResultFileParser(text).parse();
    }

    private static long lineAt(String text, int index) {
        return 1 + text.chars().limit(index).filter(c -> c == '\n').count();
    }

    /** The text of a result file, as {@link SavedText} reads it; empty if it is not text. */
    public static Optional<String> decode(byte[] file) {
        return SavedText.decode(file)
                .<Optional<String>>match(Optional::of, problems -> Optional.empty())
                .filter(text -> text.indexOf('\0') < 0);
    }

    /** Values from another source than a file, under the same rules. */
    public static ResultValues of(Map<String, String> given) {
        Map<String, String> keysByVariable = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        long bytes = 0;
        for (Map.Entry<String, String> entry : given.entrySet()) {
            String key = entry.getKey();
            if (!KEY.matcher(key).matches()) {
                return invalid("the key " + quoted(key) + " is invalid; " + KEY_RULE);
            }
            if (entry.getValue().indexOf('\0') >= 0) {
                return invalid("the value of " + key + " contains NUL");
            }
            String other = keysByVariable.put(key, key);
            if (other != null) {
                return invalid("the keys " + other + " and " + key + " differ only in case, and become one variable");
            }
            bytes += key.length() + 1L + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes > MAX_BYTES ? invalid(TOO_LARGE) : new ResultValues(new TreeMap<>(given), "");
    }

    private static String quoted(String key) {
        String start = key.codePoints()
                .limit(MAX_QUOTED_KEY)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        return new String(Json.write(start), StandardCharsets.UTF_8);
    }

    /** About as many bytes as it takes in a message. */
    public int size() {
        return values.entrySet().stream()
                .mapToInt(
                        entry -> entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length + 8)
                .sum();
    }

    @Override
    public String toString() {
        return "ResultValues[" + values.size() + " values]";
    }
}
