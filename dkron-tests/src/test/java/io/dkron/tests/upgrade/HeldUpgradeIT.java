package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A single server of a released version is upgraded with {@code hold-features}, works through a restart of its agent, and
 * goes back. The job {@code extract} runs on the server; its follower {@code load} and the tasks of {@code remind} run on the
 * agent. Each run appends a label to the file of its job.
 */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class HeldUpgradeIT {
    /** The last release without {@code hold-features}. */
    private static final String RELEASE = "eef5b50a";

    private static final String TASKS = "/v1/jobs/remind/tasks";

    private Node server;
    private Node agent;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void p26AServerThatHeldFeaturesGoesBackWithAllItsData() throws Exception {
        Path released = ReleasedBuild.distribution(RELEASE, folder);
        // On a busy machine a restart can take longer than the default minute.
        String[] flags = {"--misfire-grace=5m", "--agent-lost-after=5m"};
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 1, 1, Optional.empty(), flags)) {
            server = cluster.node("s1");
            agent = cluster.node("a1");
            cluster.nodes().forEach(node -> node.use(released));
            cluster.start();
            startWork();
            List<String> features = featuresInUse();
            assertThat(features).contains("pipelines", "tasks").doesNotContain("run-lifecycle");

            stop(server);
            server.use(Distribution.home());
            server.start("--hold-features");
            cluster.awaitWhole();
            assertFeaturesAreHeld();
            workThroughARestartOfTheAgent(cluster);
            assertThat(featuresInUse()).isEqualTo(features);
            Map<String, JsonNode> upgraded = data();

            stop(agent);
            stop(server);
            cluster.nodes().forEach(node -> node.use(released));
            cluster.start();

            assertThat(featuresInUse()).isEqualTo(features);
            assertKept(upgraded);
            assertWorkGoesOn();
        } finally {
            endSlowRuns(); // the processes of jobs outlive their nodes
        }
    }

    private void startWork() {
        save("extract", "echo $DKRON_PARAM_LABEL >> extract; echo label=$DKRON_PARAM_LABEL >> \"$DKRON_RESULT\"", """
                {"tags": {"host": "s1"}, "params": {"label": {"type": "string"}}}""");
        save("load", appends("$DKRON_FROM_EXTRACT_LABEL", "load"), """
                {"tags": {"role": "web"}, "needs": [{"job": "extract"}]}""");
        save("remind", appends("$(tr -d '\"' < \"$DKRON_PAYLOAD\")", "remind"), """
                {"tags": {"role": "web"}, "tasks": {"parallel": 2}}""");
        addTask("later-old", "30d");
        runBoth("old");
        awaitEnded(1, "success");
    }

    /** A run with the label {@code slow} lasts until the test ends it. */
    private static String appends(String label, String file) {
        return "label=" + label + "; echo $label | tee -a " + file
                + "; while [ $label = slow ] && [ ! -e end ]; do sleep 0.2; done";
    }

    private void assertFeaturesAreHeld() {
        Api.Answer refused = server.api().send("PUT", "/v1/pools/one", "{\"slots\":1}".getBytes(UTF_8));
        assertThat(refused.status()).as(refused.text()).isEqualTo(409);
        assertThat(refused.text()).contains("needs-upgrade");
        assertThat(refused.json().path("detail").asText()).contains("hold-features");
        String dkron = Distribution.home().resolve("bin/dkron").toString();
        assertThat(Command.run(dkron, "status", "--server=" + server.url())).contains("hold-features");
    }

    private void workThroughARestartOfTheAgent(Cluster cluster) throws IOException {
        addTask("later-new", "30d");
        runBoth("slow");
        eventually("the slow runs to start").untilAsserted(() -> {
            assertWritten("load", "old", "slow");
            assertWritten("remind", "old", "slow");
        });
        stop(agent);
        eventually("the server to miss its agent")
                .until(() -> !Cluster.members(server, "alive").contains("a1"));

        // The task waits. The follower fails, since waiting would be the first use of run-lifecycle.
        runBoth("away");
        awaitEnded(1, "failed", "running", "success");
        assertThat(get("/v1/queue")).isEmpty();

        agent.use(Distribution.home());
        cluster.restore();
        endSlowRuns();
        awaitEnded(3, "failed", "success", "success");
        runBoth("new");
        awaitEnded(4, "success", "failed", "success", "success");
    }

    private Map<String, JsonNode> data() {
        Map<String, JsonNode> data = new LinkedHashMap<>();
        for (String path : List.of(
                "/v1/jobs",
                "/v1/jobs/extract/executions",
                "/v1/jobs/load/executions",
                "/v1/jobs/remind/executions",
                "/v1/jobs/load/revisions",
                "/v1/chain-runs",
                "/v1/pools",
                TASKS,
                TASKS + "?state=success",
                TASKS + "/later-old",
                TASKS + "/later-new")) {
            data.put(path, get(path));
        }
        return data;
    }

    /** The upgraded server may have answered with more fields. */
    private void assertKept(Map<String, JsonNode> upgraded) {
        upgraded.forEach((path, before) -> ReleasedData.assertContains(path, get(path), before));
        assertThat(get("/v1/jobs/load/executions").findValuesAsText("output")).contains("old\n", "slow\n", "new\n");
        for (String key : List.of("later-old", "later-new")) {
            JsonNode task = get(TASKS + "/" + key);
            assertThat(task.path("state").asText()).isEqualTo("scheduled");
            assertThat(task.path("payload").asText()).isEqualTo(key);
        }
    }

    /** The resumed follower gets the result that its parent stored under the upgraded server. */
    private void assertWorkGoesOn() {
        JsonNode failed = ReleasedData.by("state", get("/v1/chain-runs")).get("failed");
        send("POST", "/v1/chain-runs/" + failed.path("id").asText() + "/resume", "");
        awaitEnded(4, "success", "success", "success", "success");
        runBoth("back");
        awaitEnded(5, "success", "success", "success", "success", "success");

        assertWritten("extract", "old", "slow", "away", "new", "back");
        assertWritten("load", "old", "slow", "new", "away", "back");
        assertWritten("remind", "old", "slow", "away", "new", "back");
    }

    /** @param chainRuns their states, newest first */
    private void awaitEnded(int successfulTasks, String... chainRuns) {
        eventually("chain runs and tasks").untilAsserted(() -> {
            assertThat(get("/v1/chain-runs"))
                    .extracting(run -> run.path("state").asText())
                    .containsExactly(chainRuns);
            assertThat(get(TASKS).at("/counts/success").asInt()).isEqualTo(successfulTasks);
        });
    }

    private void assertWritten(String file, String... labels) {
        assertThat(folder.resolve(file)).hasContent(String.join("\n", labels));
    }

    private void save(String name, String script, String fields) {
        server.api()
                .save(Api.shell(name, "@manually", "cd '" + folder + "'; " + script)
                        .setAll(Api.parse(fields)));
    }

    private void runBoth(String label) {
        send("POST", "/v1/jobs/extract/run", "{\"params\":{\"label\":\"" + label + "\"}}");
        addTask(label, "0s");
    }

    private void addTask(String label, String delay) {
        send("PUT", TASKS + "/" + label, "{\"in\":\"" + delay + "\",\"payload\":\"" + label + "\"}");
    }

    private void endSlowRuns() throws IOException {
        Files.writeString(folder.resolve("end"), "");
    }

    private static void stop(Node node) {
        assertThat(node.terminate()).as("exit code of " + node.name()).isZero();
    }

    private List<String> featuresInUse() {
        return get("/v1/features")
                .valueStream()
                .filter(feature -> feature.required("in_use").asBoolean())
                .map(feature -> feature.path("name").asText())
                .toList();
    }

    private JsonNode get(String path) {
        return send("GET", path, "").json();
    }

    private Api.Answer send(String method, String path, String body) {
        Api.Answer answer = server.api().send(method, path, body.getBytes(UTF_8), "Prefer", "respond-async");
        assertThat(answer.status()).as("%s %s: %s", method, path, answer).isBetween(200, 299);
        return answer;
    }

    private ConditionFactory eventually(String what) {
        return await(what + "; files in " + folder)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(250));
    }
}
