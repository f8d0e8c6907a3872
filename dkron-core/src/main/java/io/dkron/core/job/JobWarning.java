package io.dkron.core.job;

import io.dkron.core.problem.Problem;
import io.dkron.core.text.NearestName;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A likely mistake that Dkron accepts, so clients may depend on it: an unknown field, a negative period. Immutable.
 *
 * @param problem the error if the client asked for strict checks
 * @param warning the warning if the job is accepted
 */
public record JobWarning(Problem problem, String warning) {
    /** Names of such fields in other schedulers. */
    private static final Map<String, String> ELSEWHERE = Map.ofEntries(
            Map.entry("cron", "schedule"),
            Map.entry("crontab", "schedule"),
            Map.entry("interval", "schedule"),
            Map.entry("command", "executor_config.command"),
            Map.entry("cmd", "executor_config.command"),
            Map.entry("script", "executor_config.script"),
            Map.entry("run", "executor_config.script"),
            Map.entry("env", "executor_config.env"),
            Map.entry("env_secrets", "executor_config.env_secrets"),
            Map.entry("cwd", "executor_config.cwd"),
            Map.entry("shell", "executor_config.shell"),
            Map.entry("tz", "timezone"),
            Map.entry("parent", "parent_job"),
            Map.entry("email", "owner_email"),
            Map.entry("enabled", "disabled"),
            Map.entry("labels", "metadata"));

    public JobWarning {
        Objects.requireNonNull(problem, "problem");
        Objects.requireNonNull(warning, "warning");
    }

    /** A value that has another effect than its text suggests. */
    static JobWarning of(Problem problem) {
        return new JobWarning(problem, problem.field() + " " + problem.message());
    }

    /** An {@code @every} with a period of zero or less. */
    static JobWarning backwards(String field, String schedule) {
        return new JobWarning(
                new Problem(field, "can't parse job schedule: the period must be above zero: " + schedule),
                "schedule " + schedule + " fires every second, since its period is not above zero");
    }

    /** A field that jobs do not have. */
    static JobWarning field(String prefix, String name) {
        Optional<String> meant = Optional.ofNullable(ELSEWHERE.get(name.toLowerCase(Locale.ROOT)))
                .or(() -> NearestName.of(name, JobFields.names()));
        return unknown(prefix + name, "is not a field of a job", meant);
    }

    /** An unknown key in the configuration of {@code owner}, which has the keys {@code known}. */
    public static JobWarning key(String path, String name, String owner, Collection<String> known) {
        return unknown(path + name, "is not a key of " + owner, NearestName.of(name, known));
    }

    private static JobWarning unknown(String path, String fault, Optional<String> meant) {
        String hint = meant.map(name -> "; did you mean " + name + "?").orElse("");
        return new JobWarning(new Problem(path, fault + hint), "unknown field " + path + hint);
    }

    /** {@code ; did you mean shell?}, or an empty text if no known name is similar. */
    public static String hint(String name, Collection<String> known) {
        return NearestName.of(name, known)
                .map(near -> "; did you mean " + near + "?")
                .orElse("");
    }
}
