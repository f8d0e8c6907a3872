package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A cordon and a suspension that a follower took hold under the next leader (protocol P30). */
@WholeRun
@ResourceLock(Cluster.ONE_AT_A_TIME)
class MaintenanceClusterIT {
    private static final Duration GIVE_UP = Duration.ofSeconds(90);

    @Test
    void bothSurviveTheLeaderAndNothingIsReplayed(@TempDir Path base) {
        try (Cluster cluster = Cluster.of(base, 3, 0, Optional.empty()).start()) {
            Node leader = cluster.leader();
            List<Node> followers = cluster.followers();
            Api api = followers.get(0).api();
            String cordoned = followers.get(1).name();
            assertThat(api.change("/v1/members/" + cordoned + "/cordon", "{\"reason\":\"patch\"}")
                            .status())
                    .isEqualTo(200);
            Api.Answer suspension = api.change("/v1/suspensions", "{\"jobs\":\"held\",\"reason\":\"upgrade\"}");
            assertThat(suspension.status()).isEqualTo(201);
            api.save(everySecond("held"));
            api.save(everySecond("free"));

            leader.kill();
            cluster.leaderOf(followers);
            long before = api.job("held").path("skipped_count").asLong();
            await().atMost(GIVE_UP)
                    .until(() -> api.job("held").path("skipped_count").asLong() > before + 2);
            Instant resumed = Instant.now();
            assertThat(api.delete("/v1/suspensions/"
                                    + suspension.json().path("id").asText())
                            .status())
                    .isEqualTo(204);
            await().atMost(GIVE_UP).until(() -> !api.executions("held").isEmpty());

            assertThat(api.executions("held").findValuesAsText("scheduled_at"))
                    .isNotEmpty()
                    .allMatch(due -> Instant.parse(due).isAfter(resumed));
            JsonNode free = api.executions("free");
            assertThat(free.findValuesAsText("node_name")).isNotEmpty().doesNotContain(cordoned);
        }
    }

    private static ObjectNode everySecond(String name) {
        return Api.shell(name, "@every 1s", "true").put("misfire", "all").put("misfire_grace", "1h");
    }
}
