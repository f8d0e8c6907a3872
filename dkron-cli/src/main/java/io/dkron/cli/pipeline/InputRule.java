package io.dkron.cli.pipeline;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Says where a value from {@code --var} or {@code --var-file} may stand. Such a value may come from a stranger, as the name
 * of a branch does in CI, so it must never become code. All of {@code executor_config} counts as code, since a plug-in
 * may execute any key. Stateless.
 */
final class InputRule {
    private static final Pattern PLAIN_WORD = Pattern.compile("(?!-)[A-Za-z0-9_./:=@,+-]*");

    /** Environment variables whose value a shell, the loader or a common interpreter executes. */
    private static final Pattern EXECUTED_VARIABLE =
            Pattern.compile("BASH_.*|ENV|PS[0-4]|LD_.*|.*_COMMAND|NODE_OPTIONS|PERL5OPT|RUBYOPT|.*JAVA_.*OPTIONS");

    private InputRule() {}

    /**
     * Why the value must not be part of this field of a step; empty if it may.
     *
     * @param field the keys that lead to it
     */
    static Optional<String> refusal(List<String> field, String value) {
        if (field.equals(List.of("executor_config", "payload"))) {
            // Base64 is a plain word, and the command may be an interpreter that reads its input.
            return Optional.of("cannot be part of a payload; pass it in executor_config.env");
        }
        if (field.equals(List.of("executor_config", "env"))
                || field.equals(List.of("executor_config", "env_secrets"))) {
            return Optional.of("could set further variables here; write " + field.get(1) + " as a map: {NAME: value}");
        }
        return isCode(field) && !PLAIN_WORD.matcher(value).matches()
                ? Optional.of("could become code here, so it may only have letters, digits and _./:=@,+- and must not"
                        + " begin with -; pass other values in a variable of your own in executor_config.env")
                : Optional.empty();
    }

    private static boolean isCode(List<String> field) {
        if (field.size() == 3 && field.subList(0, 2).equals(List.of("executor_config", "env"))) {
            return EXECUTED_VARIABLE.matcher(field.get(2)).matches();
        }
        return !field.isEmpty() && List.of("run", "executor_config").contains(field.get(0));
    }
}
