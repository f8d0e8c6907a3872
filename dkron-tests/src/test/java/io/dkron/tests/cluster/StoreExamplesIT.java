package io.dkron.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.cli.store.OpenedStore;
import io.dkron.core.store.StoreRequest;
import io.dkron.core.store.StoreServer;
import io.dkron.core.store.StoreServerSource;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.DkronProcess;
import io.dkron.tests.support.Manual;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server on each external store, started by the first command of that store's page. */
class StoreExamplesIT {
    @TempDir
    Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            etcd,     etcd,      127.0.0.1:2379,      ''
            consul,   consul,    127.0.0.1:8500,      ''
            zk,       zookeeper, 127.0.0.1:2181,      ''
            redis,    redis,     127.0.0.1:6379,      ''
            postgres, postgres,  db.example.org:5432, dkron
            dynamodb, dynamodb,  '',                  test
            """)
    void aJobRunsAndIsInTheStore(String backend, String page, String printedAddress, String user) {
        try (StoreServer store = source(backend).create()) {
            store.start();
            try (DkronProcess server = server("5-operations/stores/" + page + ".md", printedAddress, store.machine())) {
                Api api = server.api();
                api.save(Api.base("hello").put("schedule", "@every 1s"));
                await("a successful run")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> api.job("hello").path("success_count").asInt() > 0);
                assertThat(storedJob(backend, store.machine(), user)
                                .path("success_count")
                                .asInt())
                        .isPositive();
            }
        }
    }

    private static StoreServerSource source(String backend) {
        return ServiceLoader.load(StoreServerSource.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(source -> source.backend().equals(backend))
                .findFirst()
                .orElseThrow();
    }

    private DkronProcess server(String page, String printedAddress, String address) {
        DkronProcess.Builder server = DkronProcess.in(folder);
        Manual.serverVariables(page).forEach(server::env);
        if (printedAddress.isEmpty()) { // the example goes to AWS itself
            return server.with(Manual.serverFlags(page))
                    .with("--backend-endpoint=http://" + address)
                    .env("AWS_ACCESS_KEY_ID", "test")
                    .env("AWS_SECRET_ACCESS_KEY", "test")
                    .env("AWS_EC2_METADATA_DISABLED", "true")
                    .start();
        }
        return server.with(Manual.serverFlags(page, printedAddress, address)).start();
    }

    private static ObjectNode storedJob(String backend, String address, String user) {
        StoreRequest request = new StoreRequest(
                backend,
                List.of(address),
                "dkron",
                user,
                user,
                StoreRequest.Tls.OFF,
                backend.equals("dynamodb") ? "eu-central-1" : "",
                "",
                "",
                true,
                Duration.ofSeconds(30));
        try (OpenedStore opened = OpenedStore.open(request, Path.of("none"))) {
            return Api.parse(new String(
                    opened.store().get("dkron/jobs/hello").orElseThrow().value(), UTF_8));
        }
    }
}
