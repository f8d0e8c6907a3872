package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.testing.Overheard;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** With a cluster key nobody on the way between two nodes reads what jobs do, and agents can do with less than the key. */
@ResourceLock(Cluster.ONE_AT_A_TIME)
class EncryptedCallsIT {
    private static final int HEARD_PORT = 7000;

    @TempDir
    private Path base;

    private static void awaitRunOnAgent(Node server) {
        await("a run on the agent").atMost(Duration.ofSeconds(120)).untilAsserted(() -> {
            JsonNode executions = server.api().executions("whisper");
            assertThat(executions.toString()).contains("secret-42").contains("\"node_name\":\"a1\"");
        });
    }

    private static Overheard wayTo(Node node) throws IOException {
        return Overheard.between(
                new InetSocketAddress(node.address(), HEARD_PORT), new InetSocketAddress(node.address(), 6868));
    }

    @Test
    void neitherCommandNorOutputIsReadableOnTheWay() throws IOException {
        try (Cluster cluster = Cluster.of(base, 1, 1, Optional.empty(), "--encrypt=" + SharedCluster.KEY);
                Overheard toServer = wayTo(cluster.node("s1"));
                Overheard toAgent = wayTo(cluster.node("a1"))) {
            Node server = cluster.node("s1").start("--advertise-rpc-port=" + HEARD_PORT);
            cluster.node("a1").start("--advertise-rpc-port=" + HEARD_PORT);
            ObjectNode job = Api.shell("whisper", "@every 1s", "echo secret-$((6 * 7))");
            job.putObject("tags").put("role", "web:1");
            server.api().save(job);
            awaitRunOnAgent(server);
            for (Overheard way : new Overheard[] {toAgent, toServer}) {
                assertThat(way.text()).isNotEmpty().doesNotContain("secret-", "whisper", "dkron-token", "PRI * HTTP");
            }
        }
    }

    @WholeRun // AgentKeyNodeTest and AgentKeyCallsTest show it without processes
    @Test
    void anAgentKeyIsEnoughForAnAgentAndNotForAServer() {
        String dkron = Distribution.home().resolve("bin/dkron").toString();
        String agentKey = Command.run(dkron, "keygen", "--agent", "--encrypt=" + SharedCluster.KEY)
                .strip();
        try (Cluster cluster = Cluster.of(base, 1, 1, Optional.empty(), "--encrypt=" + SharedCluster.KEY)) {
            Node server = cluster.node("s1").start();
            Node agent = cluster.node("a1").start("--encrypt=" + agentKey);
            ObjectNode job = Api.shell("whisper", "@every 1s", "echo secret-$((6 * 7))");
            job.putObject("tags").put("role", "web:1");
            server.api().save(job);
            awaitRunOnAgent(server);
            agent.kill();
            agent.launch("--encrypt=" + agentKey, "--server");
            assertThat(agent.awaitEnd()).isEqualTo(1);
            assertThat(agent.printed()).contains("--encrypt: is an agent key, with which no server can start");
        }
    }
}
