package io.dkron.agent.executor.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.call.BadConfigException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GrpcJobTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws BadConfigException {
        SortedMap<String, String> omitted = new TreeMap<>(Map.of("url", "localhost:50051/a.Service/Method"));
        SortedMap<String, String> given = new TreeMap<>(omitted);
        given.putAll(Map.of("timeout", "30", "expectCode", "0", "body", ""));

        assertThat(GrpcJob.of(given, Optional.empty()))
                .usingRecursiveComparison()
                .isEqualTo(GrpcJob.of(omitted, Optional.empty()));
    }

    @Test
    void theJobsTimeoutTakesThePlaceOfTheDefault() throws BadConfigException {
        SortedMap<String, String> config = new TreeMap<>(Map.of("url", "localhost:1/a.B/C", "method", "GET"));
        Optional<Duration> ofJob = Optional.of(Duration.ofMinutes(10));
        assertThat(GrpcJob.of(config, ofJob).timeout()).hasMinutes(10);

        config.put("timeout", "2m");
        assertThat(GrpcJob.of(config, ofJob).timeout()).hasMinutes(2);
    }
}
