package io.dkron.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command that runs without a shell, split into words at white space. {@code '…'} is literal. Elsewhere a backslash
 * makes the next character literal, also in {@code "…"}. Nothing is expanded.
 *
 * @param words the program and its arguments
 * @param unexpanded what a shell would have expanded, such as {@code $HOME} and {@code *}: the first five, without
 *     duplicates
 */
public record CommandLine(List<String> words, List<String> unexpanded) {
    private static final String INVALID = "invalid command line string: ";
    private static final int MOST_TOLD = 5;
    private static final Pattern EXPANSION =
            Pattern.compile("\\$(?:\\w{1,40}|[?$#@*!-]|\\{[^}]{0,40}\\}?|\\()|`|\\*|(?<!\\S)~");

    private static final Pattern CMD_EXPANSION = Pattern.compile("%[A-Za-z_]\\w{2,80}%");

    public CommandLine {
        words = List.copyOf(words);
        unexpanded = List.copyOf(unexpanded);
    }

    /** Splits the line. Empty if it is invalid, after one call of {@code complain} with the reason and what to do. */
    public static Optional<CommandLine> parse(String line, Consumer<String> complain) {
        return parse(new Splitter(line, false), complain);
    }

    /** As {@link #parse}, but as on Windows, backslashes are literal unless a double quote follows them. */
    public static Optional<CommandLine> parseForWindows(String line, Consumer<String> complain) {
        return parse(new Splitter(line, true), complain);
    }

    private static Optional<CommandLine> parse(Splitter splitter, Consumer<String> complain) {
        Optional<String> fault = splitter.split();
        fault.ifPresent(complain);
        return fault.isPresent() ? Optional.empty() : Optional.of(new CommandLine(splitter.words, splitter.unexpanded));
    }

    /** One pass over a line. */
    private static final class Splitter {
        private final String line;
        private final boolean windows;
        private final Matcher expansion;
        private final List<String> words = new ArrayList<>();
        private final List<String> unexpanded = new ArrayList<>();
        private final StringBuilder word = new StringBuilder();
        private int at;

        Splitter(String line, boolean windows) {
            this.windows = windows;
            this.line = line;
            this.expansion = (windows ? CMD_EXPANSION : EXPANSION).matcher(line).useTransparentBounds(true);
        }

        /** @return what is wrong, if anything */
        Optional<String> split() {
            boolean inWord = false;
            for (; at < line.length(); at++) {
                char c = line.charAt(at);
                if (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
                    if (inWord) {
                        endWord();
                        inWord = false;
                    }
                    continue;
                }
                inWord = true;
                Optional<String> fault = take(c);
                if (fault.isPresent()) {
                    return fault;
                }
            }
            if (inWord) {
                endWord();
            }
            return Optional.empty();
        }

        private void endWord() {
            words.add(word.toString());
            word.setLength(0);
        }

        /** Takes a run of backslashes. Before a quote each pair gives one, and a single one makes the quote literal. */
        private void takeWindowsBackslashes() {
            int end = at;
            while (end < line.length() && line.charAt(end) == '\\') {
                end++;
            }
            int count = end - at;
            boolean beforeQuote = line.startsWith("\"", end);
            word.append("\\".repeat(beforeQuote ? count / 2 : count));
            at = end - 1;
            if (beforeQuote && count % 2 == 1) {
                word.append(line.charAt(++at));
            }
        }

        private Optional<String> take(char c) {
            if (windows && c == '\\') {
                takeWindowsBackslashes();
                return Optional.empty();
            }
            switch (c) {
                case '\'', '"' -> {
                    return quoted(c);
                }
                case '\\' -> {
                    if (++at == line.length()) {
                        return Optional.of(INVALID + "a single \\ at the end");
                    }
                    word.append(line.charAt(at));
                }
                case '(', ')', ';', '&', '|', '<', '>' -> {
                    return Optional.of("'" + c + "' needs a shell: set \"shell\": \"true\", or quote it");
                }
                default -> {
                    note();
                    word.append(c);
                }
            }
            return Optional.empty();
        }

        private Optional<String> quoted(char quote) {
            for (at++; at < line.length(); at++) {
                char c = line.charAt(at);
                if (c == quote) {
                    return Optional.empty();
                }
                if (windows && quote == '"' && c == '\\') {
                    takeWindowsBackslashes();
                    continue;
                }
                if (quote == '"') {
                    if (c == '\\') {
                        if (++at == line.length()) {
                            break;
                        }
                        c = line.charAt(at);
                    } else if (c != '*' && c != '~') { // a shell leaves these alone here too
                        note();
                    }
                }
                word.append(c);
            }
            return Optional.of(INVALID + "the last " + quote + " is not closed");
        }

        /** Records the text at this position if a shell would expand it. */
        private void note() {
            if (unexpanded.size() < MOST_TOLD
                    && expansion.region(at, line.length()).lookingAt()) {
                String found = expansion.group().equals("$(") ? "$(…)" : expansion.group();
                if (!unexpanded.contains(found)) {
                    unexpanded.add(found);
                }
            }
        }
    }

    @Override
    public String toString() {
        return "CommandLine[" + words.size() + " words]";
    }
}
