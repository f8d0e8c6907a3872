package io.dkron.core.job;

import io.dkron.core.job.JobParameter.Type;
import io.dkron.core.problem.Problems;
import io.dkron.core.text.GoBool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where {@code ${param:NAME}} may stand in the configuration of an executor. Whoever may run a job chooses the values, so they
 * must never choose the program, become shell text or choose a host. In a job without parameters such a reference is
 * ordinary text, as it was before there were parameters. Stateless.
 */
public final class ParameterUse {
    static final String BEGIN = "${param:";
    static final Pattern REFERENCE = Pattern.compile("\\$\\{param:([^{}]*)}");

    private ParameterUse() {}

    /** The words of a command with values in place of references. The first word stays, and no value is read again. */
    public static List<String> words(List<String> words, Map<String, String> values) {
        List<String> filled = new ArrayList<>(words);
        for (int i = 1; i < filled.size() && !values.isEmpty(); i++) {
            filled.set(
                    i,
                    REFERENCE
                            .matcher(words.get(i))
                            .replaceAll(found ->
                                    Matcher.quoteReplacement(values.getOrDefault(found.group(1), found.group()))));
        }
        return filled;
    }

    /** The rules for a job's parameters that involve its other fields. */
    static void check(JobDefinition job, Problems problems) {
        List<JobParameter> declared = job.get(JobFields.PARAMS);
        if (declared.isEmpty()) {
            return;
        }
        for (String key : commandKeys(job)) {
            checkCommand(job, key, problems);
        }
        for (String key : RequestTemplate.parameterKeys(job.executor())) {
            Consumer<String> complain = why -> problems.add("executor_config." + key, why);
            checkNames(job, config(job, key), complain);
            RequestTemplate.check(job, key, complain);
        }
        for (JobParameter parameter : declared) {
            String path = "params." + parameter.name();
            problems.unless(
                    !parameter.inherit() || job.hasParents(), path + ".inherit", "is only for a job with parents");
            problems.unless(
                            parameter.defaultValue().isPresent() || parameter.inherit() || !job.startsByItself(),
                            path + ".default",
                            "is required, since a schedule or a parent starts the job without values; or set the"
                                    + " schedule to @manually")
                    .unless(
                            parameter.type() != Type.STRING
                                    || !parameter.pattern().isEmpty()
                                    || !isInCommand(job, parameter),
                            path + ".pattern",
                            "is required for a string in a command, such as [a-z0-9_.]+");
            parameter
                    .defaultValue()
                    .flatMap(value -> fault(job, parameter, value))
                    .ifPresent(why -> problems.add(path + ".default", why));
        }
    }

    private static void checkCommand(JobDefinition job, String key, Problems problems) {
        Consumer<String> complain = why -> problems.add("executor_config." + key, why);
        if (isShellCode(job)) {
            firstName(config(job, key))
                    .ifPresent(name -> complain.accept("must not contain " + BEGIN + name
                            + (key.equals(JobScript.KEY) ? "} in a script" : "} with shell")
                            + ", which would run the value as code;" + " write \"$" + JobParameter.variable(name)
                            + "\""));
            return;
        }
        List<String> words = split(job, key);
        checkNames(job, String.join(" ", words), complain);
        if (!words.isEmpty() && words.get(0).contains(BEGIN)) {
            complain.accept("must not contain a parameter in its first word, which names the program");
        }
        List<String> line = new ArrayList<>(words);
        if (job.executor().equals(ContainerConfig.EXECUTOR)) {
            line.addAll(0, split(job, "entrypoint"));
        }
        ShellArguments.code(line).stream()
                .flatMap(word -> firstName(word).stream())
                .findFirst()
                .ifPresent(name -> complain.accept("must not contain " + BEGIN + name
                        + "} after a shell's -c or as its script, which would run the value as code; write \"$"
                        + JobParameter.variable(name) + "\" in the script"));
    }

    private static void checkNames(JobDefinition job, String text, Consumer<String> complain) {
        List<String> names = ParameterValues.names(job);
        REFERENCE
                .matcher(text)
                .results()
                .filter(found -> !names.contains(found.group(1)))
                .findFirst()
                .ifPresent(found -> complain.accept(
                        "refers to " + found.group() + ", but the job's parameters are " + String.join(", ", names)));
        if (REFERENCE.matcher(text).replaceAll("").contains(BEGIN)) {
            complain.accept("has " + BEGIN + " without a name and a closing }");
        }
    }

    private static Optional<String> firstName(String text) {
        return REFERENCE.matcher(text).results().map(found -> found.group(1)).findFirst();
    }

    /** Why the value cannot stand where the job refers to the parameter; empty if it can. */
    static Optional<String> fault(JobDefinition job, JobParameter parameter, String value) {
        if (parameter.type() == Type.STRING && value.startsWith("-") && isInCommand(job, parameter)) {
            return Optional.of("must not begin with -, since the command would take it for an option");
        }
        return RequestTemplate.fault(job, reference(parameter), value);
    }

    static String reference(JobParameter parameter) {
        return BEGIN + parameter.name() + "}";
    }

    /** Looks at the words, since quotes and backslashes can hide a reference in the line. */
    private static boolean isInCommand(JobDefinition job, JobParameter parameter) {
        return !isShellCode(job)
                && commandKeys(job).stream()
                        .flatMap(key -> split(job, key).stream())
                        .anyMatch(word -> word.contains(reference(parameter)));
    }

    /** Warns of references that nothing replaces. */
    static void doubts(JobDefinition job, Problems doubts) {
        job.executorConfig().forEach((key, text) -> {
            if (text.contains(BEGIN)) {
                if (!job.isSet(JobFields.PARAMS)) {
                    doubts.add(
                            "executor_config." + key,
                            "nothing replaces " + BEGIN + "…} in " + key + ": the job has no params");
                } else if (!commandKeys(job).contains(key)
                        && !RequestTemplate.parameterKeys(job.executor()).contains(key)) {
                    doubts.add(
                            "executor_config." + key,
                            "nothing replaces " + BEGIN + "…} in " + key
                                    + ": parameters can stand in a command, or in what a request sends");
                }
            }
        });
    }

    private static List<String> commandKeys(JobDefinition job) {
        return JobScript.EXECUTORS.contains(job.executor())
                ? List.of(JobScript.codeKey(job.executorConfig()))
                : List.of();
    }

    private static boolean isShellCode(JobDefinition job) {
        return JobScript.codeKey(job.executorConfig()).equals(JobScript.KEY) || GoBool.isTrue(config(job, "shell"));
    }

    private static List<String> split(JobDefinition job, String key) {
        return CommandLine.parse(config(job, key), why -> {}) // such a command never runs
                .map(CommandLine::words)
                .orElse(List.of());
    }

    private static String config(JobDefinition job, String key) {
        return job.executorConfig().getOrDefault(key, "");
    }
}
