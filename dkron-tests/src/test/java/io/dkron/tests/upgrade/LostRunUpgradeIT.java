package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.HeldWork;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A cluster of a released version loses an agent with a run and a task, and is then upgraded node by node. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class LostRunUpgradeIT {
    /** A release without {@code on_lost}. */
    private static final String RELEASE = "eef5b50a";

    private static final List<String> JOBS = List.of("backup", "remind");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void lostRunsStayLostDuringTheUpgradeAndCanBeSettledAfterIt() throws Exception {
        Path released = ReleasedBuild.distribution(RELEASE, folder);
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty(), "--agent-lost-after=15s");
                Node gone = cluster.guest("gone", false, "--tag=role=web");
                Node successor = cluster.guest("successor", false, "--tag=role=web");
                HeldWork work = new HeldWork(folder, cluster.node("s1"))) {
            Stream.concat(cluster.nodes().stream(), Stream.of(gone, successor)).forEach(node -> node.use(released));
            cluster.start();
            cluster.awaitVoters(3);
            loseRuns(work, gone.start());
            successor.start();

            for (Node server : cluster.servers()) {
                upgrade(server);
                cluster.awaitWhole();
                if (!server.name().equals("s3")) {
                    assertRetriesNeedTheUpgrade(server);
                }
                assertStillLost(work);
            }
            upgrade(successor);

            work.eventually("the alerts")
                    .untilAsserted(() -> assertThat(work.alerts()).containsOnlyKeys(JOBS));
            assertStillLost(work);
            settle(work);
        }
    }

    private static void loseRuns(HeldWork work, Node agent) throws IOException {
        work.saveJob("backup", "'concurrency': 'forbid'");
        work.saveTaskJob("remind", "'retries': 0");
        work.hold(List.of("remind"), "lost", job -> work.addTask(job, "lost"));
        work.hold(List.of("backup"), "lost", job -> work.run(job, "lost"));
        work.addTask("remind", "next");
        work.killMachines(List.of(agent));
        JOBS.forEach(job -> work.eventually(job + " to be lost")
                .until(() -> work.states(job).contains("lost")));
    }

    private static void upgrade(Node node) {
        assertThat(node.terminate()).as("exit code of " + node).isZero();
        node.use(Distribution.home());
        node.start();
    }

    private static void assertRetriesNeedTheUpgrade(Node upgraded) {
        String job =
                Api.shell("new", "@manually", "true").put("on_lost", "retry").toString();
        for (Api.Answer refused : List.of(
                upgraded.api().post("/v1/jobs", job), upgraded.api().post("/v1/jobs/remind/settle?retry=true"))) {
            assertThat(refused.status()).as(refused.text()).isEqualTo(409);
            assertThat(refused.text()).contains("needs-upgrade");
        }
    }

    private static void assertStillLost(HeldWork work) throws IOException {
        for (String job : JOBS) {
            assertThat(work.states(job)).as(job).containsExactly("lost");
            assertThat(work.written(job)).as(job).containsExactly("lost started");
        }
    }

    private static void settle(HeldWork work) {
        work.followAlert(work.alerts().get("backup"));
        work.awaitIdle("backup");
        work.run("backup", "next");
        work.followAlert(work.alerts().get("remind"), "--retry");

        work.awaitWritten("remind", List.of("lost started", "lost started", "lost done", "next started", "next done"));
        work.awaitWritten("backup", List.of("lost started", "next started", "next done"));
        work.eventually("the alerts to close")
                .untilAsserted(() -> assertThat(work.alerts()).isEmpty());
    }
}
