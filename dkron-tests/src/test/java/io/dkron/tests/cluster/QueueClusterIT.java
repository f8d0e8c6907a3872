package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A pool keeps its limit, and the queue its runs, while leaders are killed (protocol P28). */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class QueueClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int JOBS = 30;
    private static final int RUNS = 300;
    private static final int SLOTS = 3;
    private static final int KILLS = 5;

    /**
     * After this many lines of the log, runs stall until the test creates the next file {@code open-N}. So each kill meets
     * a busy pool, however long a server takes to come back.
     */
    private static final int LINES_PER_KILL = 2 * RUNS / (KILLS + 1);

    @TempDir
    Path base;

    @Test
    void threeHundredRunsShareThreeSlotsThroughFiveKillsOfTheLeader() throws IOException {
        Path log = Files.createFile(base.resolve("runs.log"));
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Api api = cluster.followers().get(0).api();
            submit(api, log);

            for (int kill = 1; kill <= KILLS; kill++) {
                int lines = kill * LINES_PER_KILL;
                Files.createFile(base.resolve("open-" + kill));
                await("line " + lines)
                        .atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> Files.readAllLines(log).size() >= lines - LINES_PER_KILL / 2);
                Node leader = cluster.leader();
                leader.kill();
                cluster.leaderOf(cluster.serversBut(leader));
                leader.start();
                cluster.awaitWhole();
            }
            Files.createFile(base.resolve("open-" + (KILLS + 1)));

            Api last = cluster.leader().api();
            await("all slots to be free").atMost(TIMEOUT).untilAsserted(() -> {
                JsonNode pool = last.get("/v1/pools/shared").json();
                assertThat(pool.path("waiting").asInt(-1)).isZero();
                assertThat(pool.path("used").asInt(-1)).isZero();
            });
            checkLog(Files.readAllLines(log), last);
            last.save(job("whole-pool", SLOTS, "true"));
            assertThat(last.change("/v1/jobs/whole-pool/run", "").header("Dkron-Queue-Id"))
                    .isEmpty();
        }
    }

    private void submit(Api api, Path log) {
        byte[] pool = ("{\"slots\":" + SLOTS + "}").getBytes(StandardCharsets.UTF_8);
        assertThat(api.send("PUT", "/v1/pools/shared", pool).status()).isEqualTo(201);
        String command = "echo start $DKRON_RUN_ID >> " + log + "; until [ -e " + base + "/open-$(($(wc -l < " + log
                + ") / " + (LINES_PER_KILL + 1) + " + 1)) ]; do sleep 0.2; done; sleep 0.1; echo end $DKRON_RUN_ID >> "
                + log;
        for (int i = 0; i < JOBS; i++) {
            api.save(job("job-" + i, 1, command.replace("$DKRON_RUN_ID", i + "-$DKRON_RUN_ID")));
        }
        for (int i = 0; i < RUNS; i++) {
            Api.Answer answer = api.change("/v1/jobs/job-" + i % JOBS + "/run", "", "Prefer", "respond-async");
            assertThat(answer.status()).as(answer.toString()).isEqualTo(202);
        }
    }

    private static ObjectNode job(String name, int slots, String command) {
        ObjectNode job = Api.base(name).put("schedule", "@manually");
        job.putObject("executor_config").put("shell", "true").put("command", command);
        job.putObject("tags").put("server", "true:1");
        job.putObject("pools").put("shared", slots);
        return job;
    }

    /** An order that a killed server never got may end as unknown (protocol P11); every other run writes both lines. */
    private static void checkLog(List<String> lines, Api api) {
        int running = 0;
        int most = 0;
        for (String line : lines) {
            running += line.startsWith("start ") ? 1 : -1;
            most = Math.max(most, running);
        }
        assertThat(most).isEqualTo(SLOTS);
        assertThat(running).isZero();
        assertThat(lines).doesNotHaveDuplicates();

        Set<String> groups = new HashSet<>();
        long succeeded = 0;
        for (int i = 0; i < JOBS; i++) {
            for (JsonNode run : api.executions("job-" + i)) {
                groups.add(i + " " + run.path("group").asText());
                succeeded += run.path("success").asBoolean() ? 1 : 0;
            }
        }
        System.out.printf("queue: %d runs, %d succeeded, at most %d at once%n", groups.size(), succeeded, most);
        assertThat(groups).hasSize(RUNS);
        assertThat(succeeded).isEqualTo(lines.size() / 2).isGreaterThanOrEqualTo(RUNS - KILLS * SLOTS);
    }
}
