package io.dkron.raft.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.Test;

class GroupTcpTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final AtomicLong nanos = new AtomicLong();

    /** Fills the queue of a port at which nobody accepts: whoever comes then waits, as for a machine that is cut off. */
    private static List<Socket> fill(ServerSocket port) throws IOException {
        List<Socket> waiting = new ArrayList<>();
        while (waiting.size() < 100) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(new InetSocketAddress(LOOPBACK, port.getLocalPort()), 500);
            } catch (SocketTimeoutException e) {
                return waiting;
            }
        }
        throw new AssertionError("the queue has no end");
    }

    @Test
    void theSenderOfAConnectionEndsWhenAViewLeavesItsPeerOut() throws Exception {
        GroupTcp tcp = new GroupTcp(LOOPBACK, 0);
        try (ServerSocket port = new ServerSocket(0, 1, LOOPBACK)) {
            String name = "sender to 127.0.0.1:" + port.getLocalPort();
            Callable<Boolean> hasSender = () -> Thread.getAllStackTraces().keySet().stream()
                    .anyMatch(thread -> thread.getName().startsWith(name));
            try (JChannel channel = new JChannel(tcp).connect("test")) {
                assertThat(channel.isConnected()).isTrue();
                tcp.send(new IpAddress(LOOPBACK, port.getLocalPort()), new byte[] {1}, 0, 1);
                await().atMost(Duration.ofSeconds(30)).until(hasSender);

                tcp.down(new Event(Event.VIEW_CHANGE, View.create(channel.getAddress(), 2, channel.getAddress())));

                await().atMost(Duration.ofSeconds(30)).until(() -> !hasSender.call());
            }
        }
    }

    @Test
    void whoCannotBeConnectedToIsNotTriedAgainForAMoment() throws Exception {
        GroupTcp tcp = new GroupTcp(LOOPBACK, 0, nanos::get);
        byte[] message = {1};
        try (ServerSocket port = new ServerSocket(0, 1, LOOPBACK);
                JChannel channel = new JChannel(tcp).connect("test")) {
            assertThat(channel.isConnected()).isTrue();
            List<Socket> waiting = fill(port);
            IpAddress cutOff = new IpAddress(LOOPBACK, port.getLocalPort());
            assertThatThrownBy(() -> tcp.send(cutOff, message, 0, 1)).isInstanceOf(SocketTimeoutException.class);
            nanos.addAndGet(Duration.ofMillis(999).toNanos());
            assertThatCode(() -> tcp.send(cutOff, message, 0, 1)).doesNotThrowAnyException();
            nanos.addAndGet(Duration.ofMillis(1).toNanos());
            assertThatThrownBy(() -> tcp.send(cutOff, message, 0, 1)).isInstanceOf(SocketTimeoutException.class);
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }
}
