package io.dkron.core.text;

import java.util.regex.Pattern;

/** Quotes a value for a command in a message. Advice gets pasted into shells, and nodes and migrated jobs can have any name. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\w.:-]+");

    private ShellWord() {}

    public static String of(Object value) {
        String text = value.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
