package io.dkron.agent.platform;

import io.dkron.agent.platform.CommandInterpreter.Request;
import io.dkron.core.job.ParameterUse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps values that the job's author did not write from becoming code. Unlike sh, cmd.exe expands {@code %NAME%} before it parses
 * a line, and no quoting is safe against that. So a run is refused if such a value has a special character.
 */
final class CmdValueGuard {
    private static final Pattern SPECIAL = Pattern.compile("[&|<>^\"%!()\\r\\n]");

    /** A secret is trusted, but these would cut it into parts that are not masked. */
    private static final Pattern SPECIAL_IN_SECRET = Pattern.compile("[&|<>^\"\\r\\n]");

    /** In such a line, the result of delayed expansion is parsed again. */
    private static final Pattern PARSED_TWICE = Pattern.compile(
            "(?i)(?<![|^])\\|(?!\\|)|\\b(cmd|powershell|pwsh)\\b|\\.bat\\b|\\b(call|start)\\s|\\bfor\\s+/f");

    private static final Pattern ASSIGNMENT = Pattern.compile("\\bSET\\s++\"?([^=\"]++)=(?=(.*))");
    private static final Pattern DELAYS = Pattern.compile("(?i)EnableDelayedExpansion|/v:on");
    private static final Pattern BLOCK_START = Pattern.compile("(?<![^\\s@&|(])\\(");
    private static final Pattern CMD = Pattern.compile("(?is)(.*[\\\\/])?cmd(\\.exe)?|.*\\.(bat|cmd)");
    private static final Pattern POWERSHELL = Pattern.compile("(?is)(.*[\\\\/])?(powershell|pwsh)(\\.exe)?");

    /** The variables with special characters, in upper case. */
    private final Set<String> special = new TreeSet<>();

    /** Secrets with characters that are special only in some places, by variable in upper case. */
    private final Map<String, String> fragileSecrets = new TreeMap<>();

    private final boolean commandDelays;

    /** A variable with special characters that is not a secret. */
    private final Optional<String> untrusted;

    CmdValueGuard(Request request) {
        collect(request.variables().environment(), SPECIAL);
        untrusted = special.stream().findFirst();
        collect(request.secrets(), SPECIAL_IN_SECRET);
        request.secrets().forEach((name, value) -> {
            if (SPECIAL.matcher(value).find()) {
                fragileSecrets.put(name.toUpperCase(Locale.ROOT), value);
            }
        });
        commandDelays = needsDelayedExpansion(request);
    }

    private void collect(Map<String, String> variables, Pattern characters) {
        variables.forEach((name, value) -> {
            if (characters.matcher(value).find()) {
                special.add(name.toUpperCase(Locale.ROOT));
            }
        });
    }

    boolean hasSpecialValues() {
        return !special.isEmpty() || !fragileSecrets.isEmpty();
    }

    void checkScripts(List<BatchFileScanner.Line> lines) throws CannotRunException {
        int known;
        do {
            known = special.size();
            lines.forEach(this::collectCopies);
        } while (special.size() > known);
        for (BatchFileScanner.Line line : lines) {
            checkLine(line);
        }
        checkFragileSecrets(lines);
    }

    /** Delayed expansion drops {@code !}, {@code call} drops {@code %}, and {@code )} ends a block. The rest would not be masked. */
    private void checkFragileSecrets(List<BatchFileScanner.Line> lines) throws CannotRunException {
        boolean delayed = commandDelays
                || lines.stream().anyMatch(line -> DELAYS.matcher(line.text()).find());
        Map<String, Integer> openBlocks = new HashMap<>();
        for (BatchFileScanner.Line line : lines) {
            String text = line.text().toUpperCase(Locale.ROOT);
            String unquoted = text.replaceAll("\"[^\"]*+\"", "");
            int depth = openBlocks.getOrDefault(line.source(), 0)
                    + (int) BLOCK_START.matcher(unquoted).results().count();
            openBlocks.put(
                    line.source(),
                    Math.max(
                            0,
                            depth - (int) unquoted.chars().filter(c -> c == ')').count()));
            for (Map.Entry<String, String> secret : fragileSecrets.entrySet()) {
                String name = secret.getKey();
                String value = secret.getValue();
                boolean called = value.contains("%") && text.contains("CALL ");
                if ((mentions(text, '%', name) && (called || (delayed && value.contains("!"))))
                        || (mentions(text, '!', name) && called)
                        || (mentions(unquoted, '%', name) && depth > 0 && value.contains(")"))) {
                    throw new CannotRunException(
                            "shell: cmd.exe would change the secret " + name + " in " + line.source() + "; write !"
                                    + name + "! outside of a call, or let the program read the variable");
                }
            }
        }
    }

    private void collectCopies(BatchFileScanner.Line line) {
        Matcher set = ASSIGNMENT.matcher(line.text().toUpperCase(Locale.ROOT));
        while (set.find()) {
            if (special.stream().anyMatch(name -> mentions(set.group(2), '!', name))) {
                special.add(set.group(1));
            }
        }
    }

    private void checkLine(BatchFileScanner.Line line) throws CannotRunException {
        String text = line.text().toUpperCase(Locale.ROOT);
        for (String name : special) {
            if (mentions(text, '%', name)) {
                throw refusal(
                        "%" + name + "% in " + line.source(),
                        "write !" + name + "! (delayed expansion), or let the program read the variable");
            }
            if (mentions(text, '!', name) && (PARSED_TWICE.matcher(text).find() || line.callsBatchFile())) {
                throw refusal(
                        "!" + name + "! in " + line.source(),
                        "a line with a pipe, call, start, for /f or another script is parsed twice, so let the program read the variable");
            }
        }
        if (untrusted.isPresent() && line.unread().isPresent()) {
            throw refusal(
                    untrusted.get(),
                    line.unread().get() + " in " + line.source()
                            + " could not be checked for it, so call an existing file by its full path");
        }
    }

    private static boolean mentions(String text, char delimiter, String name) {
        return text.contains(delimiter + name + delimiter) || text.contains(delimiter + name + ":");
    }

    /** Only if the command reads a value of the run in this way, since it changes the meaning of each {@code !}. */
    static boolean needsDelayedExpansion(Request request) {
        String command = request.command().toUpperCase(Locale.ROOT);
        return command.contains("!DKRON_")
                || request.secrets().keySet().stream()
                        .anyMatch(name -> mentions(command, '!', name.toUpperCase(Locale.ROOT)));
    }

    static boolean namesCmd(String word) {
        return CMD.matcher(word).matches();
    }

    /** @param words for cmd.exe or a batch file, with their references to parameters */
    static void checkArguments(Request request, List<String> words) throws CannotRunException {
        for (Map.Entry<String, String> parameter : request.variables().params().entrySet()) {
            if (SPECIAL.matcher(parameter.getValue()).find()
                    && !ParameterUse.words(words, Map.of(parameter.getKey(), ""))
                            .equals(words)) {
                throw refusal("the parameter " + parameter.getKey(), "pass it to a program instead of a batch file");
            }
        }
    }

    /** PowerShell runs its arguments as code, except those after {@code -File SCRIPT}. */
    static void checkPowerShell(List<String> words, List<String> filled) throws CannotRunException {
        boolean code = false;
        boolean restIsCode = false;
        for (int i = 0; i < words.size(); i++) {
            if (code && !words.get(i).equals(filled.get(i))) {
                throw new CannotRunException(
                        "shell: PowerShell would run a parameter as code; pass it after -File SCRIPT, or read $env:DKRON_PARAM_NAME");
            }
            restIsCode |= code && words.get(i).matches("(?i)[-/]c(om\\w*)?");
            if (code && !restIsCode && words.get(i - 1).matches("(?i)[-/]f(ile)?")) {
                return;
            }
            code |= POWERSHELL.matcher(words.get(i)).matches();
        }
    }

    private static CannotRunException refusal(String what, String advice) {
        return new CannotRunException(
                "shell: the value of " + what + " has characters that cmd.exe would run as code; " + advice);
    }
}
