package io.dkron.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The value of {@code executor_config.script}, and the command for {@code /bin/sh -c} that runs it. The command decides
 * at run time which shell to use, since a node cannot know the shells of a container image. It replaces itself by the
 * interpreter, so the script gets the run's signals and standard input. Immutable.
 */
public final class JobScript {
    public static final String KEY = "script";
    public static final String HELP =
            "A shell script that stops at its first error, also in a pipe. A #! line chooses another interpreter.";
    public static final List<String> EXECUTORS = List.of("shell", ContainerConfig.EXECUTOR, KubernetesConfig.EXECUTOR);

    /** The status of a shell whose child was ended by SIGPIPE. */
    public static final int BROKEN_PIPE = 128 + 13;

    public static final String BROKEN_PIPE_ADVICE = "dkron: exit code 141 means that a command wrote to a pipe that its"
            + " reader, such as head or grep -q, had closed. Use a reader that reads all input, such as sed -n 1p, or"
            + " write set +o pipefail before that pipe";

    public static final String NOT_ON_WINDOWS = "does not run on Windows; use executor_config.command with shell";

    private static final Pattern SHELL = Pattern.compile("(?:.*/)?((?:a|ba|da|k|mk|z)?sh)");
    private static final Pattern SYSTEM_SHELL = Pattern.compile("(/usr)?/bin/(env (-S )?)?sh( .*)?");

    /** Also matches in quotes and comments: to miss a pipe would be worse than to refuse a script. */
    private static final Pattern PIPE = Pattern.compile("(?<!\\|)\\|(?!\\|)");

    /** With {@code command}, a shell survives an unknown option, so that the test needs no subshell. */
    private static final String TRY_PIPEFAIL = "command set -o pipefail 2>/dev/null";

    /** Makes bash treat a POSIX script as dash does. With --posix and xpg_echo, it would print the -n of echo -n. */
    private static final String BASH_AS_SH = "--norc -p +B -O xpg_echo -O expand_aliases";

    /** Without inherit_errexit, bash ignores errors within $(…). Versions before 4.4 lack it. */
    private static final String GUARDS =
            "set -e -o pipefail; ${BASH_VERSION:+shopt -s inherit_errexit} 2>/dev/null || :; ";

    private static final String REFUSE_PIPE =
            "{ echo 'dkron: the script was not run: it contains |, and its shell has no"
                    + " pipefail, so a failure in a pipe would go unnoticed. Install bash and use no #! line or #!/bin/bash'"
                    + " >&2; exit 126; }";

    /** /dev/shm comes first, since /tmp may be read-only, or a volume that outlasts the container. */
    private static final String WRITE_FILE = """
            for dkron_dir in /dev/shm "${TMPDIR:-/tmp}" ''; do
            [ -n "$dkron_dir" ] || { echo 'dkron: cannot write the script to /dev/shm or /tmp' >&2; exit 126; }
            dkron_dir=$(mktemp -d "$dkron_dir/dkron-XXXXXX" 2>/dev/null) && printf %s "$1" >"$dkron_dir/script" && break
            done
            set -- "$dkron_dir/script"
            """;

    private final String text;

    /** The words of the {@code #!} line; empty if there is none. */
    private final List<String> interpreter;

    private JobScript(String written) {
        text = ShellScript.unixLines(written);
        interpreter =
                hasShebang(text) ? List.of(firstLine().substring(2).strip().split("\\s+")) : List.of();
    }

    /** The script of a job. A command takes precedence, since older versions stored and ignored unknown keys. */
    public static Optional<JobScript> of(Map<String, String> config) {
        String script = config.getOrDefault(KEY, "");
        return script.isBlank() || !config.getOrDefault("command", "").isBlank()
                ? Optional.empty()
                : Optional.of(new JobScript(script));
    }

    /** The key that says what the job runs: {@code script} or {@code command}. */
    public static String codeKey(Map<String, String> config) {
        return config.containsKey(KEY) && config.getOrDefault("command", "").isBlank() ? KEY : "command";
    }

    /** The job's script or command, as it was written; empty if it has neither. */
    public static String code(Map<String, String> config) {
        return config.getOrDefault(codeKey(config), "");
    }

    public static boolean hasShebang(String code) {
        return code.stripLeading().startsWith("#!");
    }

    /** Why the {@code script} of this configuration cannot run; empty if it can, or if there is none. */
    public static Optional<String> problem(Map<String, String> config) {
        if (config.getOrDefault(KEY, "").isBlank()) {
            return Optional.empty();
        }
        return of(config)
                .map(JobScript::problem)
                .orElse(Optional.of("cannot be combined with executor_config.command; keep one of them"));
    }

    public Optional<String> problem() {
        if (text.indexOf('\0') >= 0) {
            return Optional.of("must not contain the character NUL");
        }
        return !interpreter.isEmpty()
                        && (interpreter.get(0).isEmpty() || text.strip().indexOf('\n') < 0)
                ? Optional.of("needs an interpreter after #!, and the script on the next lines")
                : Optional.empty();
    }

    /**
     * The content of the file that the interpreter of a {@code #!} line reads; empty without such a line. It must be a
     * regular file, since Node.js resolves its path, and Python's process pools read it again.
     */
    public Optional<String> file() {
        if (interpreter.isEmpty()) {
            return Optional.empty();
        }
        // The guards share the first line, and blank lines move below it, so that errors have the script's line
        // numbers.
        int start = text.indexOf("#!");
        String blankLines = text.substring(0, start).replaceAll("[^\n]", "");
        String first = firstLine();
        return Optional.of(fileGuards() + first + blankLines + text.substring(start + first.length()));
    }

    /** The command for {@code /bin/sh -c}. If the script has a {@link #file}, {@code $1} must be its path. */
    public String command() {
        if (interpreter.isEmpty()) {
            // In a container, dkron_trap passes on the image's stop signal; see wrapper.sh.
            return "set -- " + quoted(text) + "\n"
                    + inSystemShell(
                            "-c \"${dkron_trap-}\"" + quoted(GUARDS) + "\"$1\" sh",
                            "-c \"${dkron_trap-}set -e; $1\" sh");
        }
        if (isSystemShell()) {
            int options = interpreter.get(0).endsWith("/env") ? interpreter.indexOf("sh") + 1 : 1;
            String arguments = quoted(interpreter.subList(options, interpreter.size())) + " \"$1\"";
            return inSystemShell(arguments, arguments);
        }
        return "exec " + quoted(interpreter) + " \"$1\"";
    }

    /** For a node that has this bash, where it saves the process that chooses a shell. Empty with a {@code #!} line. */
    public Optional<List<String>> wordsForBash(String bash) {
        if (!interpreter.isEmpty()) {
            return Optional.empty();
        }
        List<String> words = new ArrayList<>(List.of(bash));
        words.addAll(List.of(BASH_AS_SH.split(" ")));
        words.addAll(List.of("-c", GUARDS + text, "sh"));
        return Optional.of(words);
    }

    /** As {@link #command}, but it writes the {@link #file} itself, which lasts as long as the container. */
    public String containerCommand() {
        return file().map(content -> "set -- " + quoted(content) + "\n" + WRITE_FILE)
                        .orElse("")
                + command();
    }

    /** Starts /bin/sh if it has pipefail, else bash, else /bin/sh for a script without a pipe. */
    private String inSystemShell(String guarded, String withoutPipefail) {
        return TRY_PIPEFAIL + " && exec /bin/sh " + guarded + "\n"
                + "for dkron_shell in /bin/bash bash; do\n"
                + "command -v $dkron_shell >/dev/null && exec $dkron_shell " + BASH_AS_SH + " " + guarded + "\n"
                + "done\n"
                + (hasPipe() ? REFUSE_PIPE : "exec /bin/sh " + withoutPipefail);
    }

    private String fileGuards() {
        Optional<String> shell = interpreter.stream()
                .filter(SHELL.asMatchPredicate())
                .map(word -> word.substring(word.lastIndexOf('/') + 1))
                .findFirst();
        if (shell.isEmpty()) {
            return "";
        }
        return switch (shell.get()) {
            case "bash" -> GUARDS;
            case "ksh", "mksh", "zsh" -> "set -e -o pipefail; ";
            default ->
                "set -e; if " + TRY_PIPEFAIL + "; then " + GUARDS + (hasPipe() ? "else " + REFUSE_PIPE + "; " : "")
                        + "fi; ";
        };
    }

    private boolean isSystemShell() {
        return SYSTEM_SHELL.matcher(String.join(" ", interpreter)).matches();
    }

    private boolean hasPipe() {
        return PIPE.matcher(text).find();
    }

    private String firstLine() {
        return text.stripLeading().split("\n", 2)[0];
    }

    private static String quoted(List<String> words) {
        return words.stream().map(JobScript::quoted).collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
