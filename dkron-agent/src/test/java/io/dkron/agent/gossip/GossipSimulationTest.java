package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.SimulatedCluster.Node;
import io.dkron.agent.gossip.SimulatedNetwork.Host;
import io.dkron.agent.gossip.SimulatedNetwork.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The life of a large cluster, in simulated time. {@code -Ddkron.simulation.full=true} runs 1,000 members and an idle
 * hour, and {@code -Ddkron.simulation.seed} chooses another history.
 */
@Isolated("it silences the log of gossip, which other tests read")
class GossipSimulationTest {
    private static final boolean FULL = Boolean.getBoolean("dkron.simulation.full");
    private static final int MEMBERS = Integer.getInteger("dkron.simulation.members", FULL ? 1_000 : 100);
    private static final long SEED = Long.getLong("dkron.simulation.seed", 1);
    private static final Duration IDLE = Duration.ofMinutes(FULL ? 60 : 3);
    private static final Duration PHASE = Duration.ofMinutes(1);
    private static final Duration STEP = Duration.ofMillis(100);
    private static final int MAX_CONNECTIONS = 20;

    private final Logger log = Logger.getLogger(Gossip.class.getName());
    private final SimulatedCluster cluster = new SimulatedCluster(SEED);

    /**
     * @param agreedAfter since when all members have been right about all others
     * @param peakConnections the most that any agent had at any moment
     * @param meanBytes sent by a member
     */
    private record Phase(Duration agreedAfter, int peakConnections, long meanBytes, long maxBytes) {}

    @BeforeEach
    void logOnlyErrors() {
        log.setLevel(Level.SEVERE); // each member logs each change of each other
    }

    @AfterEach
    void logAgain() {
        log.setLevel(null);
    }

    @Test
    void membersAgreeWithFewConnectionsAndNoFalseFailure() {
        System.out.printf("%d members, seed %d%n", MEMBERS, SEED);
        System.out.println("| phase | all agree after | connections of an agent: peak, most at the end"
                + " | kB sent by a member: mean, most | false failures |");
        Phase join = run("join", PHASE, () -> cluster.start(MEMBERS));
        Phase idle = run("idle", IDLE, () -> {});
        Phase killed = run("one is killed", PHASE, () -> agents(1).forEach(host -> host.end(State.KILLED)));
        Phase silent = run("one falls silent", PHASE, () -> agents(1).forEach(host -> host.end(State.SILENT)));
        Phase tenth =
                run("a tenth falls silent", PHASE, () -> agents(MEMBERS / 10).forEach(host -> host.end(State.SILENT)));
        Phase split = run(
                "a third is cut off",
                PHASE.multipliedBy(2),
                () -> agents(MEMBERS / 3).forEach(host -> host.side = 1));
        Phase healed = run("the partition heals", PHASE, () -> cluster.nodes.forEach(node -> node.host.side = 0));

        assertThat(cluster.falseFailures()).isZero();
        assertThat(idle.agreedAfter()).isZero();
        assertThat(killed.agreedAfter()).isLessThan(SimulatedCluster.TIMING.probe());
        assertThat(silent.agreedAfter())
                .isLessThan(SimulatedCluster.TIMING
                        .timeout()
                        .plus(SimulatedCluster.TIMING.probe().multipliedBy(2)));
        assertThat(List.of(join, idle, killed, silent, tenth, split, healed))
                .allSatisfy(phase -> assertThat(phase.peakConnections()).isLessThanOrEqualTo(MAX_CONNECTIONS));
        assertThat(idle.maxBytes() / IDLE.toSeconds()).as("bytes a second").isLessThan(3_000);
        assertThat(List.of(join, healed))
                .allSatisfy(phase -> assertThat(phase.meanBytes() / MEMBERS)
                        .as("bytes for each member")
                        .isLessThan(10_000));
    }

    private Phase run(String name, Duration length, Runnable event) {
        cluster.nodes.forEach(node -> {
            node.host.sentBytes = 0;
            node.host.peakConnections = node.host.connections();
        });
        event.run();
        Duration agreedAfter = Duration.ZERO;
        for (Duration time = Duration.ZERO; time.compareTo(length) < 0; time = time.plus(STEP)) {
            if (!cluster.agrees()) {
                agreedAfter = time.plus(STEP);
            }
            cluster.clock.advance(STEP);
        }
        var bytes = cluster.running().stream()
                .mapToLong(node -> node.host.sentBytes)
                .summaryStatistics();
        int peak =
                agents().stream().mapToInt(host -> host.peakConnections).max().orElseThrow();
        int last = agents().stream().mapToInt(Host::connections).max().orElseThrow();
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f s | %d, %d | %,.0f, %,d | %d |%n",
                name,
                agreedAfter.toMillis() / 1e3,
                peak,
                last,
                bytes.getAverage() / 1_000,
                bytes.getMax() / 1_000,
                cluster.falseFailures());
        assertThat(cluster.agrees()).as("all agree at the end of: " + name).isTrue();
        return new Phase(agreedAfter, peak, (long) bytes.getAverage(), bytes.getMax());
    }

    private List<Host> agents() {
        return cluster.running().stream()
                .filter(node -> node.number >= SimulatedCluster.SERVERS)
                .map((Node node) -> node.host)
                .toList();
    }

    /** So many running agents, chosen at random. */
    private List<Host> agents(int count) {
        List<Host> agents = new ArrayList<>(agents());
        Collections.shuffle(agents, cluster.random);
        return agents.subList(0, count);
    }
}
