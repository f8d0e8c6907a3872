package io.dkron.raft.jgroups;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.Test;

class HeldTimersTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final GroupTcp held = new GroupTcp(LOOPBACK, 0);
    private final GroupTcp running = new GroupTcp(LOOPBACK, 0);

    private static JChannel connect(GroupTcp tcp, List<InetSocketAddress> hosts) throws Exception {
        return new JChannel(
                        tcp,
                        new GroupPing(() -> hosts),
                        new MERGE3().setMinInterval(300).setMaxInterval(1000),
                        new NAKACK2().useMcastXmit(false),
                        new UNICAST3(),
                        new STABLE(),
                        new GMS().setJoinTimeout(1500).printLocalAddress(false))
                .connect("test");
    }

    private static InetSocketAddress address(JChannel channel) {
        IpAddress address = (IpAddress) channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, channel.getAddress()));
        return new InetSocketAddress(address.getIpAddress(), address.getPort());
    }

    @Test
    void timersStartWhenAnotherServerFindsThisOne() throws Exception {
        held.holdTimersUntilFirstSend();
        List<InetSocketAddress> known = new CopyOnWriteArrayList<>();
        try (JChannel single = connect(held, List.of());
                JChannel other = connect(running, known)) {
            Future<?> early = held.getTimer().schedule(() -> {}, 2, MILLISECONDS);
            Future<?> late = running.getTimer().schedule(() -> {}, 100, MILLISECONDS);
            await("the later task").atMost(30, SECONDS).until(late::isDone);
            assertThat(early).isNotDone();

            known.add(address(single));

            await("the held task").atMost(30, SECONDS).until(early::isDone);
            await("the merge")
                    .atMost(60, SECONDS)
                    .until(() -> single.getView().size() == 2 && other.getView().size() == 2);
        }
    }
}
