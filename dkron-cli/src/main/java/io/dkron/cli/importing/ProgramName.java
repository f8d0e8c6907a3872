package io.dkron.cli.importing;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Guesses which program does the work of a shell command, past its conditions and wrappers. Stateless. */
final class ProgramName {
    private static final int MAX_LENGTH = 40;
    private static final int MAX_NESTING = 2;

    /** Commands that only check or prepare something. */
    private static final Set<String> PREPARATIONS =
            words("[ [[ test cd command which type hash sleep export source . set umask ulimit true : for exit mkdir");

    /** Words that are followed by the real command. */
    private static final Set<String> PREFIXES =
            words("if then elif else fi while until do done ! { } exec eval time env"
                    + " nice ionice nohup setsid timeout flock sudo chronic cronic run-one systemd-cat bundle");

    private static final Pattern INTERPRETER =
            Pattern.compile("(ba|da|k|z)?sh|(python|php|perl|ruby|node|java)[0-9.]*");
    private static final Pattern NO_PROGRAM = Pattern.compile("(?s)\\w+=.*|-.*|[0-9.]+[smhd]?|[0-9]*[<>].*");

    private ProgramName() {}

    private static Set<String> words(String text) {
        return Set.of(text.split(" "));
    }

    /** Lower-case letters, digits, {@code -} and {@code _}; never empty. */
    static String of(String script) {
        String name = find(script, 0).orElseGet(() -> baseName(script.strip()));
        return name.substring(0, Math.min(name.length(), MAX_LENGTH));
    }

    private static Optional<String> find(String script, int depth) {
        return commands(script).stream()
                .flatMap(command -> program(command, depth).stream())
                .findFirst();
    }

    private static Optional<String> program(List<String> words, int depth) {
        String prefix = "";
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            String file = word.substring(word.lastIndexOf('/') + 1);
            boolean hasNext = i + 1 < words.size();
            if (PREPARATIONS.contains(file) || word.equals("-e") && prefix.equals("perl")) {
                return Optional.empty();
            } else if (word.equals("-c") && (prefix.endsWith("sh") || prefix.startsWith("flock")) && hasNext) {
                return depth < MAX_NESTING ? find(words.get(i + 1), depth + 1) : Optional.empty();
            } else if (word.equals("-u") && prefix.equals("sudo")) {
                i++;
            } else if (PREFIXES.contains(file) || INTERPRETER.matcher(file).matches()) {
                prefix = file;
            } else if (!NO_PROGRAM.matcher(word).matches()) {
                if (!prefix.equals("flock")) {
                    return Optional.of(baseName(file.equals("run-parts") ? directory(words) : file.replace(' ', '-')));
                }
                prefix = "flock FILE";
            }
        }
        return Optional.empty();
    }

    /** The program's name without its directory and extension. */
    private static String baseName(String command) {
        String program = command.split("\\s", 2)[0].toLowerCase(Locale.ROOT);
        String name = program.substring(program.lastIndexOf('/') + 1)
                .replaceAll("\\..*", "")
                .replaceAll("[^a-z0-9_-]", "");
        return name.isEmpty() ? "job1" : name;
    }

    /** {@code cron-daily} for {@code run-parts /etc/cron.daily}. */
    private static String directory(List<String> words) {
        return words.get(words.size() - 1).replaceFirst("/$", "").replace('.', '-');
    }

    /** The simple commands as lists of words, without their quotes. A substitution stays within its word. */
    private static List<List<String>> commands(String script) {
        List<List<String>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        StringBuilder word = new StringBuilder();
        char quote = 0;
        int substitutions = 0;
        char previous = ' ';
        for (char c : (script + " ").toCharArray()) {
            if (previous == '\\' && quote != '\'') {
                word.append(c);
                previous = ' ';
                continue;
            }
            if (quote != 0 ? c == quote : c == '\'' || c == '"' || c == '`') {
                quote = quote == 0 ? c : 0;
            } else if (quote == 0 && (substitutions > 0 || c == '(' && previous == '$')) {
                substitutions += c == '(' ? 1 : c == ')' ? -1 : 0;
                word.append(c);
            } else if (quote != 0 || " \t;&|()".indexOf(c) < 0 || c == '&' && previous == '>') {
                word.append(c);
            } else {
                if (!word.isEmpty()) {
                    commands.get(commands.size() - 1).add(word.toString());
                    word.setLength(0);
                }
                if (!Character.isWhitespace(c)) {
                    commands.add(new ArrayList<>());
                }
            }
            previous = c;
        }
        return commands;
    }
}
