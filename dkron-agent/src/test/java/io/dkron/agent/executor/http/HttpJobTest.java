package io.dkron.agent.executor.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.call.BadConfigException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HttpJobTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws BadConfigException {
        SortedMap<String, String> omitted = new TreeMap<>(Map.of("url", "https://localhost/", "method", "GET"));
        SortedMap<String, String> given = new TreeMap<>(omitted);
        given.putAll(Map.of("timeout", "30", "expectCode", "", "debug", "", "tlsNoVerifyPeer", "false"));

        assertThat(HttpJob.of(given, Optional.empty()))
                .usingRecursiveComparison()
                .ignoringFields("tls.chosen") // for http, the URL alone turns TLS on
                .isEqualTo(HttpJob.of(omitted, Optional.empty()));
    }

    @Test
    void theJobsTimeoutTakesThePlaceOfTheDefault() throws BadConfigException {
        SortedMap<String, String> config = new TreeMap<>(Map.of("url", "https://localhost/", "method", "GET"));
        Optional<Duration> ofJob = Optional.of(Duration.ofMinutes(10));
        assertThat(HttpJob.of(config, ofJob).timeout()).hasMinutes(10);

        config.put("timeout", "2m");
        assertThat(HttpJob.of(config, ofJob).timeout()).hasMinutes(2);
    }
}
