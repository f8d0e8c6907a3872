package io.dkron.core.job;

import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Problems;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Recommends a secret for credentials that are written into a job, where every reader of the job gets them. Warns only
 * where a secret can be used, and never repeats a value. Stateless.
 */
final class CredentialWarnings {
    private static final Pattern CREDENTIAL_NAME =
            Pattern.compile("(?i)(authorization|^cookie|password|passwd|secret|token|(api|secret|access)[-_]?key)$");
    private static final Pattern URL_PASSWORD = Pattern.compile("://[^/:@\\s]{0,256}:[^/@\\s]{1,256}@");
    private static final String REFERENCE = "${secret:";
    private static final String AS_TEXT = "write ${secret:NAME}";

    private CredentialWarnings() {}

    static void of(JobDefinition job, Problems warnings) {
        Map<String, String> config = job.executorConfig();
        if (SecretUse.hasVariables(job.executor())) {
            ShellEnv.parse(config.getOrDefault("env", "")).stream()
                    .filter(variable -> isCredential(variable.getKey(), variable.getValue()))
                    .forEach(variable -> warnings.add(
                            warning("env", "the variable " + variable.getKey(), "name it in " + SecretUse.VARIABLES)));
        }
        for (String key : SecretUse.textKeys(job.executor())) {
            String value = config.getOrDefault(key, "");
            if (key.equals("headers")) {
                HeaderLines.parse(value, reportedElsewhere -> {}).orElse(List.of()).stream()
                        .filter(header -> isCredential(header.name(), header.value()))
                        .forEach(header -> warnings.add(warning(key, "the header " + header.name(), AS_TEXT)));
            } else if (key.equals("url") && hasPassword(value)) {
                warnings.add(warning(key, "the password in url", AS_TEXT));
            } else if (isCredential(key, value)) {
                warnings.add(warning(key, key, AS_TEXT));
            }
        }
    }

    private static boolean isCredential(String name, String value) {
        return !value.isEmpty()
                && !value.contains(REFERENCE)
                && CREDENTIAL_NAME.matcher(name).find();
    }

    private static boolean hasPassword(String url) {
        return URL_PASSWORD
                .matcher(url)
                .results()
                .anyMatch(login -> !login.group().contains(REFERENCE));
    }

    private static Problem warning(String key, String what, String remedy) {
        return new Problem(
                "executor_config." + key,
                "everybody who may read this job can read " + what + ": store its value as a secret and " + remedy);
    }
}
