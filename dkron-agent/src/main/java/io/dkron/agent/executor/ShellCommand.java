package io.dkron.agent.executor;

import io.dkron.agent.executor.Accounts.Account;
import io.dkron.core.job.ByteSize;
import io.dkron.core.job.CommandLine;
import io.dkron.core.job.ParameterUse;
import io.dkron.core.job.ShellEnv;
import io.dkron.core.job.ShellScript;
import io.dkron.core.text.GoBool;
import io.dkron.core.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A shell job's configuration, checked against this machine.
 *
 * @param text the command as it was written, for messages
 * @param argv what to execute, already found
 * @param env added to the inherited environment; of equal names the last counts
 * @param payload what stands on its input
 * @param user whom to run it as, if not as the node's own user
 * @param scripts files that it names and that may be scripts
 */
record ShellCommand(
        String text,
        List<String> argv,
        List<Map.Entry<String, String>> env,
        Path cwd,
        Optional<byte[]> payload,
        Optional<Account> user,
        Optional<Duration> timeout,
        OptionalLong memory,
        List<Path> scripts) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final int MAX_ARGUMENT = 128 * 1024; // the kernel's MAX_ARG_STRLEN

    /** The configuration cannot be run on this machine; the message is the execution's error. */
    static final class CannotRunException extends Exception {
        private static final long serialVersionUID = 1;

        CannotRunException(String message) {
            super(message);
        }
    }

    /** @param params values of the job's parameters, by name */
    static ShellCommand of(SortedMap<String, String> config, String job, Map<String, String> params, Accounts accounts)
            throws CannotRunException {
        try {
            return read(config, job, params, accounts);
        } catch (InvalidPathException e) {
            throw new CannotRunException("\"" + e.getInput() + "\" cannot be the name of a file: " + e.getReason()
                    + ". If it is one, the node runs in a locale without these characters: start it with"
                    + " LC_ALL=C.UTF-8");
        }
    }

    private static ShellCommand read(
            SortedMap<String, String> config, String job, Map<String, String> params, Accounts accounts)
            throws CannotRunException {
        String command = config.getOrDefault("command", "");
        if (command.isBlank()) {
            throw new CannotRunException("shell: Command missing");
        }
        boolean shell = GoBool.isTrue(config.getOrDefault("shell", "false"));
        String su = config.getOrDefault("su", "");
        Optional<Account> user = su.isEmpty() ? Optional.empty() : Optional.of(accounts.find(su));
        List<Map.Entry<String, String>> own = environment(config.getOrDefault("env", ""));
        Path cwd = directory(config.getOrDefault("cwd", ""));
        Program program = shell ? script(command) : program(command, params, cwd, own);
        List<String> argv = program.argv();
        for (String word : argv) {
            if (word.indexOf('\0') >= 0) {
                throw new CannotRunException("fork/exec " + argv.get(0) + ": invalid argument");
            }
            if (word.length() >= MAX_ARGUMENT || word.getBytes(StandardCharsets.UTF_8).length >= MAX_ARGUMENT) {
                throw new CannotRunException("fork/exec " + argv.get(0) + ": argument list too long");
            }
        }
        List<Map.Entry<String, String>> env = new ArrayList<>();
        user.ifPresent(account -> env.addAll(ofUser(account)));
        if (!shell) {
            env.addAll(InheritedEnvironment.NOT_EXPORTED);
        }
        env.addAll(own);
        env.add(Map.entry("ENV_JOB_NAME", job));
        return new ShellCommand(
                command,
                argv,
                env,
                cwd,
                payload(config.getOrDefault("payload", "")),
                user,
                timeout(config.getOrDefault("timeout", "")),
                memory(config.getOrDefault("mem_limit", "")),
                ScriptInspection.named(command, cwd, program.file()));
    }

    /** With these variables, except for those that the job sets. */
    ShellCommand withDefaults(Map<String, String> variables) {
        return new ShellCommand(
                text,
                argv,
                Stream.concat(Map.copyOf(variables).entrySet().stream(), env.stream())
                        .toList(),
                cwd,
                payload,
                user,
                timeout,
                memory,
                scripts);
    }

    /** As cron and su set them. A login shell that refuses to run commands, as many services have, would break jobs. */
    private static List<Map.Entry<String, String>> ofUser(Account account) {
        return List.of(
                Map.entry("HOME", account.home()),
                Map.entry("USER", account.name()),
                Map.entry("LOGNAME", account.name()),
                Map.entry("SHELL", "/bin/sh"));
    }

    /** @param file where PATH has it, if that was looked up */
    private record Program(List<String> argv, Optional<Path> file) {
        @Override
        public String toString() {
            return "Program";
        }
    }

    private static Program script(String command) {
        String first = command.strip().split("\\s", 2)[0];
        return new Program(
                List.of("/bin/sh", "-c", ShellScript.unixLines(command)),
                first.endsWith(".sh") ? SystemPrograms.find(first) : Optional.empty());
    }

    private static Program program(
            String command, Map<String, String> params, Path cwd, List<Map.Entry<String, String>> env)
            throws CannotRunException {
        StringBuilder fault = new StringBuilder();
        List<String> words = CommandLine.parse(command, fault::append)
                .orElseThrow(() -> new CannotRunException(fault.toString()))
                .words();
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw new CannotRunException("shell: Command missing");
        }
        String program = words.get(0);
        List<String> argv = new ArrayList<>(ParameterUse.words(words, params));
        if (program.indexOf('/') >= 0) {
            checkProgram(program, cwd.resolve(program));
            return new Program(argv, Optional.empty());
        }
        Optional<Path> found = SystemPrograms.find(program);
        if (found.isEmpty()) {
            throw new CannotRunException("exec: \"" + program + "\": executable file not found in $PATH");
        }
        boolean ownPath = env.stream().anyMatch(e -> e.getKey().equals("PATH"));
        if (ownPath || program.startsWith("-")) {
            argv.set(0, found.get().toString()); // the search is in the node's PATH, not in the job's
        }
        return new Program(argv, found);
    }

    private static void checkProgram(String program, Path at) throws CannotRunException {
        if (!Files.exists(at)) {
            throw new CannotRunException("fork/exec " + program + ": no such file or directory");
        }
        if (Files.isDirectory(at) || !Files.isExecutable(at)) {
            throw new CannotRunException("fork/exec " + program + ": permission denied");
        }
    }

    private static List<Map.Entry<String, String>> environment(String text) throws CannotRunException {
        List<Map.Entry<String, String>> env = ShellEnv.parse(text);
        if (env.stream()
                .anyMatch(e -> e.getKey().indexOf('\0') >= 0 || e.getValue().indexOf('\0') >= 0)) {
            throw new CannotRunException("exec: environment variable contains NUL");
        }
        return env;
    }

    /** Whether a shell can export this name and hand the value on unchanged. */
    static boolean exportable(String name) {
        return NAME.matcher(name).matches() && !SPECIAL.matcher(name).matches();
    }

    private static final Pattern SPECIAL = Pattern.compile("_.*|IFS|OPTIND|OPTARG|OPTERR|LINENO|PPID|UID|EUID|GROUPS"
            + "|PS[0-9]|PWD|OLDPWD|CDPATH|ENV|MAIL.*|HIST.*|TERM|RANDOM|SRANDOM|SECONDS|EPOCH.*|BASH.*|SHELLOPTS|SHLVL"
            + "|FUNC.*|DIRSTACK|POSIX.*|LC_.*|LANG|LANGUAGE|PATH|TMOUT|GLOBIGNORE|TZ|FPATH|COLUMNS|LINES|PIPESTATUS|HOSTNAME"
            + "|HOSTTYPE|MACHTYPE|OSTYPE|COMP_.*|COPROC|READLINE.*|MAPFILE|REPLY|EXECIGNORE|FIGNORE|IGNOREEOF|INPUTRC"
            + "|TIMEFORMAT|TMPDIR|auto_resume|histchars");

    private static Path directory(String text) throws CannotRunException {
        if (text.isEmpty()) {
            return Path.of("").toAbsolutePath();
        }
        if (text.indexOf('\0') >= 0) {
            throw new CannotRunException("chdir: invalid argument");
        }
        Path at = Path.of(text).toAbsolutePath();
        if (!Files.exists(at)) {
            throw new CannotRunException("chdir " + text + ": no such file or directory");
        }
        if (!Files.isDirectory(at)) {
            throw new CannotRunException("chdir " + text + ": not a directory");
        }
        return at;
    }

    private static Optional<byte[]> payload(String text) throws CannotRunException {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Base64.getDecoder().decode(text.replaceAll("[\r\n]", "")));
        } catch (IllegalArgumentException e) {
            throw new CannotRunException("shell: payload is not base64: " + e.getMessage());
        }
    }

    private static Optional<Duration> timeout(String text) throws CannotRunException {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Optional<Duration> timeout = GoDuration.parse(text);
        if (timeout.isEmpty()) {
            throw new CannotRunException("shell: Error parsing job timeout: time: invalid duration \"" + text + "\"");
        }
        return timeout.filter(t -> !t.isNegative() && !t.isZero()); // 0 is no limit, as in Dkron
    }

    private static OptionalLong memory(String text) throws CannotRunException {
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        StringBuilder problem = new StringBuilder();
        Optional<Long> bytes = ByteSize.parse(text, problem::append);
        if (bytes.isEmpty()) {
            throw new CannotRunException("shell: Error parsing job memory limit: " + problem);
        }
        return OptionalLong.of(bytes.get());
    }

    @Override
    public String toString() {
        return "ShellCommand";
    }
}
