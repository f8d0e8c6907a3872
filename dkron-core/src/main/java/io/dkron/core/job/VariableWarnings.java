package io.dkron.core.job;

import io.dkron.core.problem.Problem;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Warns of variables that a command reads, but that no run of its job gets. Stateless. */
public final class VariableWarnings {

    private static final int MAX_WARNINGS = 5;
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^[ \\t]*+#.*");
    private static final Pattern ARITHMETIC = Pattern.compile("\\$\\(\\([^()]*+");

    /** {@code read} is how sh, PowerShell or cmd expands it. {@code guard} is a default, or the rest of a computed name. */
    private static final Pattern MENTION =
            Pattern.compile("(?<read>\\$env:|\\$\\{?|%)?\\b(?<name>DKRON_(?:FROM|PARENT|PARAM)_\\w{1,2000}+)"
                    + "(?<guard>(?<=_)\\$|:?[-=+])?");

    private VariableWarnings() {}

    /** The warnings about parameters that the job does not declare. */
    static List<Problem> ofParameters(JobDefinition job) {
        List<String> declared =
                ParameterValues.names(job).stream().map(JobParameter::variable).toList();
        return expectedVariables(job).stream()
                .filter(name -> name.startsWith(JobParameter.VARIABLE_PREFIX) && !declared.contains(name))
                .limit(MAX_WARNINGS)
                .map(name -> warning(job, name, "the job declares no such parameter" + JobWarning.hint(name, declared)))
                .toList();
    }

    /** The warnings about results and states of jobs that are no direct parents. They need no other job. */
    public static List<Problem> ofParents(JobDefinition job) {
        List<String> prefixes = job.parents().stream()
                .map(parent -> UpstreamPrefix.of(parent.value()))
                .toList();
        return expectedVariables(job).stream()
                .filter(name -> !name.startsWith(JobParameter.VARIABLE_PREFIX))
                .filter(name -> prefixes.stream().noneMatch(prefix -> belongsTo(name, prefix)))
                .limit(MAX_WARNINGS)
                .map(name -> warning(job, name, "no direct parent of the job has that name"))
                .toList();
    }

    private static boolean belongsTo(String variable, String resultPrefix) {
        String parent = resultPrefix.substring(UpstreamPrefix.COMMON.length(), resultPrefix.length() - 1);
        return variable.startsWith(resultPrefix) || variable.equals(UpstreamPrefix.STATE + parent);
    }

    private static Problem warning(JobDefinition job, String variable, String reason) {
        String key = JobScript.codeKey(job.executorConfig());
        return new Problem("executor_config." + key, key + ": it reads " + variable + ", but " + reason);
    }

    /**
     * The variables that the command expects from Dkron. Any mention other than a plain read, as in an assignment or with a
     * default, shows that it can do without.
     */
    private static Set<String> expectedVariables(JobDefinition job) {
        if (!SecretUse.hasVariables(job.executor())) {
            return Set.of();
        }
        Map<String, String> config = job.executorConfig();
        Set<String> read = new LinkedHashSet<>();
        Set<String> handled = new HashSet<>(SecretUse.variables(config).keySet());
        ShellEnv.parse(config.getOrDefault("env", "")).forEach(variable -> handled.add(variable.getKey()));
        Matcher mention = MENTION.matcher(code(JobScript.code(config)));
        while (mention.find()) {
            (isPlainRead(mention) ? read : handled).add(mention.group("name"));
        }
        read.removeAll(handled);
        return read;
    }

    /** The command without its comment lines, and with the {@code $} that a name in {@code $((…))} can omit. */
    private static String code(String command) {
        return ARITHMETIC
                .matcher(COMMENT_LINE.matcher(command).replaceAll(""))
                .replaceAll(found -> Matcher.quoteReplacement(found.group().replaceAll("(?<![\\w${])DKRON_", "\\$$0")));
    }

    /** Only braces make a default: in {@code $A-x}, the rest is text. */
    private static boolean isPlainRead(Matcher mention) {
        String read = mention.group("read");
        String guard = mention.group("guard");
        return read != null && (guard == null || read.equals("$") && !guard.equals("$"));
    }
}
