package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.node.NodeData;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.Settings;
import io.dkron.core.testing.Claims;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CloneDetectorTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";

    private final Nodes nodes = new Nodes();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Nodes.Plan node(String name) {
        return nodes.node(name).key(Encryption.of(KEY));
    }

    /** Opens the data directory as a node at this port does. @return its id */
    private String claim(int port, Map<String, String> more) throws IOException {
        Map<String, String> given = new HashMap<>(
                Map.of("bind-addr", "127.0.0.1:" + port, "encrypt", KEY, "node-name", "b", "profile", "wan"));
        given.putAll(more);
        try (NodeData data = NodeData.open(directory, true)) {
            data.claim(Settings.from(name -> Optional.ofNullable(given.get(name.substring("dkron.".length()))))
                    .orThrow());
            return data.identity().id();
        }
    }

    @Test
    void aCloneIsRefusedAtEachStartUntilItsOriginalIsGone() throws IOException {
        int port = Claims.port();
        int elsewhere = Claims.port();
        String id = claim(port, Map.of());
        Gossip original = node("web").id(id).port(port).start();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> claim(elsewhere, Map.of()))
                    .hasMessageContainingAll("web at 127.0.0.1:" + port, "empty its data directory");
        }
        assertThat(nodes.fatal).isEmpty();

        original.kill();
        assertThat(claim(elsewhere, Map.of())).isEqualTo(id);
    }

    @Test
    void aBrokenConnectionIsNoProofThatTheOriginalIsGone() throws Exception {
        FutureTask<String> start = new FutureTask<>(() -> claim(Claims.port(), Map.of()));
        try (ServerSocket former = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            former.setSoTimeout(60_000);
            claim(former.getLocalPort(), Map.of());
            new Thread(start).start();

            former.accept().close();
            former.accept().close(); // it asks again
        }
        assertThat(start).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void anotherNodeAtTheFormerAddressIsNoOriginal() throws IOException {
        int port = Claims.port();
        String id = claim(port, Map.of());
        Gossip other = node("b").port(port).start();

        assertThat(claim(Claims.port(), Map.of())).isEqualTo(id);
        assertThat(other.all()).hasSize(1);
    }

    @Test
    void aSecondCloneOfAnImageFindsTheFirstThroughAMember() throws IOException {
        String id = claim(Claims.port(), Map.of());
        Gossip member = node("a").start();
        node("first").id(id).starts(2).join(member).start();
        await().atMost(Duration.ofMinutes(1)).until(() -> member.all().size() == 2);

        assertThatThrownBy(() -> claim(
                        Claims.port(),
                        Map.of("join", "127.0.0.1:" + member.self().member().port())))
                .hasMessageContaining("the node first at");
    }

    @Test
    void aCloneThatCannotReachItsOriginalBelievesAMember() throws Exception {
        int former = Claims.port();
        String id = claim(former, Map.of());
        try (Witness member = new Witness(id, former, Integer.MAX_VALUE)) {
            assertThatThrownBy(() -> claim(Claims.port(), Map.of("join", member.address(), "profile", "local")))
                    .hasMessageContaining("the node web at 127.0.0.1:" + former);
        }
    }

    @Test
    void aNodeThatHasMovedStartsOnceTheMembersMissItsFormerProcess() throws Exception {
        int former = Claims.port();
        String id = claim(former, Map.of());
        try (Witness member = new Witness(id, former, 3)) {
            assertThat(claim(Claims.port(), Map.of("join", member.address()))).isEqualTo(id);
            assertThat(member.answersLeft).hasValueLessThan(0);
        }
    }

    /** A member that knows a node at a port which the test cannot reach. It misses that node after some answers. */
    private static final class Witness implements GossipTransport.Listener, AutoCloseable {
        private final GossipTransport transport = new GossipTransport(this, InetAddress.getByName("127.0.0.1"), 0);
        private final JChannel channel =
                new JChannel(transport, Encryption.of(KEY).protocol(Encryption.GOSSIP, (from, why) -> {}));
        private final MessageSender sender = new MessageSender(channel, transport);
        private final MemberRecord known;
        private final AtomicInteger answersLeft;

        Witness(String id, int port, int answers) throws Exception {
            known = record(id, "web", port);
            answersLeft = new AtomicInteger(answers);
            channel.name("a").setReceiver(new MessageReceiver(this::answer));
            channel.connect(Gossip.CHANNEL);
        }

        private static MemberRecord record(String id, String name, int port) {
            Member member = new Member(id, name, "127.0.0.1", port, 0, false, new TreeMap<>(), MemberStatus.ALIVE, "");
            Peer peer = new Peer(member, 1, Optional.empty(), new TreeMap<>());
            return new MemberRecord(peer, 1, 1, 1, Optional.empty(), false, System.nanoTime());
        }

        String address() {
            return "127.0.0.1:" + transport.address().getPort();
        }

        private void answer(IpAddress from, byte[] bytes, int offset, int length) {
            try {
                String asked =
                        Wire.read(bytes, offset, length, System.nanoTime()).text();
                MemberRecord self = record("id-a", "a", transport.address().getPort());
                List<MemberRecord> present = answersLeft.getAndDecrement() > 0 ? List.of(known) : List.of();
                sender.sendNow(from, new Wire.Packet(Wire.Kind.PONG, self, Optional.empty(), present, 0, asked));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void lost(Address address) {
            // the detector has finished
        }

        @Override
        public void nobody(Address address) {
            // likewise
        }

        @Override
        public void close() {
            sender.close(0);
            channel.close();
        }
    }
}
