package io.dkron.agent.executor.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.call.BadConfigException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HttpJobTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws BadConfigException {
        SortedMap<String, String> omitted = new TreeMap<>(Map.of("url", "https://localhost/", "method", "GET"));
        SortedMap<String, String> given = new TreeMap<>(omitted);
        given.putAll(Map.of("timeout", "30", "expectCode", "", "debug", "", "tlsNoVerifyPeer", "false"));

        assertThat(HttpJob.of(given))
                .usingRecursiveComparison()
                .ignoringFields("tls.chosen") // for http, the URL alone turns TLS on
                .isEqualTo(HttpJob.of(omitted));
    }
}
