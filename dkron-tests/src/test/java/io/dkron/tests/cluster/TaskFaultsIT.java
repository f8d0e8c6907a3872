package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tasks arrive at three servers and run on two workers, while leaders and workers are killed (protocol P41, P42). */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@ResourceLock(SharedCluster.USED)
class TaskFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String TASKS = "/v1/jobs/" + KeyWriter.JOB + "/tasks";
    private static final int ROUNDS = Distribution.longRuns() ? 4 : 1;
    private static final int PER_ROUND = Distribution.longRuns() ? 5_000 : 1_000;
    private static final int BATCH = 250;
    private static final int PARTITIONS = 40;

    private final Deque<Process> workers = new ArrayDeque<>();
    private Cluster cluster;

    @TempDir
    private Path folder;

    /** The tasks of a whole run are too many for the small disk of the shared cluster. */
    @BeforeEach
    void start() {
        cluster = Distribution.longRuns()
                ? Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty(), "--agent-lost-after=10s")
                        .withDefaultJvmFlags()
                : SharedCluster.get();
        cluster.restore();
    }

    @AfterEach
    void cleanUp() {
        if (Distribution.longRuns()) {
            cluster.close();
        } else {
            cluster.leader().api().delete("/v1/jobs/" + KeyWriter.JOB);
        }
    }

    @Test
    void noTaskRunsTwiceAndEachHasAnOutcome() throws IOException {
        try {
            Files.createFile(folder.resolve("keys"));
            startWorker();
            startWorker();
            for (int round = 0; round < ROUNDS; round++) {
                int first = round * PER_ROUND;
                List<Api> servers = cluster.servers().stream().map(Node::api).toList();
                CompletableFuture<Void> adding =
                        CompletableFuture.runAsync(() -> add(servers, first), work -> new Thread(work).start());
                awaitKeys(first + PER_ROUND / 25);
                cluster.leader().kill();
                awaitKeys(first + PER_ROUND / 2);
                workers.remove().destroyForcibly();
                startWorker();
                adding.join();
                cluster.restore();
            }
            await("an outcome for each task").atMost(TIMEOUT).until(() -> {
                JsonNode counts =
                        cluster.leader().api().get(TASKS + "?limit=1").json().path("counts");
                return counts.path("success").asInt() + counts.path("failed").asInt() == ROUNDS * PER_ROUND;
            });
            check();
        } finally {
            workers.forEach(worker -> worker.destroyForcibly().onExit().join());
        }
    }

    private void startWorker() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KeyWriter.class.getName(),
                folder.resolve("keys").toString()));
        cluster.servers().forEach(server -> command.add(server.url()));
        workers.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("workers.log").toFile()))
                .start());
    }

    /** As a client would: a request without an answer is repeated at the next server. Every second task has a partition. */
    private static void add(List<Api> servers, int first) {
        AtomicInteger turn = new AtomicInteger();
        for (int from = first; from < first + PER_ROUND; from += BATCH) {
            String body = IntStream.range(from, from + BATCH)
                    .mapToObj(n -> "{\"key\":\"t" + n + "\",\"payload\":" + n + ",\"partition\":\""
                            + (n % 2 == 0 ? "p" + n % PARTITIONS : "") + "\"}")
                    .collect(Collectors.joining(",", "[", "]"));
            await("tasks to be accepted")
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                    .until(() -> servers.get(turn.getAndIncrement() % servers.size())
                                    .post(TASKS, body)
                                    .status()
                            == 200);
        }
    }

    private void awaitKeys(int count) {
        await(count + " keys")
                .atMost(TIMEOUT)
                .until(() -> Files.readAllLines(folder.resolve("keys")).size() >= count);
    }

    private void check() throws IOException {
        List<String> lines = Files.readAllLines(folder.resolve("keys"));
        assertThat(lines).allMatch(line -> line.matches("t(\\d+) \\1"));
        List<String> ran = lines.stream().map(line -> line.split(" ", 2)[0]).toList();
        Set<String> distinct = new HashSet<>(ran);
        assertThat(ran.size()).as("runs, against tasks that ran").isEqualTo(distinct.size());

        Map<String, JsonNode> succeeded = list("success");
        Map<String, JsonNode> failed = list("failed");
        for (int n = 0; n < ROUNDS * PER_ROUND; n++) {
            String key = "t" + n;
            assertThat(succeeded.containsKey(key)).as("one outcome of " + key).isNotEqualTo(failed.containsKey(key));
            assertThat(distinct.contains(key) || failed.containsKey(key))
                    .as(key + " ran")
                    .isTrue();
        }
        assertThat(failed.values())
                .allMatch(task -> task.path("reason").asText().equals("outcome-unknown"));
        ran.stream()
                .map(key -> Integer.valueOf(key.substring(1)))
                .filter(n -> n % 2 == 0)
                .collect(Collectors.groupingBy(n -> n % PARTITIONS))
                .forEach((partition, order) ->
                        assertThat(order).as("partition " + partition).isSorted());
        System.out.printf("tasks under faults: %d succeeded, %d unknown%n", succeeded.size(), failed.size());
    }

    private Map<String, JsonNode> list(String state) {
        Map<String, JsonNode> tasks = new HashMap<>();
        Api api = cluster.leader().api();
        String cursor = "";
        do {
            JsonNode page = api.get(
                            TASKS + "?limit=1000&state=" + state + (cursor.isEmpty() ? "" : "&cursor=" + cursor))
                    .json();
            page.path("tasks").forEach(task -> tasks.put(task.path("key").asText(), task));
            cursor = page.path("cursor").asText();
        } while (!cursor.isEmpty());
        return tasks;
    }
}
