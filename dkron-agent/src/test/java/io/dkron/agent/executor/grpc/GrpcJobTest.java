package io.dkron.agent.executor.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.executor.call.BadConfigException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GrpcJobTest {
    @Test
    void givingTheDocumentedDefaultsEqualsOmittingThem() throws BadConfigException {
        SortedMap<String, String> omitted = new TreeMap<>(Map.of("url", "localhost:50051/a.Service/Method"));
        SortedMap<String, String> given = new TreeMap<>(omitted);
        given.putAll(Map.of("timeout", "30", "expectCode", "0", "body", ""));

        assertThat(GrpcJob.of(given)).usingRecursiveComparison().isEqualTo(GrpcJob.of(omitted));
    }
}
