package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import java.util.Map;
import java.util.Optional;

/** Warns of likely mistakes in the configuration of {@code http} and {@code grpc} jobs. Stateless. */
final class CallDoubts {
    private static final String FAILS = ": runs of this job fail";

    private CallDoubts() {}

    static void of(JobDefinition job, Problems doubts) {
        Map<String, String> config = job.executorConfig();
        boolean http = job.executor().equals("http");
        if (!http && !job.executor().equals("grpc")) {
            return;
        }
        if (config.getOrDefault("url", "").isEmpty()) {
            doubts.add("executor_config.url", "no url" + FAILS);
        }
        if (http && !runsOnlyTasks(job) && config.getOrDefault("method", "").isEmpty()) {
            doubts.add("executor_config.method", "no method" + FAILS);
        }
        HeaderLines.parse(
                config.getOrDefault("headers", ""),
                why -> doubts.add("executor_config.headers", "headers " + why + FAILS));
        CallTimeout.parse(
                config.getOrDefault("timeout", ""),
                Optional.empty(),
                why -> doubts.add("executor_config.timeout", "timeout " + why + (http ? ": it is ignored" : FAILS)));
        String codes = config.getOrDefault("expectCode", "");
        if (http) {
            ExpectedCodes.parse(codes, why -> doubts.add("executor_config.expectCode", "expectCode " + why + FAILS))
                    .filter(expected -> expected.items().isEmpty() && !runsOnlyTasks(job))
                    .ifPresent(any -> doubts.add(
                            "executor_config.expectCode",
                            "no expectCode: every status counts as success, even 500; set it to 2xx, for example"));
            ExpectedCodes.parse(
                    config.getOrDefault("finalCode", ""),
                    why -> doubts.add("executor_config.finalCode", "finalCode " + why + FAILS));
        } else if (!codes.isEmpty() && !codes.matches("1[0-6]|[0-9]")) {
            doubts.add(
                    "executor_config.expectCode",
                    "expectCode must be a gRPC status from 0 to 16, not \"" + codes + "\"" + FAILS);
        }
    }

    /** Tasks and items have defaults for {@code method} and {@code expectCode}, which the job's other runs lack. */
    private static boolean runsOnlyTasks(JobDefinition job) {
        return job.isSet(JobFields.FOR_EACH)
                || (job.takesTasks() && !job.startsByItself() && !job.isSet(JobFields.HOOK));
    }
}
