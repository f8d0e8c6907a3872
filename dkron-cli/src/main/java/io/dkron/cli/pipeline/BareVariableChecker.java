package io.dkron.cli.pipeline;

import io.dkron.cli.file.SourceValue;
import io.dkron.core.job.JobScript;
import io.dkron.core.job.ShellEnv;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses {@code ${x}} in a step where only {@code ${var:x}} is declared: a shell would replace it by nothing. Stateless. */
final class BareVariableChecker {
    private static final Pattern BARE = Pattern.compile("\\$\\{([A-Za-z_][\\w-]*+)(?:}|:[-=?+])");
    private static final List<String> CODE_KEYS = List.of("run", JobScript.KEY, "command");

    private BareVariableChecker() {}

    /** @param step its fields, with its defaults */
    static void check(SourceValue step, VariableScope variables) {
        check(step, "", variables, environment(step.section("executor_config")));
    }

    private static void check(SourceValue value, String key, VariableScope variables, Set<String> environment) {
        if (value.isMap()) {
            value.map().forEach((name, each) -> check(each, name, variables, environment));
        } else if (value.isList()) {
            value.list().forEach(each -> check(each, key, variables, environment));
        } else if (!value.isNull()) {
            for (Matcher bare = BARE.matcher(value.text()); bare.find(); ) {
                String name = bare.group(1);
                if (variables.declares(name) && !(CODE_KEYS.contains(key) && environment.contains(name))) {
                    throw value.error("has ${" + name + "}, but the file's variable is written ${var:" + name
                            + "}; if it means another variable, rename one of them");
                }
            }
        }
    }

    private static Set<String> environment(SourceValue config) {
        Set<String> names = new HashSet<>();
        for (String key : List.of("env", "env_secrets")) {
            config.find(key).ifPresent(variables -> {
                if (variables.isMap()) {
                    names.addAll(variables.map().keySet());
                } else if (!variables.isList()) {
                    ShellEnv.parse(variables.text()).stream()
                            .map(Map.Entry::getKey)
                            .forEach(names::add);
                }
            });
        }
        return names;
    }
}
