package io.dkron.core.notification;

import java.util.List;
import java.util.regex.Pattern;

/** Cuts users' texts for messages. Lengths count UTF-16 units, and no cut splits a character. Stateless. */
final class TextExcerpts {
    private static final String CUT = "…";

    /** Colours and other sequences for terminals, and all control characters but tab and line feed. */
    private static final Pattern CONTROL = Pattern.compile("\\e\\[[0-?]*+[ -/]*+[@-~]|[\\p{Cc}&&[^\\t\\n]]");

    private TextExcerpts() {}

    /** The text without control characters. A carriage return, as of a progress bar, ends a line. */
    static String plain(String text) {
        return CONTROL.matcher(text.replace("\r\n", "\n").replace('\r', '\n')).replaceAll("");
    }

    /** The {@link #plain} text in one line. */
    static String line(String text) {
        return plain(text).replaceAll("\\R", " ").strip();
    }

    /** The start of the text, of that length at most. */
    static String start(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        int end = max - CUT.length();
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + CUT;
    }

    /** The last {@link #plain} lines, which together with their line feeds have that length at most. */
    static List<String> lastLines(String text, int lines, int max) {
        String tail = text.stripTrailing();
        if (tail.length() > max) {
            int start = tail.length() - max + CUT.length();
            tail = CUT + tail.substring(Character.isLowSurrogate(tail.charAt(start)) ? start + 1 : start);
        }
        List<String> all = plain(tail).lines().toList();
        return all.subList(Math.max(0, all.size() - lines), all.size());
    }
}
