package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import io.dkron.tests.support.PythonWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Three servers, and three workers that write each instant of a job to a file. At each step of the protocol a worker stops
 * itself; then it or the leader is killed or paused (protocol P34). Short runs kill a worker at each step, and the leader at one.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@ResourceLock(SharedCluster.USED)
class WorkerFaultsIT {
    private static final Duration LONG = Duration.ofSeconds(120);
    private static final String JOB = "faults-tick";
    private static final List<String> STEPS = List.of("offered", "claimed", "granted", "ran", "reported");

    private enum Fault {
        WORKER_KILLED,
        WORKER_PAUSED,
        LEADER_KILLED,
        LEADER_PAUSED
    }

    private final List<Process> workers = new ArrayList<>();
    private final Cluster cluster = SharedCluster.get();

    @TempDir
    private Path folder;

    @Test
    void noInstantRunsTwiceAndEachHasAVerdict() throws IOException {
        try {
            Files.createFile(folder.resolve("instants"));
            for (int i = 0; i < 3; i++) {
                startWorker(i);
            }
            for (String step : STEPS) {
                for (Fault fault : Fault.values()) {
                    if (Distribution.longRuns()
                            || fault == Fault.WORKER_KILLED
                            || (fault == Fault.LEADER_KILLED && step.equals("granted"))) {
                        inject(fault, stopAt(step));
                    }
                }
            }
            awaitMoreRuns();
            assertThat(api().change("/v1/jobs/" + JOB + "/toggle", "").status()).isEqualTo(200);
            check(await("all runs to end")
                    .atMost(LONG)
                    .until(
                            this::executions,
                            all -> all.stream()
                                    .noneMatch(e -> e.path("state").asText().matches("running|lost"))));
        } finally {
            workers.forEach(worker -> worker.destroyForcibly().onExit().join());
            api().delete("/v1/jobs/" + JOB);
        }
    }

    /** Each worker begins at another server. */
    private void startWorker(int first) {
        List<String> urls = cluster.servers().stream().map(Node::url).toList();
        String servers = Stream.of(0, 1, 2).map(i -> urls.get((first + i) % 3)).collect(Collectors.joining(","));
        Map<String, String> settings = Map.of("DKRON_SERVERS", servers, "DKRON_APP", "faults");
        workers.add(PythonWorker.start("stepping.py", folder, settings, folder.resolve("workers.log")));
    }

    /** Returns the worker that stands still at this step. */
    private Process stopAt(String step) throws IOException {
        Files.createFile(folder.resolve("stop-at-" + step));
        Process stopped = await("a worker at the step " + step)
                .atMost(LONG)
                .until(() -> workers.stream().filter(this::isStopped).findFirst(), Optional::isPresent)
                .orElseThrow();
        Files.delete(marker(stopped));
        return stopped;
    }

    private Path marker(Process worker) {
        return folder.resolve("stopped-" + worker.pid());
    }

    private boolean isStopped(Process worker) {
        return Files.exists(marker(worker))
                && Command.attempt("ps", "-o", "stat=", "-p", "" + worker.pid())
                        .output()
                        .contains("T");
    }

    private void inject(Fault fault, Process worker) throws IOException {
        Node leader = cluster.leader();
        switch (fault) {
            case WORKER_KILLED -> {
                worker.destroyForcibly();
                workers.remove(worker);
                startWorker(workers.size());
            }
            case WORKER_PAUSED -> {
                awaitWorkers(2);
                resume(worker);
            }
            case LEADER_KILLED -> {
                leader.kill();
                resume(worker);
                cluster.leaderOf(cluster.serversBut(leader));
                awaitMoreRuns();
                cluster.restore();
            }
            case LEADER_PAUSED -> {
                leader.pause();
                resume(worker);
                cluster.leaderOf(cluster.serversBut(leader));
                awaitMoreRuns();
                leader.resume();
                cluster.awaitWhole();
            }
        }
        awaitMoreRuns();
        awaitWorkers(3);
    }

    private static void resume(Process worker) {
        assertThat(Command.attempt("sh", "-c", "kill -CONT " + worker.pid()).ok())
                .isTrue();
    }

    private void awaitWorkers(int count) {
        await(count + " live workers")
                .atMost(LONG)
                .until(() -> api().get("/v1/apps/faults").json().path("workers").size() == count);
    }

    private void awaitMoreRuns() throws IOException {
        int before = instants().size();
        await("more runs").atMost(LONG).until(() -> instants().size() > before + 1);
    }

    private void check(List<JsonNode> executions) throws IOException {
        List<String> ran = instants();
        assertThat(ran).doesNotHaveDuplicates();
        TreeMap<Instant, String> verdicts = new TreeMap<>();
        for (JsonNode execution : executions) {
            String at = execution.path("scheduled_at").asText();
            String verdict = execution.path("reason").asText("success");
            assertThat(verdicts.put(Instant.parse(at), verdict))
                    .as("another execution for " + at)
                    .isNull();
            if (!verdict.equals("outcome-unknown")) {
                assertThat(ran.contains(at)).as("ran: " + execution).isEqualTo(verdict.equals("success"));
            }
        }
        assertThat(verdicts).containsKeys(ran.stream().map(Instant::parse).toArray(Instant[]::new));
        long missed = StreamSupport.stream(
                        api().get("/v1/jobs/" + JOB + "/missed").json().spliterator(), false)
                .mapToLong(record -> record.path("count").asLong())
                .sum();
        System.out.printf(
                "workers under faults: %s, %d missed%n",
                verdicts.values().stream().collect(Collectors.groupingBy(v -> v, Collectors.counting())), missed);
        assertThat(verdicts.size() + missed)
                .isEqualTo(Duration.between(verdicts.firstKey(), verdicts.lastKey())
                                .toSeconds()
                        + 1);
        // A worker was killed at each of the three steps between the stored claim and the report.
        assertThat(verdicts.values()).filteredOn("outcome-unknown"::equals).hasSizeGreaterThanOrEqualTo(3);
    }

    private List<JsonNode> executions() {
        JsonNode all = api().get("/v1/jobs/" + JOB + "/executions?_end=100000").json();
        return StreamSupport.stream(all.spliterator(), false).toList();
    }

    private List<String> instants() throws IOException {
        return Files.readAllLines(folder.resolve("instants"));
    }

    private Api api() {
        return cluster.leader().api();
    }
}
