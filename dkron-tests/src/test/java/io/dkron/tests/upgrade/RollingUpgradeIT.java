package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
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
    private StagedCluster work;
    private int stagedTasks;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES) // it may have to build the release
    void p26NothingIsLostOrDoubledByAnUpgrade() throws Exception {
        Path released = ReleasedBuild.distribution(folder);
        Cluster cluster = Cluster.of(folder.resolve("cluster"), 3, 1, Optional.empty());
        try (StagedCluster staged = new StagedCluster(cluster, folder, STAGES)) {
            work = staged;
            work.start(released);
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

    /** Both versions lead while the cluster is mixed. Tasks that the old version accepted wait for the new one. */
    private void upgrade() throws IOException {
        for (int i = 0; i < 3; i++) {
            addStagedTask();
        }
        upgrade("a1");
        upgrade("s1");
        work.nextStageUnder("s1");
        upgrade("s2");
        work.nextStageUnder("s3");
        upgrade("s3");
        work.nextStageUnder("s3");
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
