package io.dkron.core.job;

import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The time after which an attempt is stopped: the shorter of the job's and its executor's timeout. Stateless. */
public final class AttemptTimeout {
    private static final Set<String> BROKERS = Set.of("kafka", "nats", "rabbitmq", "gcppubsub");

    private AttemptTimeout() {}

    /** Empty if there is no limit. */
    public static Optional<Duration> of(JobDefinition job) {
        String own = job.executorConfig().getOrDefault("timeout", "").strip();
        Optional<Duration> ofExecutor = BROKERS.contains(job.executor())
                ? CallTimeout.parse(own, why -> {})
                : CappedFieldWarnings.executorTimeout(job.executor(), own);
        return Stream.concat(GoDuration.parse(job.timeout()).stream(), ofExecutor.stream())
                .filter(limit -> limit.compareTo(Duration.ZERO) > 0)
                .min(Duration::compareTo);
    }
}
