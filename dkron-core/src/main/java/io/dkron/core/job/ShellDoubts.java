package io.dkron.core.job;

import io.dkron.core.cluster.Member;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.GoBool;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Warns of likely mistakes in the configuration of {@code shell} jobs. Stateless. */
final class ShellDoubts {
    private static final String COMMAND = "executor_config.command";
    private static final String FAILS = ": runs of this job fail";
    private static final String SHEBANG = "command: its #! line has no effect";
    private static final String SHEBANG_REMEDY = ". Move it to executor_config.script";
    private static final Pattern PLAIN_SH = Pattern.compile("#!\\s*(/usr)?/bin/(env\\s+)?sh\\s*");
    private static final Pattern ASSIGNMENT = Pattern.compile("[A-Za-z_]\\w*=.*", Pattern.DOTALL);
    private static final Set<String> BUILT_INS = Set.of(
            ".", "alias", "case", "cd", "eval", "exec", "exit", "export", "for", "if", "set", "source", "trap",
            "ulimit", "umask", "unset", "until", "while", "{", "!", "[[");

    private ShellDoubts() {}

    static void of(JobDefinition job, Problems doubts) {
        if (!job.executor().equals("shell")) {
            return;
        }
        Map<String, String> config = job.executorConfig();
        String command = config.getOrDefault("command", "");
        if (JobScript.codeKey(config).equals(JobScript.KEY)
                && !JobScript.code(config).isBlank()) {
            strayReturn(JobScript.KEY, JobScript.code(config), doubts);
        } else if (command.isBlank()) {
            doubts.add("executor_config." + JobScript.KEY, "no command" + FAILS);
        } else if (isForWindows(job)) {
            forWindows(command, config, doubts);
        } else if (GoBool.isTrue(config.getOrDefault("shell", "false"))) {
            ignoredInterpreter(command, doubts);
            strayReturn("command", command, doubts);
        } else if (command.stripLeading().startsWith("#!")) {
            doubts.add(COMMAND, SHEBANG + ", and is taken for the name of a program" + FAILS + SHEBANG_REMEDY);
        } else {
            CommandLine.parse(command, why -> doubts.add(COMMAND, "command: " + why + FAILS))
                    .ifPresent(split -> unshelled(split, doubts));
        }
        ShellEnv.doubts(config.getOrDefault("env", ""), text -> doubts.add("executor_config.env", text));
    }

    static boolean isForWindows(JobDefinition job) {
        return job.tags().getOrDefault(Member.OS_TAG, "").matches("windows(:.*)?");
    }

    private static void strayReturn(String key, String code, Problems doubts) {
        int line = ShellScript.strayReturn(code);
        if (line > 0) {
            doubts.add(
                    "executor_config." + key,
                    "line " + line + " of the " + key + " ends with a carriage return (Windows), but others do not: a"
                            + " shell treats it as part of the last word");
        }
    }

    /** A line that asks for sh without options gets what it asks for. */
    private static void ignoredInterpreter(String command, Problems doubts) {
        String first = command.stripLeading().lines().findFirst().orElse("");
        if (first.startsWith("#!") && !PLAIN_SH.matcher(first).matches()) {
            doubts.add(COMMAND, SHEBANG + ", since /bin/sh -c runs the command" + SHEBANG_REMEDY);
        }
    }

    private static void forWindows(String command, Map<String, String> config, Problems doubts) {
        doubts.unless(!command.stripLeading().startsWith("#!"), COMMAND, SHEBANG + " on Windows");
        if (!GoBool.isTrue(config.getOrDefault("shell", "false"))) {
            CommandLine.parseForWindows(command, why -> doubts.add(COMMAND, "command: " + why + FAILS))
                    .ifPresent(split -> unshelled(split, doubts));
        }
        for (String key : List.of("su", "mem_limit")) {
            doubts.unless(
                    config.getOrDefault(key, "").isEmpty(), "executor_config." + key, key + " needs Linux" + FAILS);
        }
    }

    /** Warns of parts of the command that need a shell. */
    private static void unshelled(CommandLine command, Problems doubts) {
        String first = command.words().get(0);
        if (BUILT_INS.contains(first) || ASSIGNMENT.matcher(first).matches()) {
            String what = BUILT_INS.contains(first) ? first : first.substring(0, first.indexOf('=') + 1) + "…";
            doubts.add(COMMAND, "command: " + what + " works only in a shell: set \"shell\": \"true\"");
        }
        List<String> unexpanded = command.unexpanded().stream()
                .filter(text -> !text.startsWith(ParameterUse.BEGIN)) // a shell would not help
                .toList();
        if (!unexpanded.isEmpty()) {
            doubts.add(
                    COMMAND,
                    "command: without a shell, nothing expands " + String.join(", ", unexpanded)
                            + ": set \"shell\": \"true\", or use single quotes if it is literal text");
        }
    }
}
