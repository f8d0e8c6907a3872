package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.ShellScript;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns the {@code run} of a step into a command for {@code /bin/sh -c}. Stateless. */
final class ScriptWrapper {
    private static final String STOP_AT_ERROR = "set -e\n";
    private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|z)?sh");

    private ScriptWrapper() {}

    static String command(SourceValue run) {
        String script = ShellScript.unixLines(run.text());
        if (script.isBlank()) {
            throw run.error("is empty");
        }
        if (!script.stripLeading().startsWith("#!")) {
            return STOP_AT_ERROR + script;
        }
        String[] parts = script.strip().split("\n", 2);
        List<String> interpreter = List.of(parts[0].substring(2).strip().split("\\s+"));
        if (interpreter.get(0).isEmpty() || parts.length == 1) {
            throw run.error("needs an interpreter after #!, and the script on the next lines; write it after run: |");
        }
        // The first line is replaced, not removed, so that the interpreter's errors have the right line numbers.
        String body = (interpreter.stream().anyMatch(SHELL.asMatchPredicate()) ? STOP_AT_ERROR : "\n") + parts[1];
        String end = delimiter(body);
        // Descriptor 3 leaves standard input to the script, and no file behind if the run is killed.
        return "exec " + interpreter.stream().map(ScriptWrapper::quoted).collect(Collectors.joining(" "))
                + " /dev/fd/3 3<<'" + end + "'\n" + body + "\n" + end + "\n";
    }

    /** No line of the script may end the here-document, or the shell would run the rest. */
    private static String delimiter(String body) {
        Set<String> lines = body.lines().collect(Collectors.toSet());
        String end = "END_OF_SCRIPT";
        for (int number = 2; lines.contains(end); number++) {
            end = "END_OF_SCRIPT_" + number;
        }
        return end;
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
