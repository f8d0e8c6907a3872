package io.dkron.core.config;

import io.dkron.core.problem.Problem;
import io.dkron.core.text.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds environment variables that were meant to be settings, such as {@code DKRON_REQUIRE_LOGINS}. Ignoring one could leave a server
 * open. The environment also has other variables that begin with {@code DKRON_}, so only a very near name counts. Pure.
 */
public final class MisspeltVariables {
    private static final String PREFIX = "DKRON_";
    private static final int MAX_EDITS = 2;

    /** The command line and the libraries read these, so a node can inherit them. */
    private static final Set<String> OF_CLIENTS = Set.of("DKRON_SERVERS", "DKRON_CLIENT_CERT_FILE");

    private static final List<String> NAMES = Arrays.stream(Setting.values())
            .filter(Setting::isVariable)
            .map(setting -> setting.variable().substring(PREFIX.length()))
            .toList();

    private MisspeltVariables() {}

    public static List<Problem> find(Map<String, String> environment) {
        List<Problem> problems = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (isUnknown(variable) && !value.isBlank() && !Typed.isServiceLink(value)) {
                RemovedSettings.advice(variable.substring(PREFIX.length()))
                        .ifPresent(advice -> problems.add(new Problem(variable, advice)));
                NearestName.within(MAX_EDITS, variable.substring(PREFIX.length()), NAMES)
                        .ifPresent(name -> problems.add(new Problem(
                                variable, "is no setting; rename it to " + PREFIX + name + ", or unset it")));
            }
        });
        return problems;
    }

    private static boolean isUnknown(String variable) {
        return variable.startsWith(PREFIX)
                && !NAMES.contains(variable.substring(PREFIX.length()))
                && !OF_CLIENTS.contains(variable);
    }
}
