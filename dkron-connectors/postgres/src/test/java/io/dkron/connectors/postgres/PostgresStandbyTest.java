package io.dkron.connectors.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server that is a standby from some moment on, under the same address: after a fail-over, a name or a pooler may lead to one. */
class PostgresStandbyTest {
    private final PostgresServer server = PostgresServer.create();

    @BeforeEach
    void start() {
        server.start();
    }

    @AfterEach
    void end() {
        server.close();
    }

    /** What it shows may be old, and then the store seems to have gone back in time. */
    @Test
    void P15aStandbyIsNotReadAlsoWhereItWasThePrimaryBefore() throws IOException {
        StoreRequest request =
                PostgresStoreFaultTest.request(List.of(server.machine()), "dkron", "dkron", "", Duration.ofSeconds(5));
        try (StoreClient store = new PostgresConnector().open(request)) {
            assertThat(store.commit(new Batch().put("a", new byte[] {1}))).isInstanceOf(CommitResult.Committed.class);
            server.kill();
            server.write("standby.signal", "");
            server.start();
            for (String key : List.of("a", "not-there")) {
                assertThatThrownBy(() -> store.get(key))
                        .isInstanceOf(StoreException.class)
                        .hasMessageContaining("is a standby");
            }
            assertThatThrownBy(() -> store.list("", "", 10)).hasMessageContaining("is a standby");
            assertThatThrownBy(() -> store.getAll(Set.of("a"))).hasMessageContaining("is a standby");
            assertThat(store.commit(new Batch().put("a", new byte[] {2}))).isInstanceOf(CommitResult.Failed.class);
            assertThat(store.health().up()).isFalse();
            server.kill();
            Files.delete(server.data().resolve("standby.signal"));
            server.start();
            await().atMost(Duration.ofSeconds(30))
                    .ignoreException(StoreException.class)
                    .untilAsserted(() ->
                            assertThat(store.get("a").orElseThrow().value()).containsExactly(1));
        }
    }
}
