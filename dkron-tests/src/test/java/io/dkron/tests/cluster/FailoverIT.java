package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The smallest proof of a cluster. It needs no root, unlike the faults of {@link ClusterFaultsIT}. */
@Tag("short")
@ResourceLock(Cluster.ONE_AT_A_TIME)
@EnabledOnOs(value = OS.LINUX, disabledReason = "each server needs a loopback address of its own")
class FailoverIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void anotherServerContinuesTheScheduleOfAKilledLeaderAndRepeatsNothing(@TempDir Path folder) throws IOException {
        Path instants = Files.createFile(folder.resolve("instants"));
        try (Cluster cluster = Cluster.of(folder.resolve("cluster"), 3, 0, Optional.empty())) {
            cluster.start().awaitVoters(3);
            ObjectNode job = Api.shell("tick", "@every 1s", "echo $DKRON_SCHEDULED_AT >> '" + instants + "'");
            job.putObject("tags").put("server", "true:1");
            cluster.followers().get(0).api().save(job);
            await("the first runs")
                    .atMost(TIMEOUT)
                    .until(() -> Files.readAllLines(instants).size() >= 2);

            cluster.leader().kill();
            Instant killed = Instant.now();

            await("runs that were due after the kill")
                    .atMost(TIMEOUT)
                    .until(() -> Files.readAllLines(instants).stream()
                                    .map(Instant::parse)
                                    .filter(killed::isBefore)
                                    .count()
                            >= 3);
            assertThat(Files.readAllLines(instants)).doesNotHaveDuplicates();
        }
    }
}
