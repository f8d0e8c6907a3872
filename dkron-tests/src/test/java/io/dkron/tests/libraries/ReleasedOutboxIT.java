package io.dkron.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.client.DkronClient;
import io.dkron.client.Task;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.upgrade.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Libraries and servers can be upgraded in either order, with rows in the outbox. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ReleasedOutboxIT {
    private static final String CURRENT = System.getProperty("java.class.path");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void releasedLibrariesSendNewRowsToThisServer() throws Exception {
        handOver(CURRENT, released(), Distribution.home());
    }

    @Test
    void theseLibrariesSendReleasedRowsToTheReleasedServer() throws Exception {
        handOver(released(), CURRENT, ReleasedBuild.distribution(folder));
    }

    private String released() throws IOException, InterruptedException {
        String driver = org.postgresql.Driver.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        return ReleasedBuild.libraries(folder) + "/*:" + driver;
    }

    /** One version of the libraries leaves rows behind. The other adds its own, sends all, and runs the tasks. */
    private void handOver(String writer, String worker, Path distribution) throws Exception {
        try (OutboxDatabase database = new OutboxDatabase();
                Cluster cluster = Cluster.of(folder.resolve("cluster"), 1, 0, Optional.empty())) {
            try (Application left = start(writer, "http://127.0.0.1:" + Claims.port(), database, "left")) {
                assertThat(left.awaitEnd()).as(left::printed).isZero();
            }
            cluster.servers().forEach(server -> server.use(distribution));
            String url = cluster.start().leader().url();
            try (Application running = start(worker, url, database, "own", "work")) {
                await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
                    assertShipped(running, "left");
                    assertShipped(running, "own");
                    assertThat(database.rows()).isZero();
                });
            }
            assertThat(DkronClient.builder(url)
                            .build()
                            .task("shop-ship", "left-cancelled")
                            .map(Task::state))
                    .contains("cancelled");
        }
    }

    private static void assertShipped(Application worker, String prefix) {
        String start = "shipped " + prefix;
        assertThat(worker.printed().lines().filter(line -> line.startsWith(start)))
                .containsExactly(start + "0=0", start + "1=1", start + "2=2", start + "-replaced=4");
    }

    private Application start(String libraries, String server, OutboxDatabase database, String... arguments)
            throws IOException {
        Path source = Distribution.root().resolve("dkron-tests/src/test/resources/workers/OutboxWorker.java");
        List<String> command = new ArrayList<>(List.of("-cp", libraries, source.toString()));
        command.addAll(List.of(arguments));
        return new Application(
                folder, command, Map.of("DKRON_APP", "shop", "DKRON_SERVERS", server, "DATABASE_URL", database.url()));
    }
}
