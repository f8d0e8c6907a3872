package io.dkron.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Three servers of an older release are upgraded one by one with work under way. */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class RollingUpgradeIT {
    private static final String BEFORE_COMPACT_RECORDS = "eef5b50a";
    private static final String BEFORE_RUN_LIFECYCLE = "80280440";

    private static final int STAGES = 5;

    private Cluster cluster;
    private StagedCluster work;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void p26OpenWorkIsFinishedUnderOldAndNewLeaders() throws Exception {
        startReleased(BEFORE_COMPACT_RECORDS);
        List<String> used = work.usedFeatures();

        work.stop("s1");
        startUpgraded("s1");
        work.nextStageUnder("s1");

        work.stop("s2");
        startUpgraded("s2");
        work.nextStageUnder("s3");
        work.nextStageUnder("s2");

        work.stop("s3");
        startUpgraded("s3");
        work.nextStageUnder("s3");
        work.finish();
        // That release has run-lifecycle too, which a run that waits for a restarting server brings into use.
        // Records get their compact form once the last server is upgraded.
        assertThat(work.usedFeatures())
                .filteredOn(name -> !List.of("run-lifecycle", "compact-records").contains(name))
                .isSubsetOf(used);
    }

    @Test
    void p26OpenWorkIsFinishedAndFollowersWaitOnlyOnceAllServersAreUpgraded() throws Exception {
        startReleased(BEFORE_RUN_LIFECYCLE);

        work.stop("s1");
        startUpgraded("s1");
        work.nextStageUnder("s1");
        assertFeatureUnused("s2", "s3");
        work.stop("s2");
        startUpgraded("s2");
        work.nextStageUnder("s3");
        work.nextStageUnder("s2");

        work.stop("s3");
        aFollowerOfAnAbsentNodeFailsAsReleased();
        assertFeatureUnused("s3");
        startUpgraded("s3");
        work.nextStageUnder("s3");
        work.finish();

        aFollowerWaitsForItsNode();
    }

    private void startReleased(String commit) throws IOException, InterruptedException {
        Path released = ReleasedBuild.distribution(commit, folder);
        // On a busy machine a restart can take longer than the default minute.
        cluster = Cluster.of(
                folder.resolve("cluster"), 3, 0, Optional.empty(), "--misfire-grace=5m", "--agent-lost-after=5m");
        work = new StagedCluster(cluster, folder, STAGES);
        work.start(released);
        work.save("parent", "true", "{\"tags\":{\"host\":\"s1\"}}");
        work.save("pinned", "echo ran >> pinned", "{\"parent_job\":\"parent\",\"tags\":{\"host\":\"s3\"}}");
    }

    @AfterEach
    void stopAll() throws IOException {
        if (work != null) {
            work.close();
        }
    }

    private void startUpgraded(String server) {
        work.startAs(server, Distribution.home());
    }

    private void aFollowerOfAnAbsentNodeFailsAsReleased() {
        work.send("POST", "/v1/jobs/parent/run", "");
        work.eventually("the follower to fail").until(() -> work.executions("pinned"), List.of("failed")::equals);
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
        work.stop("s3");

        work.send("POST", "/v1/jobs/parent/run", "");

        work.eventually("the follower to wait").untilAsserted(() -> {
            assertThat(work.get("/v1/queue?job=pinned").at("/0/waits_for"))
                    .extracting(JsonNode::asText)
                    .containsExactly("nodes");
            assertThat(feature().path("in_use").asBoolean()).isTrue();
        });
        cluster.restore();
        work.eventually("the follower to run")
                .until(() -> work.executions("pinned"), List.of("success", "failed")::equals);
        assertThat(folder.resolve("pinned")).hasContent("ran");
    }

    private JsonNode feature() {
        return ReleasedData.by("name", work.get("/v1/features")).get("run-lifecycle");
    }
}
