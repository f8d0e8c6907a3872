package io.dkron.agent.platform;

import io.dkron.agent.platform.CommandInterpreter.Request;
import io.dkron.core.job.ParameterUse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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

    private static final Pattern CMD = Pattern.compile("(?is)(.*[\\\\/])?cmd(\\.exe)?|.*\\.(bat|cmd)");
    private static final Pattern POWERSHELL = Pattern.compile("(?is)(.*[\\\\/])?(powershell|pwsh)(\\.exe)?");

    /** The variables with special characters, in upper case. */
    private final Set<String> special = new TreeSet<>();

    CmdValueGuard(Request request) {
        collect(request.variables().environment(), SPECIAL);
        collect(request.secrets(), SPECIAL_IN_SECRET);
    }

    private void collect(Map<String, String> variables, Pattern characters) {
        variables.forEach((name, value) -> {
            if (characters.matcher(value).find()) {
                special.add(name.toUpperCase(Locale.ROOT));
            }
        });
    }

    boolean hasSpecialValues() {
        return !special.isEmpty();
    }

    /** @param where names the script in the error */
    void checkScript(String script, String where, Predicate<String> callsBatchFile) throws CannotRunException {
        for (String written : script.lines().toList()) {
            String line = written.toUpperCase(Locale.ROOT);
            for (String name : special) {
                if (mentions(line, '%', name)) {
                    throw refusal(
                            "%" + name + "% in " + where,
                            "write !" + name + "! (delayed expansion), or let the program read the variable");
                }
                if (mentions(line, '!', name) && (PARSED_TWICE.matcher(line).find() || callsBatchFile.test(written))) {
                    throw refusal(
                            "!" + name + "! in " + where,
                            "a line with a pipe, call, start, for /f or another script is parsed twice, so let the program read the variable");
                }
            }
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
