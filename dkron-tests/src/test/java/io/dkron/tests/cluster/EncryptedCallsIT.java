package io.dkron.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dkron.core.config.Setting;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Request;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobJson;
import io.dkron.core.json.Profile;
import io.dkron.core.testing.Claims;
import io.dkron.core.testing.Overheard;
import io.dkron.core.testing.WholeRun;
import io.dkron.server.Server;
import io.dkron.server.service.job.JobService;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Command;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.InProcessServer;
import io.dkron.tests.support.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    private static Overheard wayTo(String address) throws IOException {
        return Overheard.between(new InetSocketAddress(address, HEARD_PORT), new InetSocketAddress(address, 6868));
    }

    private static void assertUnreadable(Overheard... ways) {
        for (Overheard way : ways) {
            assertThat(way.text()).isNotEmpty().doesNotContain("secret-", "whisper", "dkron-token", "PRI * HTTP");
        }
    }

    /** The job runs on both, so the leader sends the command to the follower, which reports the output. */
    @Test
    void neitherCommandNorOutputIsReadableBetweenTwoServers() throws IOException {
        String network = Claims.network();
        Map<Setting, String> settings = Map.of(
                Setting.ENCRYPT,
                SharedCluster.KEY,
                Setting.ADVERTISE_RPC_PORT,
                Integer.toString(HEARD_PORT),
                Setting.BOOTSTRAP_EXPECT,
                "2",
                Setting.RETRY_JOIN,
                network + "1," + network + "2",
                Setting.RETRY_INTERVAL,
                "1s");
        try (Overheard toFirst = wayTo(network + 1);
                Overheard toSecond = wayTo(network + 2);
                InProcessServer first = new InProcessServer("s1", network + 1, base.resolve("s1"), settings);
                InProcessServer second = new InProcessServer("s2", network + 2, base.resolve("s2"), settings)) {
            second.ready();
            Server server = first.ready();
            byte[] body = Api.shell("whisper", "@every 1s", "echo secret-$((6 * 7))")
                    .toString()
                    .getBytes(UTF_8);
            JobDefinition job = JobJson.parse(body, JobJson.Reading.of(Profile.V4, name -> false))
                    .definition();
            assertThat(server.jobs()
                            .save(
                                    Request.system("save", false),
                                    job,
                                    List.of(),
                                    Condition.NONE,
                                    JobService.SaveMode.STORE))
                    .succeedsWithin(Duration.ofSeconds(60));
            await("a run on each server")
                    .atMost(Duration.ofSeconds(120))
                    .untilAsserted(() -> assertThat(
                                    server.executions().list(job.name()).orElse(List.of()))
                            .filteredOn(run -> run.state() == ExecutionState.SUCCESS)
                            .map(Execution::node)
                            .contains("s1", "s2"));
            assertUnreadable(toFirst, toSecond);
        }
    }

    @WholeRun // the test above shows it without processes
    @Test
    void neitherCommandNorOutputIsReadableOnTheWay() throws IOException {
        try (Cluster cluster = Cluster.of(base, 1, 1, Optional.empty(), "--encrypt=" + SharedCluster.KEY);
                Overheard toServer = wayTo(cluster.node("s1").address());
                Overheard toAgent = wayTo(cluster.node("a1").address())) {
            Node server = cluster.node("s1").start("--advertise-rpc-port=" + HEARD_PORT);
            cluster.node("a1").start("--advertise-rpc-port=" + HEARD_PORT);
            ObjectNode job = Api.shell("whisper", "@every 1s", "echo secret-$((6 * 7))");
            job.putObject("tags").put("role", "web:1");
            server.api().save(job);
            awaitRunOnAgent(server);
            assertUnreadable(toAgent, toServer);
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
