package io.dkron.core.job;

import io.dkron.core.problem.Problems;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;

/**
 * Warns if one field cuts a value that the job sets in another. A default that is cut gets no warning, since nobody has
 * asked for it. Stateless.
 */
final class CappedFieldWarnings {
    private CappedFieldWarnings() {}

    static void of(JobDefinition job, Problems warnings) {
        if (job.retry().retries() > 0) {
            retryDelays(job, warnings);
        }
        positive(job.timeout()).ifPresent(timeout -> timeouts(job, timeout, warnings));
        job.get(JobFields.TASKS)
                .filter(tasks -> tasks.parallel() != TaskPolicy.DEFAULT.parallel() && tasks.parallel() > tasks.limit())
                .ifPresent(tasks -> warnings.add(
                        "tasks.limit",
                        "tasks.limit counts running tasks too, so it cuts tasks.parallel to " + tasks.limit()));
    }

    private static void retryDelays(JobDefinition job, Problems warnings) {
        RetryPolicy policy = job.isSet(JobFields.TASKS) ? job.retry().forTasks() : job.retry();
        boolean setsBackoff = policy.backoff() > 1 && policy.backoff() != RetryPolicy.NONE.backoff();
        if (policy.delay().isEmpty()) {
            warnings.unless(!setsBackoff, "retry_backoff", "retry_backoff has no effect without retry_delay");
            return;
        }
        double first = GoDuration.parse(policy.delay()).orElse(Duration.ZERO).toNanos();
        double max = GoDuration.parse(policy.maxDelay()).orElse(GoDuration.MAX).toNanos();
        double last = first * Math.pow(policy.backoff(), policy.retries() - 1.0);
        // A maximum that the job sets above the first delay is meant to end the growth.
        boolean meant = policy.maxDelay().isEmpty() || job.isSet(JobFields.RETRY_MAX_DELAY) && max > first;
        String cuts = "retry_max_delay (" + policy.maxDelay() + ") cuts ";
        if (first > max && job.isSet(JobFields.RETRY_DELAY)) {
            warnings.add("retry_max_delay", cuts + "retry_delay (" + policy.delay() + "): raise retry_max_delay");
        } else if (last > max && setsBackoff && !meant) {
            warnings.add("retry_max_delay", cuts + "the delays that retry_backoff gives: raise retry_max_delay");
        }
    }

    private static void timeouts(JobDefinition job, Duration timeout, Problems warnings) {
        String own = job.executorConfig().getOrDefault("timeout", "");
        String named = "timeout (" + job.timeout() + ")";
        executorTimeout(job.executor(), own).ifPresent(limit -> {
            String other =
                    "executor_config.timeout (" + GoDuration.format(limit) + (own.isEmpty() ? " by default)" : ")");
            if (limit.compareTo(timeout) < 0) {
                warnings.add("executor_config.timeout", other + " cuts " + named + ": the shorter one applies");
            } else if (limit.compareTo(timeout) > 0 && !own.isEmpty()) {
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

    /** Empty if there is no limit, or the text is invalid, which other rules report. */
    static Optional<Duration> executorTimeout(String executor, String text) {
        return switch (executor) {
            case "shell" -> positive(text);
            case "http", "grpc" -> CallTimeout.parse(text, why -> {}).filter(limit -> !limit.isZero());
            default -> Optional.empty();
        };
    }

    private static Optional<Duration> positive(String text) {
        return GoDuration.parse(text).filter(time -> time.compareTo(Duration.ZERO) > 0);
    }
}
