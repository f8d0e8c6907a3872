package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;

/**
 * Warns if the job sets two fields of which one cuts the other. Only its author can say which is meant. Stateless.
 */
final class CappedFieldWarnings {
    private CappedFieldWarnings() {}

    static void of(JobDefinition job, Problems warnings) {
        if (job.retry().retries() > 0) {
            retryDelays(job, warnings);
        }
        AttemptTimeout.ofJob(job).ifPresent(timeout -> timeouts(job, timeout, warnings));
        job.get(JobFields.TASKS)
                .filter(tasks -> job.takesTasks()
                        && tasks.parallel() != TaskPolicy.DEFAULT.parallel()
                        && tasks.parallel() > tasks.limit())
                .ifPresent(tasks -> warnings.add(
                        "tasks.limit",
                        "tasks.limit counts running tasks too, so it cuts tasks.parallel to " + tasks.limit()));
    }

    private static void retryDelays(JobDefinition job, Problems warnings) {
        RetryPolicy policy = job.retry();
        boolean setsBackoff = policy.backoff() > 1 && job.isSet(JobFields.RETRY_BACKOFF);
        Duration first = GoDuration.parse(policy.delay()).orElse(Duration.ZERO);
        int room = GoDuration.parse(policy.maxDelay()).orElse(GoDuration.MAX).compareTo(first);
        boolean setsMax = job.isSet(JobFields.RETRY_MAX_DELAY);
        // A maximum that the job sets above the first delay is meant to end the growth.
        boolean meant = setsMax && room > 0;
        String max = "retry_max_delay (" + policy.maxDelay() + ")";
        if (setsMax && room < 0) {
            warnings.add("retry_max_delay", max + " is below retry_delay, so each delay is " + policy.delay());
        } else if (policy.reachesMaximum() && setsBackoff && !meant) {
            warnings.add("retry_max_delay", max + " cuts the delays that retry_backoff gives: raise retry_max_delay");
        }
    }

    private static void timeouts(JobDefinition job, Duration timeout, Problems warnings) {
        String named = "timeout (" + job.timeout() + ")";
        AttemptTimeout.ofExecutor(job).ifPresent(limit -> {
            String other = "executor_config.timeout (" + GoDuration.format(limit) + ")";
            if (limit.compareTo(timeout) < 0) {
                warnings.add("executor_config.timeout", other + " cuts " + named + ": the shorter one applies");
            } else if (limit.compareTo(timeout) > 0) {
                warnings.add("timeout", named + " cuts " + other + ": the shorter one applies");
            }
        });
        job.expect()
                .runLimit()
                .filter(longest -> longest.compareTo(timeout) > 0)
                .ifPresent(longest -> warnings.add(
                        "expect.longest",
                        named + " stops an attempt before expect.longest ("
                                + job.expect().longest() + ") can open its alert"));
    }
}
