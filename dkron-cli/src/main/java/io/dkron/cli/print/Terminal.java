package io.dkron.cli.print;

import io.dkron.agent.platform.Platform;
import java.io.Console;
import java.util.Map;

/**
 * Describes the standard streams.
 *
 * @param person whether a person reads the output and can answer questions
 * @param colour whether to print colours
 */
public record Terminal(boolean person, boolean colour) {
    /** Not a terminal, but a file or a pipe. */
    public static final Terminal NONE = new Terminal(false, false);

    private static final String RESET = "\u001b[0m";

    /**
     * The streams of this process. There is a person if both input and output are a terminal, and colours unless
     * NO_COLOR is set.
     */
    public static Terminal here(Map<String, String> environment) {
        boolean person = isAttached();
        String no = environment.getOrDefault("NO_COLOR", "");
        return new Terminal(
                person,
                person
                        && no.isEmpty()
                        && !"dumb".equals(environment.get("TERM"))
                        && Platform.terminalHasColours(environment));
    }

    public static boolean isAttached() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    public String green(String text) {
        return colour ? "\u001b[32m" + text + RESET : text;
    }

    public String red(String text) {
        return colour ? "\u001b[31m" + text + RESET : text;
    }

    public String bold(String text) {
        return colour ? "\u001b[1m" + text + RESET : text;
    }
}
