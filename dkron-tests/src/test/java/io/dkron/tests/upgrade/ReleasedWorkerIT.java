package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Java workers can be upgraded before the servers. {@link RollingUpgradeIT} has the other order. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ReleasedWorkerIT {
    private static final Duration LONG = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void theseLibrariesWorkWithTheReleasedServer() throws Exception {
        JsonNode slow = runJobs(ReleasedBuild.distribution(folder), System.getProperty("java.class.path"));

        assertThat(slow.path("state").asText()).isEqualTo("success");
    }

    /** Returns the execution of the method that returns after its timeout. */
    private JsonNode runJobs(Path distribution, String libraries) throws IOException {
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 1, 0, Optional.empty())) {
            cluster.servers().forEach(server -> server.use(distribution));
            Api api = cluster.start().leader().api();
            Process worker = startWorker(libraries, cluster.leader().url());
            try {
                await("the worker's jobs; see " + folder)
                        .atMost(LONG)
                        .until(() ->
                                api.get("/v1/apps/shop").json().path("jobs").size() == 3);
                api.change("/v1/jobs/shop-sum/run", "", "Prefer", "respond-async");
                api.change("/v1/jobs/shop-slow/run", "", "Prefer", "respond-async");

                assertThat(awaitEnd(api, "shop-sum").path("output").asText()).isEmpty();
                assertThat(awaitEnd(api, "shop-mail").path("output").asText()).isEqualTo("17");
                return awaitEnd(api, "shop-slow");
            } finally {
                worker.destroyForcibly();
            }
        }
    }

    private Process startWorker(String libraries, String server) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path source = Distribution.root().resolve("dkron-tests/src/test/resources/workers/ShopWorker.java");
        ProcessBuilder builder = new ProcessBuilder(java.toString(), "-cp", libraries, source.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("worker.log").toFile());
        builder.environment().putAll(Map.of("DKRON_SERVERS", server, "DKRON_APP", "shop"));
        return builder.start();
    }

    private static JsonNode awaitEnd(Api api, String job) {
        return await("the end of " + job)
                .atMost(LONG)
                .until(
                        () -> api.executions(job).path(0),
                        run -> Set.of("success", "failed")
                                .contains(run.path("state").asText()));
    }
}
