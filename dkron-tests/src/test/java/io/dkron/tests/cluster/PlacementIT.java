package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The choice of nodes by load, moving retries and waves, on three servers and three agents. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@ResourceLock(SharedCluster.USED)
class PlacementIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Cluster cluster = SharedCluster.get();
    private final Api api = cluster.leader().api();
    private final List<String> saved = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void remove() {
        saved.forEach(name -> api.post("/v1/jobs/" + name + "/cancel"));
        awaitIdleNodes(); // a deleted job's processes would go on
        saved.forEach(name -> api.delete("/v1/jobs/" + name));
    }

    private void awaitIdleNodes() {
        await("idle nodes")
                .atMost(TIMEOUT)
                .until(() -> loads().values().stream().allMatch(load -> load == 0));
    }

    private Map<String, Integer> loads() {
        Map<String, Integer> loads = new TreeMap<>();
        for (JsonNode node :
                api.post("/v1/members/match?explain", "{\"role\":\"web\"}").json()) {
            if (node.path("matches").asBoolean()) {
                loads.put(node.path("name").asText(), node.path("load").asInt());
            }
        }
        return loads;
    }

    private ObjectNode job(String name, String role, String command) {
        ObjectNode job = Api.base(name).put("schedule", "@manually");
        job.putObject("executor_config").put("shell", "true").put("command", command);
        job.putObject("tags").put("role", role);
        saved.add(name);
        return job;
    }

    private void run(ObjectNode job, String status) {
        String name = job.path("name").asText();
        api.save(job);
        assertThat(api.change("/v1/jobs/" + name, "", "Prefer", "respond-async").status())
                .isEqualTo(202);
        await("the run to end")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(api.job(name).path("status").asText()).isEqualTo(status));
    }

    @Test
    void sixtyLongJobsThatAreDueInOneSecondGiveEachAgentTwenty() {
        awaitIdleNodes();
        Instant due = Instant.now().plusSeconds(20).truncatedTo(ChronoUnit.SECONDS);
        for (int i = 0; i < 60; i++) {
            api.save(job("spread-" + i, "web:1", "sleep 600")
                    .put("schedule", "@at " + due)
                    .put("place", "least_busy"));
        }

        await("60 runs")
                .atMost(TIMEOUT)
                .until(() -> loads().values().stream().mapToInt(load -> load).sum() == 60);

        assertThat(loads()).isEqualTo(Map.of("a1", 20, "a2", 20, "a3", 20));
    }

    @Test
    void aRetryThatSucceedsOnAnotherNodeMakesTheRunASuccess() {
        run(
                job("moves", "web:1", "! mkdir " + folder.resolve("once"))
                        .put("retries", 1)
                        .put("retry_node", "other"),
                "success");

        JsonNode runs = api.executions("moves");
        assertThat(runs.findValuesAsText("node_name")).hasSize(2).doesNotHaveDuplicates();
        assertThat(runs.findValuesAsText("first_node")).hasSize(1);
    }

    @Test
    void wavesRunOneAfterAnotherAndStopAtAFailure() {
        ObjectNode job = job("rollout", "web", "mkdir " + folder.resolve("once"));
        job.putObject("wave").put("size", 1).put("pause", "100ms");

        run(job, "partially_failed");

        assertThat(api.executions("rollout"))
                .extracting(run -> Stream.of("node_name", "wave", "state", "reason")
                        .map(field -> run.path(field).asText())
                        .collect(Collectors.joining(" "))
                        .strip())
                .containsExactlyInAnyOrder("a1 1 success", "a2 2 failed exit-code", "a3 3 cancelled not-started");
    }

    @Test
    void eachMemberThatDoesNotMatchSaysWhy() {
        api.save(job("explained", "web:1", "true"));

        JsonNode verdicts = api.post("/v1/members/match?explain&job=explained").json();

        assertThat(verdicts.findValuesAsText("name")).containsExactly("a1", "a2", "a3", "s1", "s2", "s3");
        assertThat(verdicts.findValuesAsText("reason")).containsExactly("tags", "tags", "tags");
        assertThat(verdicts.get(3).path("detail").asText()).startsWith("lacks the tag role=web");
        assertThat(api.post("/v1/members/match?explain&job=unknown").status()).isEqualTo(404);
    }
}
