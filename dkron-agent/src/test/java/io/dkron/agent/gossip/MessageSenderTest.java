package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sending over real connections. */
class MessageSenderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final MemberRecord RECORD =
            new MemberRecord(new FakePeers("n", false).self(), 1, 1, 1, Optional.empty(), false, 0);

    private final List<Endpoint> endpoints = new ArrayList<>();

    private final class Endpoint implements GossipTransport.Listener {
        final List<Address> lost = new CopyOnWriteArrayList<>();
        final List<Address> heard = new CopyOnWriteArrayList<>();
        final GossipTransport transport = new GossipTransport(this, LOOPBACK, 0);
        final JChannel channel;
        final MessageSender sender;

        Endpoint(long idleMillis) throws Exception {
            transport.setConnExpireTime(idleMillis).setReaperInterval(50);
            channel = new JChannel(transport, Encryption.none().protocol(Encryption.GOSSIP, (from, reason) -> {}));
            channel.setReceiver(new MessageReceiver((from, bytes, offset, length) -> heard.add(from)));
            channel.connect(Gossip.CHANNEL);
            sender = new MessageSender(channel, transport);
            endpoints.add(this);
        }

        void send(IpAddress to, int records) {
            sender.send(
                    to, new Packet(Kind.NEWS, RECORD, Optional.empty(), Collections.nCopies(records, RECORD), 0, ""));
        }

        void awaitDeliveryTo(Endpoint other) {
            await().atMost(TIMEOUT).until(() -> {
                send(other.sender.address(), 0);
                return other.heard.contains(sender.address());
            });
        }

        @Override
        public void lost(Address address) {
            lost.add(address);
        }

        @Override
        public void nobody(Address address) {}
    }

    @AfterEach
    void close() {
        for (Endpoint endpoint : endpoints) {
            endpoint.sender.close(0);
            endpoint.channel.close();
        }
    }

    @Test
    void anIdleCloseIsNoLossAtEitherEnd() throws Exception {
        Endpoint closing = new Endpoint(1_000);
        Endpoint other = new Endpoint(TIMEOUT.toMillis() * 10);
        closing.awaitDeliveryTo(other);

        await().atMost(TIMEOUT)
                .until(() -> !closing.transport.connectedTo(other.sender.address())
                        && !other.transport.connectedTo(closing.sender.address()));

        // The threads that read a connection report its end.
        await().atMost(TIMEOUT)
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .map(Thread::getName)
                        .noneMatch(name -> name.contains("Receiver")
                                && name.contains(":" + other.sender.address().getPort())));
        assertThat(closing.lost).isEmpty();
        assertThat(other.lost).isEmpty();
    }

    @Test
    void aReceiverThatDoesNotReadDelaysNeitherOthersNorTheHangUp() throws Exception {
        Endpoint node = new Endpoint(TIMEOUT.toMillis() * 10);
        Endpoint other = new Endpoint(TIMEOUT.toMillis() * 10);
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            IpAddress stalled = new IpAddress(LOOPBACK, server.getLocalPort());
            node.send(stalled, 100_000); // more than the buffers of both sockets hold
            try (Socket accepted = server.accept()) {
                await().atMost(TIMEOUT).until(() -> accepted.getInputStream().available() > 1_000);

                node.awaitDeliveryTo(other);

                CompletableFuture.runAsync(() -> node.sender.hangUp(stalled))
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(node.transport.connectedTo(stalled)).isFalse();
            }
        }
    }

    @Test
    void theQueueOfABlockedReceiverIsBoundedInBytes() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        SendQueues queues = new SendQueues((to, bytes) -> {
            entered.complete(null);
            released.join();
        });
        IpAddress blocked = new IpAddress(LOOPBACK, 1);
        try {
            queues.offer(blocked, new byte[1]);
            await().atMost(TIMEOUT).until(entered::isDone);

            assertThat(queues.offer(blocked, new byte[SendQueues.MAX_QUEUED_BYTES]))
                    .isTrue();
            assertThat(queues.offer(blocked, new byte[1])).isFalse();
            assertThat(queues.offer(new IpAddress(LOOPBACK, 2), new byte[1])).isTrue();
        } finally {
            released.complete(null);
            queues.close(0);
        }
    }
}
