package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Gossip.Picture;
import io.dkron.agent.gossip.SimulatedNetwork.Host;
import io.dkron.agent.gossip.SimulatedNetwork.State;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jgroups.stack.IpAddress;

/**
 * Three servers and many agents, each a real {@link Conversation}, on a simulated clock and network. What each member
 * publishes is compared with what the simulation has done to the hosts.
 */
final class SimulatedCluster {
    static final int SERVERS = 3;
    static final GossipTiming TIMING = GossipTiming.of("lan", 1);
    private static final int PORT = 8946;

    final SimulatedClock clock = new SimulatedClock();
    final Random random;
    final List<Node> nodes = new ArrayList<>();
    private final SimulatedNetwork network;
    private final Map<String, Node> byName = new HashMap<>();
    private final ChangeListeners listeners = new ChangeListeners();
    private int falseFailures;

    SimulatedCluster(long seed) {
        random = new Random(seed);
        network = new SimulatedNetwork(clock, random);
    }

    final class Node implements GossipHost {
        final int number = nodes.size();
        final Host host = network.new Host(addressOf(number));
        private BitSet shownAlive = new BitSet();

        private Node() {
            Peer self = describe(number);
            byName.put(self.member().name(), this);
            GossipRuntime runtime = new GossipRuntime(
                    clock::now, () -> Instant.EPOCH.plusNanos(clock.now()), random, name -> clock.executor());
            host.conversation =
                    new Conversation(config(host.address()), self, host, runtime, this, listeners, this::published);
        }

        private void published(Picture picture) {
            BitSet alive = new BitSet();
            for (Peer peer : picture.all()) {
                Node other = byName.get(peer.member().name());
                if (peer.member().alive()) {
                    alive.set(other.number);
                } else if (shownAlive.get(other.number) && host.reaches(other.host)) {
                    falseFailures++;
                }
            }
            shownAlive = alive;
        }

        @Override
        public void fatal(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void reaped(Peer peer) {
            throw new AssertionError(peer.member().name() + " was forgotten");
        }
    }

    /** Starts so many members within one second. */
    void start(int count) {
        for (int i = 0; i < count; i++) {
            Node node = new Node();
            nodes.add(node);
            clock.after(random.nextLong(Duration.ofSeconds(1).toNanos()), node.host.conversation::start);
        }
    }

    List<Node> running() {
        return nodes.stream().filter(node -> node.host.state == State.RUNNING).toList();
    }

    /** Whether each running member shows exactly those as alive that it can reach. */
    boolean agrees() {
        Map<Integer, BitSet> bySide = new HashMap<>();
        running()
                .forEach(node -> bySide.computeIfAbsent(node.host.side, side -> new BitSet())
                        .set(node.number));
        return running().stream().allMatch(node -> node.shownAlive.equals(bySide.get(node.host.side)));
    }

    /** How often a member began to show another as failed that it could reach. */
    int falseFailures() {
        return falseFailures;
    }

    /** A member with the tags and attributes of a real one, for the size of its record. */
    private Peer describe(int number) {
        String address = addressOf(number).getIpAddress().getHostAddress();
        boolean server = number < SERVERS;
        Map<String, String> tags = Map.of(
                "dkron_server",
                Boolean.toString(server),
                "dkron_version",
                "1.0.0",
                "version",
                "1.0.0",
                "rpc_addr",
                address + ":6868",
                "port",
                "6868",
                "dc",
                "dc1",
                "region",
                "global",
                "role",
                "dkron",
                "os",
                "linux");
        Member member = new Member(
                id(), "node-" + number, address, PORT, 6868, server, new TreeMap<>(tags), MemberStatus.ALIVE, id());
        return new Peer(
                member,
                1,
                Optional.of("cluster"),
                new TreeMap<>(Map.of(Peer.EXECUTORS, "http,shell", Peer.TASKS, "yes")));
    }

    private String id() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private static GossipConfig config(IpAddress address) {
        List<HostPort> servers = IntStream.range(0, SERVERS)
                .mapToObj(
                        number -> new HostPort(addressOf(number).getIpAddress().getHostAddress(), PORT))
                .toList();
        return new GossipConfig(
                address.getIpAddress(),
                PORT,
                servers,
                List.of(),
                OutboundTls.JDK,
                Duration.ofSeconds(30),
                0,
                TIMING,
                Duration.ofHours(24),
                Encryption.none(),
                Optional.empty());
    }

    private static IpAddress addressOf(int number) {
        try {
            return new IpAddress(
                    InetAddress.getByAddress(new byte[] {127, 20, (byte) (number >> 8), (byte) number}), PORT);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
