package io.dkron.tests.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Three servers of a released version are upgraded one by one while a queue, a chain run and a backfill are under way. Each
 * of these has one run for each stage. A run appends its stage to a file and waits until the test ends that stage, so
 * every leader, old or new, continues from what the one before it has stored.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class RollingUpgradeIT {
    private static final String LAST_RELEASE = "eef5b50a";
    private static final String BEFORE_RUN_LIFECYCLE = "80280440";

    private static final int STAGES = 5;

    private Cluster cluster;
    private int stage;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES) // it may have to build the release
    void p26OpenWorkOfTheLastReleaseIsFinishedUnderOldAndNewLeaders() throws Exception {
        startReleased(LAST_RELEASE);
        List<String> used = usedFeatures();

        stop("s1");
        startUpgraded("s1");
        nextStageUnder("s1");

        stop("s2");
        startUpgraded("s2");
        nextStageUnder("s3");
        nextStageUnder("s2");

        stop("s3");
        startUpgraded("s3");
        nextStageUnder("s3");
        endStage(stage);
        assertWorkFinished();
        // That release has run-lifecycle too, which a run that waits for a restarting server brings into use. Records
        // get
        // their compact form once the last server is upgraded.
        assertThat(usedFeatures())
                .filteredOn(name -> !List.of("run-lifecycle", "compact-records").contains(name))
                .isSubsetOf(used);
    }

    @Test
    @WholeRun
    void p26OpenWorkIsFinishedAndFollowersWaitOnlyOnceAllServersAreUpgraded() throws Exception {
        startReleased(BEFORE_RUN_LIFECYCLE);

        stop("s1");
        startUpgraded("s1");
        nextStageUnder("s1");
        assertFeatureUnused("s2", "s3");
        stop("s2");
        startUpgraded("s2");
        nextStageUnder("s3");
        nextStageUnder("s2");

        stop("s3");
        aFollowerOfAnAbsentNodeFailsAsReleased();
        assertFeatureUnused("s3");
        startUpgraded("s3");
        nextStageUnder("s3");
        endStage(stage);
        assertWorkFinished();

        aFollowerWaitsForItsNode();
    }

    private void startReleased(String commit) throws IOException, InterruptedException {
        Path released = ReleasedBuild.distribution(commit, folder);
        // On a busy machine a restart can take longer than the default minute.
        cluster = Cluster.of(
                folder.resolve("cluster"), 3, 0, Optional.empty(), "--misfire-grace=5m", "--agent-lost-after=5m");
        cluster.servers().forEach(server -> server.use(released));
        cluster.start().awaitVoters(3);
        startWork();
    }

    @AfterEach
    void stopAll() throws IOException {
        for (int each = 0; each < STAGES; each++) {
            endStage(each); // the processes of jobs outlive their nodes
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private List<String> usedFeatures() {
        return get("/v1/features")
                .valueStream()
                .filter(each -> each.path("in_use").asBoolean())
                .map(each -> each.path("name").asText())
                .toList();
    }

    private void startWork() {
        send("PUT", "/v1/pools/one", "{\"slots\":1}");
        save("queued", staged("queue", "$DKRON_PARAM_STAGE"), """
                {"pools": {"one": 1}, "params": {"stage": {"type": "string"}}}""");
        for (int i = 0; i < STAGES; i++) {
            send("POST", "/v1/jobs/queued/run", "{\"params\":{\"stage\":\"" + i + "\"}}");
            // A step learns its stage from its parent's result.
            String script = staged("chain", i == 0 ? "0" : "$DKRON_FROM_STEP" + (i - 1) + "_NEXT")
                    + "; echo next=$((stage + 1)) >> \"$DKRON_RESULT\"";
            save("step" + i, script, i == 0 ? "{}" : "{\"needs\":[{\"job\":\"step" + (i - 1) + "\"}]}");
        }
        send("POST", "/v1/jobs/step0/run", "");

        String stageOfYear = "$((${DKRON_SCHEDULED_DATE%%-*} - 2020))";
        save("yearly", staged("backfill", stageOfYear), "{\"schedule\":\"0 0 6 1 1 *\"}");
        save("report", staged("report", stageOfYear), "{\"parent_job\":\"yearly\"}");
        send("POST", "/v1/jobs/yearly/backfills", "{\"from\":\"2020-01-01\",\"to\":\"2024-01-01\",\"chain\":true}");

        save("parent", "true", "{\"tags\":{\"host\":\"s1\"}}");
        save("pinned", "echo ran >> pinned", "{\"parent_job\":\"parent\",\"tags\":{\"host\":\"s3\"}}");
        awaitStage();
    }

    private static String staged(String file, String stage) {
        return "stage=" + stage + "; echo $stage >> " + file + "; until [ -e end-$stage ]; do sleep 0.2; done";
    }

    private void save(String name, String script, String fields) {
        var job = Api.shell(name, "@manually", "cd '" + folder + "'; " + script);
        job.put("timezone", "UTC").putObject("tags").put("server", "true:1");
        cluster.leader().api().save(job.setAll(Api.parse(fields)));
    }

    private void stop(String server) {
        assertThat(cluster.node(server).terminate())
                .as("exit code of " + server)
                .isZero();
        eventually("the leader to miss " + server)
                .until(() -> !Cluster.members(cluster.leader(), "alive").contains(server));
    }

    private void startUpgraded(String server) {
        cluster.node(server).use(Distribution.home());
        cluster.restore();
    }

    private void nextStageUnder(String name) throws IOException {
        Node server = cluster.node(name);
        eventually(name + " to lead").until(() -> {
            Node leader = cluster.leader();
            if (leader != server) {
                leader.api().post("/v1/raft/" + name + "/promote"); // refused until it has caught up
            }
            return leader == server;
        });
        endStage(stage++);
        awaitStage();
        assertThat(cluster.leader()).isSameAs(server);
    }

    private void endStage(int number) throws IOException {
        Files.writeString(folder.resolve("end-" + number), "");
    }

    private void awaitStage() {
        eventually("stage " + stage).untilAsserted(() -> {
            assertWritten(stage + 1, "queue", "chain", "backfill");
            assertThat(get("/v1/queue?job=queued")).hasSize(STAGES - 1 - stage);
            assertThat(states("/v1/chain-runs?job=step0")).containsExactly("running");
            assertThat(get("/v1/jobs/yearly/backfills").at("/0/succeeded").asInt())
                    .isEqualTo(stage);
        });
    }

    private void assertWorkFinished() {
        eventually("all work to finish").untilAsserted(() -> {
            for (String job : List.of("queued", "yearly", "report")) {
                assertThat(executions(job)).as(job).hasSize(STAGES).containsOnly("success");
                assertThat(get("/v1/jobs/" + job + "/missed")).isEmpty();
            }
            assertThat(states("/v1/chain-runs?job=step0")).containsExactly("success");
            assertThat(states("/v1/chain-runs?job=yearly")).hasSize(STAGES).containsOnly("success");
            assertThat(states("/v1/jobs/yearly/backfills")).containsExactly("finished");
        });
        assertThat(get("/v1/jobs/yearly/backfills").at("/0/succeeded").asInt()).isEqualTo(STAGES);
        assertThat(get("/v1/pools/one").path("free").asInt()).isEqualTo(1);
        assertWritten(STAGES, "queue", "chain", "backfill", "report");
    }

    private void assertWritten(int stages, String... files) {
        List<String> lines =
                IntStream.range(0, stages).mapToObj(Integer::toString).toList();
        for (String file : files) {
            assertThat(folder.resolve(file)).hasContent(String.join("\n", lines));
        }
    }

    private void aFollowerOfAnAbsentNodeFailsAsReleased() {
        send("POST", "/v1/jobs/parent/run", "");
        eventually("the follower to fail").until(() -> executions("pinned"), List.of("failed")::equals);
    }

    private void assertFeatureUnused(String... oldServers) {
        Api.Answer settled = cluster.leader().api().post("/v1/jobs/queued/cancel?settle");
        assertThat(settled.status()).as(settled.text()).isEqualTo(409);
        assertThat(settled.text()).contains("needs-upgrade");
        assertThat(feature().path("missing_on")).extracting(JsonNode::asText).containsExactlyInAnyOrder(oldServers);
        assertThat(feature().required("in_use").asBoolean()).isFalse();
    }

    private void aFollowerWaitsForItsNode() {
        assertThat(feature().path("missing_on")).isEmpty();
        assertThat(feature().required("in_use").asBoolean())
                .as("in use by the upgrade alone")
                .isFalse();
        stop("s3");

        send("POST", "/v1/jobs/parent/run", "");

        eventually("the follower to wait").untilAsserted(() -> {
            assertThat(get("/v1/queue?job=pinned").at("/0/waits_for"))
                    .extracting(JsonNode::asText)
                    .containsExactly("nodes");
            assertThat(feature().path("in_use").asBoolean()).isTrue();
        });
        cluster.restore();
        eventually("the follower to run").until(() -> executions("pinned"), List.of("success", "failed")::equals);
        assertThat(folder.resolve("pinned")).hasContent("ran");
    }

    private JsonNode feature() {
        return ReleasedData.by("name", get("/v1/features")).get("run-lifecycle");
    }

    private List<String> executions(String job) {
        return states("/v1/jobs/" + job + "/executions");
    }

    private List<String> states(String path) {
        return get(path).valueStream().map(each -> each.path("state").asText()).toList();
    }

    private JsonNode get(String path) {
        return send("GET", path, "").json();
    }

    private Api.Answer send(String method, String path, String body) {
        Api.Answer answer = cluster.leader().api().send(method, path, body.getBytes(UTF_8), "Prefer", "respond-async");
        assertThat(answer.status()).as("%s %s: %s", method, path, answer).isBetween(200, 299);
        return answer;
    }

    private ConditionFactory eventually(String what) {
        return await(what + "; files in " + folder)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(250));
    }
}
