package io.dkron.cli.file;

import io.dkron.cli.file.FieldValues.Written;
import io.dkron.core.job.ComputedField;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.SafeDefaults;
import io.dkron.core.job.ShellScript;
import io.dkron.core.json.Json;
import io.dkron.core.problem.Problem;
import io.dkron.core.text.GoBool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rules for what a job or a step in a file runs: {@code run} is short for {@code executor_config.script}, and code that
 * has two readings is refused. The API accepts such commands, since clients of the original Dkron send them. Stateless.
 */
final class ScriptFields {
    static final String RUN = "run";
    static final String SCRIPT = "executor_config." + JobScript.KEY;

    private static final String CONFIG = "executor_config";
    private static final String COMMAND = "executor_config.command";
    private static final String USE_RUN = "remove command, and write its text after run: |";
    private static final String JOINS_LINES = "is written on several lines, which YAML joins into one; ";
    private static final String CONTINUATION = ", and end a line with \\ to continue a command";
    private static final Pattern RUN_VARIABLE = Pattern.compile("\\$\\{?DKRON_");

    private ScriptFields() {}

    /** The job without {@code run}. Its scalars are {@link Written}. */
    static Map<String, Object> expand(Map<String, Object> written, List<Problem> problems) {
        Map<String, Object> job = new LinkedHashMap<>(written);
        Optional<Object> run = Optional.ofNullable(job.remove(RUN));
        // A job as the API returns it is complete, so it is applied as it is.
        boolean lastDecides = GoBool.isTrue(text(job, SafeDefaults.LAST_COMMAND_DECIDES))
                || job.containsKey(ComputedField.SUCCESS_COUNT.jsonName());
        if (run.isPresent() && isNull(job.get("executor"))) {
            job.put("executor", new Written("shell", "shell"));
        }
        if (!JobScript.EXECUTORS.contains(text(job, "executor"))) {
            run.ifPresent(script -> problems.add(
                    new Problem(RUN, "works only with the executors " + String.join(", ", JobScript.EXECUTORS))));
            return job;
        }
        if (!isNull(job.get(CONFIG)) && !(job.get(CONFIG) instanceof Map)) {
            return job; // reported with the types of the other fields
        }
        Map<String, Object> config =
                new LinkedHashMap<>(isNull(job.get(CONFIG)) ? Map.of() : Json.object(job.get(CONFIG)));
        if (run.isPresent()) {
            runProblem(run.get(), config).ifPresent(why -> problems.add(new Problem(RUN, why)));
            if (run.get() instanceof Written script && !isNull(script)) {
                config.put(JobScript.KEY, script);
                job.put(CONFIG, config);
            }
        } else if (config.get(JobScript.KEY) instanceof Written script && script.joinsLines()) {
            problems.add(new Problem(SCRIPT, JOINS_LINES + "write it after script: |" + CONTINUATION));
        } else if (config.get("command") instanceof Written command) {
            commandProblem(command, GoBool.isTrue(text(config, "shell")), lastDecides)
                    .ifPresent(why -> problems.add(new Problem(COMMAND, why)));
        }
        return job;
    }

    private static Optional<String> runProblem(Object run, Map<String, Object> config) {
        if (!(run instanceof Written script)) {
            return Optional.of("must be a single value; write it in quotes if it is text");
        }
        if (isNull(script) || script.text().isBlank()) {
            return Optional.of("is empty");
        }
        for (String key : List.of("command", JobScript.KEY)) {
            if (!isNull(config.get(key))) {
                return Optional.of("cannot be combined with " + CONFIG + "." + key + "; keep one of them");
            }
        }
        if (script.joinsLines()) {
            return Optional.of(JOINS_LINES + "write it after run: |" + CONTINUATION);
        }
        return JobScript.problem(Map.of(JobScript.KEY, script.text())).map(why -> why + "; write it after run: |");
    }

    private static Optional<String> commandProblem(Written command, boolean shell, boolean lastDecides) {
        if (JobScript.hasShebang(command.text())) {
            return Optional.of("begins with #!, which has no effect in a command; " + USE_RUN);
        }
        if (command.joinsLines()) {
            return Optional.of(JOINS_LINES + "write it on one line, or " + USE_RUN + CONTINUATION);
        }
        if (shell) {
            return lastDecides || !ShellScript.hasSeveralCommands(without("'\"", command.text()))
                    ? Optional.empty()
                    : Optional.of("has a pipe, ; or a line break, so the job would succeed after a failure; " + USE_RUN
                            + ", or give the job " + SafeDefaults.LAST_COMMAND_DECIDES + ": true");
        }
        if (without("'\"", command.text().strip()).contains("\n")) {
            return Optional.of("has several lines, but without a shell they are the arguments of one program;"
                    + " write it on one line, or " + USE_RUN);
        }
        return RUN_VARIABLE.matcher(without("'", command.text())).find()
                ? Optional.of("has a $DKRON_ variable, but no shell to expand it; " + USE_RUN
                        + ", or put the variable in single quotes to pass it on as text")
                : Optional.empty();
    }

    /** The command without what stands in these kinds of quotes, where it means the same with and without a shell. */
    private static String without(String quotes, String command) {
        StringBuilder rest = new StringBuilder();
        char open = 0;
        boolean escaped = false;
        for (char c : command.toCharArray()) {
            if (quotes.indexOf(open) < 0) {
                rest.append(c);
            }
            if (!escaped && open == 0 && (c == '\'' || c == '"')) {
                open = c;
            } else if (!escaped && c == open) {
                open = 0;
            }
            escaped = !escaped && c == '\\' && open != '\'';
        }
        return rest.toString();
    }

    private static boolean isNull(Object value) {
        return value == null || (value instanceof Written written && written.value() == Json.NULL);
    }

    private static String text(Map<String, Object> map, String key) {
        return map.get(key) instanceof Written written ? written.text() : "";
    }
}
