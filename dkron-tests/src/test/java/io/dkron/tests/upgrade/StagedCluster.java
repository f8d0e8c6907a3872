package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/**
 * A cluster with a queue, a chain run and a backfill under way. Each of these has one run for each stage. A run appends its
 * stage to a file and waits until the test ends that stage, so every leader, old or new, continues from what the one before
 * it has stored. Jobs run on the agent.
 */
final class StagedCluster implements AutoCloseable {
    private static final int FIRST_YEAR = 2010;

    private final Cluster cluster;
    private final Path folder;
    private final int stages;
    private int stage;

    StagedCluster(Cluster cluster, Path folder, int stages) {
        this.cluster = cluster;
        this.folder = folder;
        this.stages = stages;
    }

    void start(Path distribution) {
        cluster.nodes().forEach(node -> node.use(distribution));
        cluster.start().awaitVoters(cluster.servers().size());

        send("PUT", "/v1/pools/one", "{\"slots\":1}");
        save("queued", staged("queue", "$DKRON_PARAM_STAGE"), """
                {"pools": {"one": 1}, "params": {"stage": {"type": "string"}}}""");
        for (int i = 0; i < stages; i++) {
            send("POST", "/v1/jobs/queued/run", "{\"params\":{\"stage\":\"" + i + "\"}}");
            // A step learns its stage from its parent's result.
            String script = staged("chain", i == 0 ? "0" : "$DKRON_FROM_STEP" + (i - 1) + "_NEXT")
                    + "; echo next=$((stage + 1)) >> \"$DKRON_RESULT\"";
            save("step" + i, script, i == 0 ? "{}" : "{\"needs\":[{\"job\":\"step" + (i - 1) + "\"}]}");
        }
        send("POST", "/v1/jobs/step0/run", "");

        String stageOfYear = "$((${DKRON_SCHEDULED_DATE%%-*} - " + FIRST_YEAR + "))";
        save("yearly", staged("backfill", stageOfYear), "{\"schedule\":\"0 0 6 1 1 *\"}");
        save("report", staged("report", stageOfYear), "{\"parent_job\":\"yearly\"}");
        send(
                "POST",
                "/v1/jobs/yearly/backfills",
                "{\"from\":\"%d-01-01\",\"to\":\"%d-01-01\",\"chain\":true}"
                        .formatted(FIRST_YEAR, FIRST_YEAR + stages - 1));

        awaitStage();
    }

    static String staged(String file, String stage) {
        return "stage=" + stage + "; echo $stage >> " + file + "; until [ -e end-$stage ]; do sleep 0.2; done";
    }

    void save(String name, String script, String fields) {
        var job = Api.shell(name, "@manually", "cd '" + folder + "'; " + script);
        job.put("timezone", "UTC").putObject("tags").put("role", "web:1");
        cluster.leader().api().save(job.setAll(Api.parse(fields)));
    }

    void stop(String name) {
        assertThat(cluster.node(name).terminate()).as("exit code of " + name).isZero();
        eventually("the leader to miss " + name)
                .until(() -> !Cluster.members(cluster.leader(), "alive").contains(name));
    }

    void startAs(String name, Path distribution) {
        cluster.node(name).use(distribution);
        cluster.restore();
    }

    void promote(String name) {
        Node server = cluster.node(name);
        eventually(name + " to lead").until(() -> {
            Node leader = cluster.leader();
            if (leader != server) {
                leader.api().post("/v1/raft/" + name + "/promote"); // refused until it has caught up
            }
            return leader == server;
        });
    }

    void nextStage() throws IOException {
        endStage(stage++);
        awaitStage();
    }

    private void endStage(int number) throws IOException {
        Files.writeString(folder.resolve("end-" + number), "");
    }

    private void awaitStage() {
        eventually("stage " + stage).untilAsserted(() -> {
            assertWritten(stage + 1, "queue", "chain", "backfill");
            assertThat(get("/v1/queue?job=queued")).hasSize(stages - 1 - stage);
            assertThat(states("/v1/chain-runs?job=step0")).containsExactly("running");
            assertThat(get("/v1/jobs/yearly/backfills").at("/0/succeeded").asInt())
                    .isEqualTo(stage);
        });
    }

    void finish() throws IOException {
        endStage(stage);
        eventually("all work to finish").untilAsserted(() -> {
            for (String job : List.of("queued", "yearly", "report")) {
                assertThat(executions(job)).as(job).hasSize(stages).containsOnly("success");
                assertThat(get("/v1/jobs/" + job + "/missed")).isEmpty();
            }
            assertThat(states("/v1/chain-runs?job=step0")).containsExactly("success");
            assertThat(states("/v1/chain-runs?job=yearly")).hasSize(stages).containsOnly("success");
            assertThat(states("/v1/jobs/yearly/backfills")).containsExactly("finished");
        });
        assertThat(get("/v1/jobs/yearly/backfills").at("/0/succeeded").asInt()).isEqualTo(stages);
        assertThat(get("/v1/pools/one").path("free").asInt()).isEqualTo(1);
        assertWritten(stages, "queue", "chain", "backfill", "report");
    }

    /** Each file has so many stages, in order and each once. */
    void assertWritten(int count, String... files) {
        List<String> lines =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        for (String file : files) {
            assertThat(folder.resolve(file)).hasContent(String.join("\n", lines));
        }
    }

    private List<String> executions(String job) {
        return states("/v1/jobs/" + job + "/executions");
    }

    List<String> states(String path) {
        return get(path).valueStream().map(each -> each.path("state").asText()).toList();
    }

    JsonNode get(String path) {
        return send("GET", path, "").json();
    }

    Api.Answer send(String method, String path, String body) {
        Api.Answer answer = cluster.leader().api().send(method, path, body.getBytes(UTF_8), "Prefer", "respond-async");
        assertThat(answer.status()).as("%s %s: %s", method, path, answer).isBetween(200, 299);
        return answer;
    }

    ConditionFactory eventually(String what) {
        return await(what + "; files in " + folder)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(250));
    }

    @Override
    public void close() throws IOException {
        for (int each = 0; each < stages; each++) {
            endStage(each); // the processes of jobs outlive their nodes
        }
        cluster.close();
    }
}
