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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Joins on three servers, whose leader is killed between the ends of two parents (protocol P31). */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class PipelinesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String RESULT = " >> \"$DKRON_RESULT\"";

    @TempDir
    Path folder;

    private Api api;
    private String survivor;

    @Test
    void p31JoinsStartOnceWithAllResultsThoughTheLeaderIsKilledBetweenTheirParents() throws IOException {
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty(), "--agent-lost-after=10m")
                .start()) {
            Node leader = cluster.leader();
            Node follower = cluster.followers().get(0);
            api = follower.api();
            survivor = follower.name();
            saveJobs();
            String at = "{\"at\":\"2026-01-02T03:00:00Z\"}";
            List.of("root", "one", "two")
                    .forEach(job -> api.change("/v1/jobs/" + job + "/run", at, "Prefer", "respond-async"));
            awaitStates("diamond", Map.of("fast", "success", "slow", "running", "diamond", "waiting"));
            awaitStates("of-three", Map.of("three", "running", "of-three", "waiting"));
            await().atMost(PATIENCE)
                    .until(() -> api.job("three").path("success_count").asInt() == 2);
            await().atMost(PATIENCE).until(() -> api.executions("retried").size() == 2);
            await().atMost(PATIENCE)
                    .until(() -> api.job("one").path("success_count").asInt() == 1);
            assertThat(folder.resolve("joins")).doesNotExist();

            leader.kill();
            cluster.leaderOf(cluster.serversBut(leader));
            Files.createFile(folder.resolve("go"));

            awaitStates("cleanup", Map.of("cleanup", "success", "of-three", "success", "of-retried", "success"));
            awaitStates("of-roots", Map.of("two", "success", "of-roots", "success"));
            assertThat(Files.readAllLines(folder.resolve("joins")))
                    .containsExactlyInAnyOrder(
                            "diamond 2026-01-02T03:00:00Z fast slow",
                            "of-roots 2026-01-02T03:00:00Z one two",
                            "of-three 2026-01-02T03:00:00Z fast three",
                            "of-retried 2026-01-02T03:00:00Z fast attempt2",
                            "cleanup 2026-01-02T03:00:00Z");
            resumesThroughAFollower(cluster.serversBut(leader, cluster.leaderOf(cluster.serversBut(leader)))
                    .get(0));
        }
    }

    private void saveJobs() {
        String gate = "while [ ! -e " + folder + "/go ]; do sleep 0.2; done; ";
        save("root", "true");
        save("fast", "echo v=fast" + RESULT, "root");
        save("slow", gate + "echo v=slow" + RESULT, "root");
        save("diamond", joined("diamond $DKRON_SCHEDULED_AT $DKRON_FROM_FAST_V $DKRON_FROM_SLOW_V"), "fast", "slow");
        api.save(job("cleanup", joined("cleanup $DKRON_SCHEDULED_AT"))
                .set(
                        "needs",
                        Api.parse("{\"n\":[{\"job\":\"diamond\",\"on\":\"always\"}]}")
                                .get("n")));

        save("one", "echo v=one" + RESULT);
        save("two", gate + "echo v=two" + RESULT);
        api.save(job(
                        "of-roots",
                        joined("of-roots $DKRON_SCHEDULED_AT $DKRON_FROM_ONE_V $DKRON_FROM_TWO_V"),
                        "one",
                        "two")
                .put("join_newest", true));

        // The path of the result file lies in the node's data directory, which has the node's name.
        String node = "node=$(echo \"$DKRON_RESULT\" | sed 's|.*/cluster/||; s|/.*||'); ";
        api.save(job(
                        "three",
                        node + "if [ $node = " + survivor + " ]; then " + gate + "fi; echo v=three" + RESULT,
                        "root")
                .without("tags"));
        save(
                "of-three",
                joined("of-three $DKRON_SCHEDULED_AT $DKRON_FROM_FAST_V $DKRON_FROM_THREE_V"),
                "fast",
                "three");

        String attempt = "echo v=attempt$DKRON_ATTEMPT" + RESULT + "; [ $DKRON_ATTEMPT = 2 ] || exit 1; " + gate;
        api.save(job("retried", attempt, "root").put("retries", 1));
        save(
                "of-retried",
                joined("of-retried $DKRON_SCHEDULED_AT $DKRON_FROM_FAST_V $DKRON_FROM_RETRIED_V"),
                "fast",
                "retried");
    }

    private void resumesThroughAFollower(Node follower) throws IOException {
        api = follower.api();
        save("source", "echo v=kept" + RESULT);
        save(
                "fragile",
                "test -e " + folder + "/mended && echo $DKRON_FROM_SOURCE_V > " + folder + "/resumed",
                "source");
        api.change("/v1/jobs/source/run", "", "Prefer", "respond-async");
        await().atMost(PATIENCE)
                .until(() -> newest("fragile").path("state").asText().equals("failed"));
        Files.createFile(folder.resolve("mended"));

        String resume = "/v1/chain-runs/" + newest("fragile").path("id").asText() + "/resume";
        assertThat(api.post(resume, "", "Idempotency-Key", "k").status()).isEqualTo(202);
        awaitStates("fragile", Map.of("fragile", "success"));
        assertThat(api.post(resume, "", "Idempotency-Key", "k").header("Idempotent-Replayed"))
                .contains("true");
        assertThat(api.post(resume).text()).contains("not-resumable");
        assertThat(folder.resolve("resumed")).hasContent("kept");
        assertThat(api.executions("source")).hasSize(1);
    }

    private String joined(String words) {
        return "echo " + words + " >> " + folder + "/joins";
    }

    private void save(String name, String command, String... parents) {
        api.save(job(name, command, parents));
    }

    /** On the server that outlives the leader. */
    private ObjectNode job(String name, String command, String... parents) {
        ObjectNode job = Api.shell(name, "@manually", command);
        job.putObject("tags").put("host", survivor);
        List.of(parents).forEach(parent -> job.withArray("needs").addObject().put("job", parent));
        return job;
    }

    private JsonNode newest(String job) {
        return api.get("/v1/chain-runs?limit=1&job=" + job).json().path(0);
    }

    /** In a chain run that the job takes part in. */
    private void awaitStates(String job, Map<String, String> wanted) {
        await("the chain run of " + job)
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                api.get("/v1/chain-runs?job=" + job).json())
                        .anySatisfy(run -> {
                            Map<String, String> states = new TreeMap<>();
                            run.path("jobs")
                                    .forEach(step -> states.put(
                                            step.path("name").asText(),
                                            step.path("state").asText()));
                            assertThat(states).containsAllEntriesOf(wanted);
                        }));
    }
}
