package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Three servers and an agent of the previous release are upgraded node by node, with default settings and work under way. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class RollingUpgradeIT {
    /** The upgrade ends three stages, and the last one ends after it. */
    private static final int STAGES = 4;

    /** More than the 20 runs after which a job's history is stored in another form. */
    private static final int TASKS_PER_VERSION = 25;

    private final List<String> pipelineRuns = new ArrayList<>();
    private final List<String> tasks = new ArrayList<>();
    private final List<String> workerRuns = new ArrayList<>();
    private Cluster cluster;
    private StagedCluster work;
    private ReleasedWorkers workers;
    private int stagedTasks;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES) // it may have to build the release
    void p26NothingIsLostOrDoubledByAnUpgrade() throws Exception {
        Path released = ReleasedBuild.distribution(folder);
        cluster = Cluster.of(folder.resolve("cluster"), 3, 1, Optional.empty());
        try (StagedCluster staged = new StagedCluster(cluster, folder, STAGES);
                ReleasedWorkers started = new ReleasedWorkers(
                        folder, cluster.servers().stream().map(Node::url).toList())) {
            work = staged;
            workers = started;
            work.start(released);
            workers.start();
            saveJobs();
            addStagedTask();
            runPipelineAndTasks("released");
            runDay("2026-03-02", true);
            runDay("2026-03-03", false);

            upgrade();
            runPipelineAndTasks("upgraded");
            saveFetch("America/New_York");
            work.save("check", "echo $DKRON_SCHEDULED_DATE >> check", "{\"parent_job\": \"fetch\"}");
            saveSend("check");
            runDay("2026-03-04", false);
            assertARepairSendsEachDayOnce();

            work.finish();
            work.eventually("the last staged task").until(() -> successfulTasks("staged") == STAGES);
            work.assertWritten(STAGES, "staged");
            assertEachSecondRanOnce();
            assertPipelinesAndTasksRanOnce();
        }
        assertThat(written("ground")).isEqualTo(workerRuns);
        assertTheBackupRestoresInto(released);
    }

    private void saveJobs() {
        work.save(
                "extract",
                "echo $DKRON_PARAM_LABEL >> extract; echo label=$DKRON_PARAM_LABEL >> \"$DKRON_RESULT\"",
                """
                {"params": {"label": {"type": "string"}}}""");
        work.save("load", "echo $DKRON_FROM_EXTRACT_LABEL | tee -a load", """
                {"needs": [{"job": "extract"}], "tags": {"server": "true:1"}}""");
        work.save("remind", "echo $(tr -d '\"' < \"$DKRON_PAYLOAD\") >> remind", "{\"tasks\": {}}");
        work.save("staged", StagedCluster.staged("staged", "$(cat \"$DKRON_PAYLOAD\")"), "{\"tasks\": {}}");
        work.save("tick", "echo $DKRON_SCHEDULED_AT >> tick", """
                {"schedule": "* * * * * *", "misfire": "all", "misfire_limit": 1000, "misfire_grace": "15m"}""");
        saveFetch("UTC");
        saveSend("fetch");
    }

    /** Its schedule has ended, so only the test starts it. */
    private void saveFetch(String zone) {
        work.save("fetch", "true", """
                {"schedule": "0 0 2 * * *", "timezone": "%s", "expires_at": "2026-04-01T00:00:00Z"}""".formatted(zone));
    }

    private void saveSend(String parent) {
        work.save(
                "send",
                "[ ! -e broken ] && echo $DKRON_SCHEDULED_DATE >> send",
                "{\"timezone\": \"\", \"parent_job\": \"" + parent + "\"}");
    }

    private void runDay(String day, boolean succeeds) throws IOException {
        if (!succeeds) {
            Files.createFile(folder.resolve("broken"));
        }
        int before = work.states("/v1/chain-runs?job=fetch").size();
        String time = day.equals("2026-03-04") ? "T07:00:00Z" : "T02:00:00Z"; // 02:00 in the zone of that day
        work.send("POST", "/v1/jobs/fetch/run", "{\"at\":\"" + day + time + "\"}");
        work.eventually("the run for " + day)
                .untilAsserted(() -> assertThat(work.states("/v1/chain-runs?job=fetch"))
                        .hasSize(before + 1)
                        .doesNotContain("running"));
        Files.deleteIfExists(folder.resolve("broken"));
    }

    private void assertARepairSendsEachDayOnce() {
        work.send("POST", "/v1/jobs/fetch/repairs", "{\"from\":\"2026-03-02\",\"to\":\"2026-03-04\"}");
        work.eventually("the repair").untilAsserted(() -> {
            assertThat(work.states("/v1/jobs/send/instants?from=2026-03-02&to=2026-03-04"))
                    .containsExactly("success", "success", "success");
            assertThat(written("send")).containsExactlyInAnyOrder("2026-03-02", "2026-03-03", "2026-03-04");
            assertThat(written("check")).containsExactlyInAnyOrder("2026-03-03", "2026-03-04");
        });
    }

    /** The previous release leads while any of its servers is alive. Tasks that it accepted wait for the new one. */
    private void upgrade() throws Exception {
        for (int i = 0; i < 3; i++) {
            addStagedTask();
        }
        runOnWorkers("released");
        upgrade("a1");
        upgrade("s1");
        assertS1ReturnsTheLeadership();

        Node killed = cluster.leader();
        killed.kill();
        assertThat(cluster.leader().name()).isNotEqualTo("s1");
        work.nextStage();
        cluster.restore();
        assertThat(cluster.node("s1")
                        .api()
                        .change("/v1/jobs", Api.base("forwarded").toString())
                        .status())
                .isEqualTo(201);
        runOnWorkers("mixed");

        upgrade("s2");
        work.nextStage();
        assertThat(cluster.leader().name()).isEqualTo("s3");
        assertThat(backups()).isEmpty();

        cluster.node("s3").kill();
        work.nextStage();
        assertThat(backups()).hasSize(1);
        assertTheOlderServerChangesNothing(cluster.node("s3").launch());
        runOnWorkers("migrated");

        upgrade("s3");
        work.promote("s3");
        runOnWorkers("upgraded");
    }

    private void assertS1ReturnsTheLeadership() {
        Node s1 = cluster.node("s1");
        int before = transfersBy(s1);
        work.eventually("s1 to be elected, and to pass the leadership on").until(() -> {
            cluster.leader().api().post("/v1/raft/s1/promote");
            return transfersBy(s1) > before;
        });
        cluster.awaitWhole();
        assertThat(cluster.leader()).isNotSameAs(s1);
    }

    private static int transfersBy(Node server) {
        return server.printed().split("leadership transferred to=", -1).length;
    }

    private void assertTheOlderServerChangesNothing(Node older) {
        work.eventually("the older server to say why it is not ready")
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(older.api().get("/health/ready").text()).contains("format-6"));
        assertThat(older.api().post("/v1/jobs", Api.base("refused").toString()).status())
                .isEqualTo(503);
        assertThat(work.get("/v1/jobs").findValuesAsText("name"))
                .contains("forwarded")
                .doesNotContain("refused");
        assertThat(work.get("/v1/overview").at("/cluster/older_servers").toString())
                .isEqualTo("[\"s3\"]");
    }

    private void runOnWorkers(String label) throws InterruptedException, IOException {
        work.eventually("the jobs of the workers")
                .until(() ->
                        work.get("/v1/jobs").findValuesAsText("name").containsAll(List.of("shop-mail", "mill-grind")));
        workerRuns.add(label);
        assertThat(workers.addPythonTask(label).waitFor())
                .as("see sender.log in %s", folder)
                .isZero();
        work.send("POST", "/v1/jobs/shop-sum/run", "");
        work.eventually("the workers to run " + label).untilAsserted(() -> {
            assertThat(folder.resolve("ground")).hasContent(String.join("\n", workerRuns));
            assertThat(work.get("/v1/jobs/shop-mail/executions").findValuesAsText("output"))
                    .hasSameSizeAs(workerRuns)
                    .containsOnly("17");
        });
    }

    private List<Path> backups() throws IOException {
        List<Path> all = new ArrayList<>();
        for (Node server : cluster.servers()) {
            all.addAll(ReleasedData.backupBeforeMigration(server.data()));
        }
        return all;
    }

    private void assertTheBackupRestoresInto(Path released) throws IOException {
        assertThat(backups()).hasSize(1);
        try (Cluster earlier = Cluster.of(folder.resolve("earlier"), 1, 0, Optional.empty())) {
            earlier.servers().forEach(server -> server.use(released));
            Api api = earlier.start().leader().api();

            Api.Answer restored = api.send(
                    "POST",
                    "/v1/restore/backup?suspended",
                    Files.readAllBytes(backups().getFirst()));

            assertThat(restored.status()).as("%s", restored).isEqualTo(200);
            assertThat(api.get("/v1/jobs").json().findValuesAsText("name"))
                    .contains("forwarded")
                    .doesNotContain("check");
            assertThat(api.executions("load").findValuesAsText("output")).containsExactly("released\n");
            assertThat(api.get("/v1/jobs/remind/tasks")
                            .json()
                            .at("/counts/success")
                            .asInt())
                    .isEqualTo(TASKS_PER_VERSION);
        }
    }

    private void upgrade(String node) {
        work.stop(node);
        work.startAs(node, Distribution.home());
    }

    private void addStagedTask() {
        work.send(
                "PUT",
                "/v1/jobs/staged/tasks/t" + stagedTasks,
                "{\"partition\":\"p\",\"payload\":" + stagedTasks + "}");
        stagedTasks++;
    }

    private void runPipelineAndTasks(String label) {
        work.send("POST", "/v1/jobs/extract/run", "{\"params\":{\"label\":\"" + label + "\"}}");
        pipelineRuns.add(label);
        for (int i = 0; i < TASKS_PER_VERSION; i++) {
            String key = label + i;
            work.send("PUT", "/v1/jobs/remind/tasks/" + key, "{\"payload\":\"" + key + "\"}");
            tasks.add(key);
        }
        work.eventually("the pipeline and the tasks of " + label).untilAsserted(this::assertPipelinesAndTasksRanOnce);
    }

    /** Covers those of the previous release too. */
    private void assertPipelinesAndTasksRanOnce() throws IOException {
        assertThat(work.states("/v1/chain-runs?job=extract"))
                .hasSameSizeAs(pipelineRuns)
                .containsOnly("success");
        assertThat(successfulTasks("remind")).isEqualTo(tasks.size());
        assertThat(work.get("/v1/jobs/load/executions").findValuesAsText("output"))
                .map(String::strip)
                .containsExactlyInAnyOrderElementsOf(pipelineRuns);
        assertThat(written("extract")).isEqualTo(pipelineRuns);
        assertThat(written("load")).isEqualTo(pipelineRuns);
        assertThat(written("remind")).containsExactlyInAnyOrderElementsOf(tasks);
    }

    private void assertEachSecondRanOnce() throws IOException {
        Instant end = Instant.now();
        work.eventually("the schedule to catch up")
                .until(() -> Collections.max(ticks()).isAfter(end));
        work.send("POST", "/v1/jobs/tick/toggle", "");
        work.eventually("the last scheduled runs").untilAsserted(() -> {
            List<Instant> ticks = ticks();
            long seconds = Duration.between(Collections.min(ticks), Collections.max(ticks))
                            .toSeconds()
                    + 1;
            assertThat(ticks).doesNotHaveDuplicates().hasSize((int) seconds);
            assertThat(work.get("/v1/jobs/tick").path("success_count").asInt()).isEqualTo(ticks.size());
        });
    }

    private List<Instant> ticks() throws IOException {
        return written("tick").stream().map(Instant::parse).toList();
    }

    private int successfulTasks(String job) {
        return work.get("/v1/jobs/" + job + "/tasks?limit=1")
                .at("/counts/success")
                .asInt();
    }

    private List<String> written(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file));
    }
}
