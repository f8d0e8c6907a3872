package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jgroups.stack.IpAddress;

/**
 * TCP between simulated hosts. A message opens a connection, arrives in order after 0.5 to 2.5 ms, and is lost if its
 * receiver is down or beyond a partition. Connections end as in {@link GossipTransport}. Messages are passed as objects,
 * so that a thousand tables share their records, and counted with their size on the wire.
 */
final class SimulatedNetwork {
    private static final long IDLE = TimeUnit.MILLISECONDS.toNanos(GossipTransport.IDLE_MILLIS);
    private static final long IDLE_CHECK = TimeUnit.MILLISECONDS.toNanos(GossipTransport.IDLE_CHECK_MILLIS);

    private final SimulatedClock clock;
    private final Random random;
    private final Map<IpAddress, Host> hosts = new HashMap<>();
    private final IdentityHashMap<MemberRecord, Integer> sizes = new IdentityHashMap<>();

    enum State {
        RUNNING,
        /** The process has ended, and its machine refuses connections. */
        KILLED,
        /** The machine does not answer. */
        SILENT
    }

    /** One end of a connection. */
    private static final class Link {
        private long lastReceived;
        private long lastArrival;

        Link(long now) {
            lastReceived = now;
        }
    }

    SimulatedNetwork(SimulatedClock clock, Random random) {
        this.clock = clock;
        this.random = random;
    }

    final class Host implements GossipNetwork {
        private final IpAddress address;
        private final Map<Host, Link> links = new LinkedHashMap<>();
        Conversation conversation;
        State state = State.RUNNING;
        int side;
        int peakConnections;
        long sentBytes;

        Host(IpAddress address) {
            this.address = address;
            hosts.put(address, this);
            clock.after(random.nextLong(IDLE_CHECK), this::closeIdle);
        }

        int connections() {
            return links.size();
        }

        boolean reaches(Host other) {
            return state == State.RUNNING && other.state == State.RUNNING && side == other.side;
        }

        void end(State how) {
            conversation.close();
            if (how == State.KILLED) {
                List.copyOf(links.keySet()).forEach(other -> hangUp(other.address));
            }
            state = how;
        }

        @Override
        public IpAddress address() {
            return address;
        }

        @Override
        public void send(IpAddress to, Packet packet) {
            Host other = hosts.get(to);
            if (!reaches(other)) {
                if (other.state == State.KILLED && side == other.side) {
                    clock.after(latency(), () -> conversation.nobodyAt(to));
                }
                return;
            }
            sentBytes += size(packet);
            Link near = linkTo(other);
            Link far = other.linkTo(this);
            near.lastArrival = Math.max(near.lastArrival, clock.now() + latency());
            clock.after(near.lastArrival - clock.now(), () -> {
                if (reaches(other)) {
                    far.lastReceived = clock.now();
                    other.conversation.received(address, packet);
                }
            });
        }

        @Override
        public void sendNow(IpAddress to, Packet packet) {
            send(to, packet);
        }

        @Override
        public void hangUp(IpAddress to) {
            Host other = hosts.get(to);
            if (disconnect(other)) {
                clock.after(latency(), () -> other.conversation.connectionLost(address));
            }
        }

        private Link linkTo(Host other) {
            Link link = links.computeIfAbsent(other, host -> new Link(clock.now()));
            peakConnections = Math.max(peakConnections, links.size());
            return link;
        }

        /** @return whether the other end notices it */
        private boolean disconnect(Host other) {
            return links.remove(other) != null && reaches(other) && other.links.remove(this) != null;
        }

        private void closeIdle() {
            links.keySet().stream()
                    .filter(other -> clock.now() - links.get(other).lastReceived >= IDLE)
                    .toList()
                    .forEach(this::disconnect);
            clock.after(IDLE_CHECK, this::closeIdle);
        }
    }

    private long latency() {
        return random.nextLong(500_000, 2_500_000);
    }

    /** Approximate: each record counts with the few bytes of a message around it. */
    private long size(Packet packet) {
        long bytes = size(packet.sender())
                + packet.text().length()
                + packet.cluster().orElse("").length();
        for (MemberRecord record : packet.records()) {
            bytes += size(record);
        }
        return bytes;
    }

    private int size(MemberRecord record) {
        return sizes.computeIfAbsent(
                record,
                sender -> Wire.write(new Packet(Kind.NEWS, sender, Optional.empty(), List.of(), 0, ""), 0).length);
    }
}
