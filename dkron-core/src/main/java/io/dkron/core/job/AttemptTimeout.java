package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The time after which an attempt is stopped: the shorter of the job's and its executor's timeout. Stateless. */
public final class AttemptTimeout {
    private static final Set<String> CALLING = Set.of("http", "grpc", "kafka", "nats", "rabbitmq", "gcppubsub");

    private AttemptTimeout() {}

    /** Empty if there is no limit. */
    public static Optional<Duration> of(JobDefinition job) {
        return Stream.concat(ofJob(job).stream(), ofExecutor(job).stream()).min(Duration::compareTo);
    }

    static Optional<Duration> ofJob(JobDefinition job) {
        return GoDuration.parse(job.timeout()).filter(AttemptTimeout::isLimit);
    }

    /** Empty also if the text is invalid, which other rules report. */
    static Optional<Duration> ofExecutor(JobDefinition job) {
        String text = job.executorConfig().getOrDefault("timeout", "").strip();
        if (CALLING.contains(job.executor())) {
            return CallTimeout.parse(text, ofJob(job), why -> {}).filter(AttemptTimeout::isLimit);
        }
        return job.executor().equals("shell")
                ? GoDuration.parse(text).filter(AttemptTimeout::isLimit)
                : Optional.empty();
    }

    private static boolean isLimit(Duration time) {
        return time.compareTo(Duration.ZERO) > 0;
    }
}
