package io.dkron.agent.log;

/**
 * Text of jobs, callers and other nodes for a line of a log: it cannot end the line, and does nothing to a terminal.
 * Stateless.
 */
public final class VisibleText {
    private VisibleText() {}

    /**
     * The text with what is no visible character shown as {@code \x1b} or {@code \u2028}: control characters, line ends,
     * and what turns the direction of writing. Tabs stay.
     */
    public static String of(String text) {
        int first = 0;
        while (first < text.length() && isVisible(text.charAt(first))) {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        StringBuilder shown = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isVisible(c)) {
                shown.append(c);
            } else {
                shown.append(String.format(c < 0x100 ? "\\x%02x" : "\\u%04x", (int) c));
            }
        }
        return shown.toString();
    }

    /** Whether a character may stand in a line as it is. */
    public static boolean isVisible(char c) {
        if (Character.isISOControl(c)) {
            return c == '\t';
        }
        return c < 0x2028
                || c != '\u2028' && c != '\u2029' && (c < '\u202a' || c > '\u202e') && (c < '\u2066' || c > '\u2069');
    }

    /** As {@link #of}, in double quotes, so that it is one value of a line. */
    public static String quoted(String text) {
        return '"' + of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /** One value of a line, in quotes only if it needs them. */
    public static String value(String text) {
        return text.matches("[\\w.-]+") ? text : quoted(text);
    }
}
