package io.dkron.tests.workers;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Two Node.js workers run 5,000 tasks. One function blocks the event loop of the first for two minutes. Meanwhile the leader and
 * the second worker are killed. The files that the functions write judge.
 */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class NodeFaultsIT {
    private static final int TASKS = 5_000;
    private static final int SLOTS = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<Process> workers = new ArrayList<>();

    private ConditionFactory await(String what) {
        return Awaitility.await(what + "; the logs are in " + folder).atMost(Duration.ofMinutes(15));
    }

    @AfterEach
    void endTheWorkers() {
        workers.forEach(Process::destroyForcibly);
    }

    @Test
    void allTasksRunAndOnlyTheAttemptsOfTheKilledWorkerAreRepeated() throws IOException {
        try (Cluster cluster =
                Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            Api api = cluster.followers().getFirst().api();
            String servers = leader.url() + ","
                    + cluster.followers().stream().map(Node::url).collect(joining(","));
            start("survivor", servers);
            Process killed = start("killed", servers);
            await("both workers")
                    .until(() -> api.get("/v1/apps/shop").json().path("workers").size() == 2);
            for (int first = 0; first < TASKS; first += 1_000) {
                String batch = IntStream.range(first, first + 1_000)
                        .mapToObj(number -> "{\"key\":\"" + number + "\"}")
                        .collect(joining(",", "[", "]"));
                api.change("/v1/jobs/shop-work/tasks", batch);
            }

            await("the first tasks").until(() -> lines("ended").size() >= 500);
            api.change("/v1/jobs/shop-block/tasks", "[{\"key\":\"once\"}]");
            await("the block").until(() -> !lines("blocked").isEmpty());
            leader.kill();
            int before = lines("ended").size();
            await("work under a new leader").until(() -> lines("ended").size() >= before + 100);
            killed.destroyForcibly();
            assertThat(lines("ended")).as("the tasks before the kill").hasSizeLessThan(TASKS);

            await("all tasks").pollInterval(Duration.ofSeconds(1)).until(() -> isIdle(api, "work"));
            await("the blocking task").until(() -> isIdle(api, "block"));
            assertThat(api.get("/v1/jobs/shop-work/tasks")
                            .json()
                            .at("/counts/success")
                            .asInt())
                    .isEqualTo(TASKS);
        }
        assertThat(lines("blocked")).containsExactly("once survivor");
        assertThat(instancesByKey("ended")).hasSize(TASKS);
        assertThat(instancesByKey("started").values().stream().filter(instances -> instances.size() > 1))
                .as("the repeated tasks")
                .hasSizeLessThanOrEqualTo(2 * SLOTS) // those that ran, and those whose report was under way
                .allMatch(List.of("killed", "survivor")::equals);
    }

    private static boolean isIdle(Api api, String function) {
        var counts =
                api.get("/v1/jobs/shop-" + function + "/tasks?limit=1").json().path("counts");
        return counts.path("scheduled").asInt(1) + counts.path("running").asInt(1) == 0;
    }

    private Map<String, List<String>> instancesByKey(String file) throws IOException {
        return lines(file).stream()
                .map(line -> line.split(" ", 2))
                .collect(groupingBy(words -> words[0], mapping(words -> words[1], toList())));
    }

    private List<String> lines(String file) throws IOException {
        return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)) : List.of();
    }

    private Process start(String instance, String servers) throws IOException {
        Path library = NodeLibraryIT.library();
        ProcessBuilder builder = new ProcessBuilder(
                        "node", library + "/dist/cli.js", library + "/test/faults.js", "--slots=" + SLOTS)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(instance + ".log").toFile());
        builder.environment().putAll(Map.of("INSTANCE", instance, "DKRON_SERVERS", servers, "DKRON_VERSION", "1"));
        workers.add(builder.start());
        return workers.getLast();
    }
}
