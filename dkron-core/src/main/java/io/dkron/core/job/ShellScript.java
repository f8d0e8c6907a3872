package io.dkron.core.job;

import java.util.regex.Pattern;

/** The text of shell scripts. Stateless. */
public final class ShellScript {
    private static final Pattern UNIX_END = Pattern.compile("(?<!\\r)\\n");

    private static final Pattern SEPARATOR = Pattern.compile("(?<!\\|)\\|(?!\\|)|[;\\n]");

    private ShellScript() {}

    /** Whether the text has a pipe, a semicolon or a line break, after which a shell goes on despite a failure. */
    public static boolean hasSeveralCommands(String text) {
        return SEPARATOR.matcher(text.strip()).find();
    }

    /**
     * Converts Windows line ends, which a shell does not understand, if all lines have them. Otherwise the script stays
     * unchanged, since the carriage returns may be intended.
     */
    public static String unixLines(String script) {
        return UNIX_END.matcher(script).find() ? script : script.replaceAll("\\r(?=\\n|\\z)", "");
    }

    /** The first line, from 1, that still ends with a carriage return after {@link #unixLines}; 0 if there is none. */
    static int strayReturn(String script) {
        String[] lines = unixLines(script).split("\\n", -1);
        for (int i = 0; i < lines.length; i++) {
            if (lines[i].endsWith("\r")) {
                return i + 1;
            }
        }
        return 0;
    }
}
