package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.store.StoreServer;
import io.dkron.core.store.StoreServerSource;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A thousand items on three servers and two agents, while an agent restarts and the leader is killed (protocol P56). */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class ItemFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int ITEMS = 1_000;

    @TempDir
    Path folder;

    @Test
    void p56EachItemSucceedsOnceAndTheFollowerGetsAllResults() throws IOException {
        runWithFaults(Stream.empty());
    }

    /** Of all stores, Consul allows the smallest transactions. */
    @Test
    @WholeRun
    void p56SoItIsWithinTheLimitsOfConsul() throws Exception {
        StoreServerSource consul = ServiceLoader.load(StoreServerSource.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(source -> source.backend().equals("consul"))
                .findFirst()
                .orElseThrow();
        try (StoreServer store = consul.create()) {
            store.start();
            runWithFaults(Stream.concat(
                    consul.flags().stream(), Stream.of("--backend=consul", "--backend-machine=" + store.machine())));
        }
    }

    private void runWithFaults(Stream<String> storeFlags) throws IOException {
        Path done = Files.createFile(folder.resolve("done"));
        String[] flags =
                Stream.concat(storeFlags, Stream.of("--agent-lost-after=10m")).toArray(String[]::new);
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 3, 2, Optional.empty(), flags)
                .start()) {
            Node leader = cluster.leader();
            Api api = cluster.followers().getFirst().api();
            save(api);
            api.change("/v1/jobs/tiles/run", "{\"at\":\"2026-01-02T03:00:00Z\"}", "Prefer", "respond-async");

            await().atMost(TIMEOUT).until(() -> Files.readAllLines(done).size() >= ITEMS / 10);
            Node agent = cluster.agents().getFirst();
            agent.kill();
            agent.start();
            await().atMost(TIMEOUT).until(() -> Files.readAllLines(done).size() >= ITEMS / 2);
            leader.kill();
            assertThat(Files.readAllLines(done))
                    .as("items that had succeeded when the leader was killed")
                    .hasSizeLessThan(ITEMS - 10);
            Files.createFile(folder.resolve("go"));
            cluster.leaderOf(cluster.serversBut(leader));
            awaitChainRun(api, "failed");
            assertThat(Files.readAllLines(done)).hasSize(ITEMS - 10);
            assertThat(folder.resolve("published")).doesNotExist();

            Files.createFile(folder.resolve("fixed"));
            api.change("/v1/jobs/tiles/repairs", "{\"from\":\"2026-01-02\",\"to\":\"2026-01-02\"}");
            awaitChainRun(api, "success");
        }

        List<Integer> all = IntStream.range(0, ITEMS).boxed().toList();
        assertThat(Files.readAllLines(done).stream().map(Integer::valueOf).sorted())
                .isEqualTo(all);
        assertThat(Files.readAllLines(folder.resolve("failed"))).hasSize(10).doesNotHaveDuplicates();
        assertThat(Files.readAllLines(folder.resolve("published")))
                .containsExactly(all.stream()
                        .map(item -> "{\"n\":\"" + item + "\"}")
                        .collect(Collectors.joining(",", "[", "]")));
    }

    private static void awaitChainRun(Api api, String state) {
        await("a chain run that is " + state)
                .atMost(TIMEOUT)
                .until(() -> api.get("/v1/chain-runs?job=tiles")
                        .json()
                        .path(0)
                        .path("state")
                        .asText()
                        .equals(state));
    }

    /** The last items wait for a file, so that the step is still running when the leader is killed. */
    private void save(Api api) {
        api.save(Api.parse("""
                {"name": "tiles", "schedule": "0 0 3 2 1 *", "timezone": "UTC",
                 "executor": "pipeline", "metadata": {"dkron_pipeline": "tiles"}}"""));
        api.save(step("find", "tiles", "echo \"list=[$(seq -s, 0 999)]\" >> \"$DKRON_RESULT\""));
        ObjectNode convert = step("convert", "tiles-find", """
                while [ "$DKRON_ITEM" -ge 900 ] && [ ! -e go ]; do sleep 0.2; done
                if [ $((DKRON_ITEM % 100)) = 7 ] && [ ! -e fixed ]; then echo "$DKRON_ITEM" >> failed; exit 1; fi
                echo "$DKRON_ITEM" >> done
                echo "n=$DKRON_ITEM" >> "$DKRON_RESULT"
                """);
        convert.putObject("for_each").put("job", "tiles-find").put("key", "list");
        convert.putObject("tasks").put("parallel", 20);
        api.save(convert);
        api.save(step("publish", "tiles-convert", "echo \"$DKRON_FROM_TILES_CONVERT_ITEMS\" >> published"));
    }

    private ObjectNode step(String name, String parent, String command) {
        ObjectNode job = Api.parse(
                        "{\"executor\":\"shell\",\"tags\":{\"dkron_server\":\"false:1\"},\"metadata\":{\"dkron_pipeline\":\"tiles\"}}")
                .put("name", "tiles-" + name)
                .put("parent_job", parent);
        job.putObject("executor_config")
                .put("shell", "true")
                .put("cwd", folder.toString())
                .put("command", command);
        return job;
    }
}
