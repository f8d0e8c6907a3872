package io.dkron.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.dkron.core.testing.Seeds;
import io.dkron.core.testing.WholeRun;
import io.dkron.tests.support.Api;
import io.dkron.tests.support.Cluster;
import io.dkron.tests.support.Distribution;
import io.dkron.tests.support.Namespaces;
import io.dkron.tests.support.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Servers that seem dead to some and live for others: paused, cut off, deposed, deaf, slow, or all back at other addresses;
 * under load, on one cluster of three servers and three agents. After each the cluster must become whole by itself, and the
 * checker must find nothing. Profile {@code long} repeats them, and lets them last.
 */
@ResourceLock(Cluster.ONE_AT_A_TIME)
@ResourceLock(SharedCluster.USED)
class ClusterCutsIT {
    private static final boolean LONG = Distribution.longRuns();
    private static final Duration PAUSE = Duration.ofSeconds(LONG ? 30 : 5);

    private static Cluster cluster;

    @BeforeAll
    static void start() {
        cluster = SharedCluster.get();
    }

    @BeforeEach
    void whole() {
        Scenario.clear(cluster);
    }

    private static void needsNetwork() {
        assumeTrue(
                cluster.network().isPresent(), () -> SharedCluster.noNetwork().orElse(""));
    }

    private static List<Namespaces.Host> hosts(List<Node> nodes) {
        return nodes.stream().map(Node::host).toList();
    }

    @Tag("F19")
    @WholeRun
    @Test
    void aPausedLeaderIsDeposedAndWritesNothingWhenItWakes() {
        Scenario scenario = Scenario.begin(cluster, "paused", Scenario.Loses.SERVERS);
        Node leader = cluster.leader();
        leader.pause();
        assertThat(cluster.leaderOf(cluster.serversBut(leader))).isNotEqualTo(leader);
        scenario.awaitFirings();
        if (LONG) {
            Scenario.lasts(PAUSE);
        }
        leader.resume();
        scenario.finish();
    }

    @Tag("F19")
    @Test
    void c152ALeaderThatIsCutOffWritesNothing() {
        needsNetwork();
        Scenario scenario = Scenario.begin(cluster, "c152", Scenario.Loses.SERVERS);
        Node leader = cluster.leader();
        cluster.network().orElseThrow().cut(List.of(leader.host()), hosts(cluster.allBut(leader)));
        Node next = cluster.leaderOf(cluster.serversBut(leader));
        assertThat(next).isNotEqualTo(leader);
        scenario.awaitFirings();
        await("the old leader to know that it leads no more")
                .atMost(Duration.ofSeconds(60))
                .until(() -> leader.status("/v1/isleader") != 200);
        Api.Answer refused =
                leader.api().post("/v1/jobs", Api.base("c152-never").toString());
        assertThat(refused.status())
                .as("a write to a leader without a majority: " + refused)
                .isEqualTo(503);
        assertThat(refused.header("Retry-After")).isPresent();
        if (LONG) {
            Scenario.lasts(Duration.ofSeconds(10));
        }
        scenario.finish();
        cluster.leader().api().delete("/v1/jobs/c152-never");
    }

    @WholeRun
    @Test
    void anAgentThatIsCutOffThenHalvesThenOneDirectionOnly() {
        needsNetwork();
        Scenario scenario = Scenario.begin(cluster, "cuts", Scenario.Loses.ALL);
        Namespaces network = cluster.network().orElseThrow();
        Node agent = cluster.agents().get(0);
        network.cut(List.of(agent.host()), hosts(cluster.allBut(agent)));
        Scenario.lasts(PAUSE);
        network.heal();
        cluster.awaitWhole();

        Node leader = cluster.leader();
        List<Node> small =
                List.of(leader, cluster.agents().get(0), cluster.agents().get(1));
        List<Node> large = new ArrayList<>(cluster.nodes());
        large.removeAll(small);
        network.cut(hosts(small), hosts(large));
        cluster.leaderOf(cluster.serversBut(leader)); // where the majority is
        if (LONG) {
            Scenario.lasts(PAUSE);
        }
        network.heal();
        cluster.awaitWhole();

        Node deaf = cluster.leader();
        for (Node other : cluster.allBut(deaf)) {
            deaf.host().deafTo(other.host());
        }
        cluster.leaderOf(cluster.serversBut(deaf));
        Scenario.lasts(PAUSE);
        network.heal();
        cluster.awaitWhole();
        scenario.awaitFirings();

        Node dumb = cluster.leader();
        for (Node other : cluster.allBut(dumb)) {
            other.host().deafTo(dumb.host());
        }
        cluster.leaderOf(cluster.serversBut(dumb));
        Scenario.lasts(PAUSE);
        scenario.finish();
    }

    @Tag("F21")
    @WholeRun
    @Test
    void f40SlowAndLossyLinksLoseAndDoubleNothing() {
        needsNetwork();
        Scenario scenario = Scenario.begin(cluster, "lossy", Scenario.Loses.ALL);
        for (Node a : cluster.nodes()) {
            for (Node b : cluster.allBut(a)) {
                a.host().losesFrom(b.host());
            }
            a.host().slow(30);
        }
        Scenario.lasts(Duration.ofSeconds(LONG ? 30 : 10));
        scenario.finish();
    }

    @WholeRun
    @Test
    void f30AndF38ForcedElectionsLeaveOneLeaderThatSchedules() {
        Scenario scenario = Scenario.begin(cluster, "f30", Scenario.Loses.SERVERS);
        int refused = 0;
        for (int i = 0; i < Distribution.times(3, 100); i++) {
            Node leader = cluster.leader();
            Node next = cluster.serversBut(leader).get(i % 2);
            String id = null;
            for (JsonNode peer : leader.api().get("/v1/raft").json().path("peers")) {
                if (peer.path("id").asText().startsWith(next.name())) {
                    id = peer.path("id").asText();
                }
            }
            assertThat(id).as("Raft id of " + next).isNotNull();
            Api.Answer answer = leader.api().post("/v1/raft/" + id.replace("#", "%23") + "/promote");
            // 503 only where the machine is so busy that the election did not end in time.
            assertThat(answer.status()).as(answer.toString()).isIn(200, 503);
            if (answer.status() == 200) {
                await(next + " to lead").atMost(Duration.ofSeconds(60)).until(() -> cluster.leader() == next);
            } else {
                refused++;
            }
            scenario.awaitFirings();
        }
        System.out.printf("f30: %d of %d promotions answered 503%n", refused, Distribution.times(3, 100));
        scenario.finish();
    }

    @WholeRun
    @Test
    void f32CutsAtRandomHealWithoutARestart() {
        needsNetwork();
        Random random = new Random(Seeds.get());
        Scenario scenario = Scenario.begin(cluster, "f32", Scenario.Loses.ALL);
        for (int i = 0; i < Distribution.times(3, 100); i++) {
            List<Node> some = new ArrayList<>();
            List<Node> others = new ArrayList<>();
            cluster.nodes().forEach(n -> (random.nextBoolean() ? some : others).add(n));
            cluster.network().orElseThrow().cut(hosts(some), hosts(others));
            Scenario.lasts(Duration.ofMillis(1_000 + random.nextInt(LONG ? 12_000 : 3_000)));
            cluster.network().orElseThrow().heal();
            Scenario.lasts(Duration.ofMillis(random.nextInt(LONG ? 6_000 : 2_000)));
        }
        Set<Long> pids = pids();
        scenario.finish();
        assertThat(pids()).isEqualTo(pids);
    }

    private static Set<Long> pids() {
        return cluster.nodes().stream().map(Node::pid).collect(Collectors.toSet());
    }

    /** Agents first, the servers with other addresses than before; whole runs do it with the old ones too. */
    @Tag("C150")
    @WholeRun
    @Test
    void c154AndC155AndF33AndF34AndF39AndF44AllKilledAtOnceComeBackWhereverTheyAre() {
        for (int round = 0; round < Distribution.times(1, 2); round++) {
            Scenario scenario = Scenario.begin(cluster, "everything-" + round, Scenario.Loses.ALL);
            cluster.nodes().forEach(Node::kill);
            Scenario.lasts(Duration.ofSeconds(LONG ? 9 : 2));
            if (round == 0 && cluster.network().isPresent()) {
                int last = 101;
                for (Node server : cluster.servers()) {
                    server.host().readdress(last++);
                }
            }
            cluster.agents().forEach(Node::launch);
            Scenario.lasts(Duration.ofSeconds(LONG ? 60 : 3));
            scenario.finish();
        }
    }
}
