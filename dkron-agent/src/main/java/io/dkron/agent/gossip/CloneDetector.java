package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.cluster.Member;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;

/**
 * Finds out whether a process with this node's id runs elsewhere, without joining. It sends a heartbeat, which nodes of
 * every release answer with their id, to the node's former address and to some of the members to join. Those tell where
 * they know the node, and that address is asked too. If the original does not answer, it may only be out of this node's
 * reach, so a member that knows it is asked until it must have noticed a failure.
 */
public final class CloneDetector {
    private static final Logger LOG = System.getLogger(Gossip.class.getName());
    private static final int MAX_MEMBERS_ASKED = 5;
    private static final int MAX_FAILED_CONNECTS = 2;
    private static final long PING_INTERVAL = TimeUnit.MILLISECONDS.toNanos(200);

    private final GossipConfig config;
    private final MemberRecord self;
    private final GossipTransport transport;
    private final JChannel channel;
    private final MessageSender sender;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("dkron-gossip-clone"));
    private final CompletableFuture<Optional<MemberRecord>> original = new CompletableFuture<>();

    /** By the address that was asked. An answer repeats it, since its sender may advertise another one. */
    private final Map<String, CompletableFuture<Optional<Packet>>> answers = new ConcurrentHashMap<>();

    /** A member that counts a process with this node's id as present. */
    private volatile Optional<IpAddress> witness = Optional.empty();

    private CloneDetector(GossipConfig config, Member member) throws Exception {
        ObjectFilter.install();
        this.config = config;
        Peer peer = new Peer(member, 1, Optional.empty(), new TreeMap<>());
        self = new MemberRecord(peer, 0, 0, 0, Optional.empty(), false, System.nanoTime()).brief();
        transport = new GossipTransport(new Connections(), config.bind(), 0);
        channel =
                new JChannel(transport, config.encryption().protocol(Encryption.GOSSIP, (from, why) -> noAnswer(from)));
        sender = new MessageSender(channel, transport);
    }

    /**
     * Blocks until all have answered or proved unreachable, at most for the time after which a silent member has failed.
     * While a member counts a silent original as present, it blocks for about three times as long.
     *
     * @param former where the last process with this data directory was reached
     * @return why this node must not start, with the remedy; empty if no original is found
     */
    public static Optional<String> refusal(GossipConfig config, Member self, Optional<InetSocketAddress> former) {
        if (former.isEmpty() && !config.joins()) {
            return Optional.empty();
        }
        try {
            return new CloneDetector(config, self).find(former).map(Admission::cloneOf);
        } catch (Exception e) { // gossip will fail likewise, and name the setting
            LOG.log(Level.WARNING, "could not check whether this node is a clone reason=\"" + e + "\"");
            return Optional.empty();
        }
    }

    private Optional<MemberRecord> find(Optional<InetSocketAddress> former) throws Exception {
        try {
            channel.name(self.name()).setReceiver(new MessageReceiver(this::received));
            channel.connect(Gossip.CHANNEL);
            CompletableFuture<Void> members = CompletableFuture.supplyAsync(() -> Joining.addresses(config), threads)
                    .thenCompose(found -> askAll(found.stream().limit(MAX_MEMBERS_ASKED)));
            CompletableFuture<Void> all =
                    CompletableFuture.allOf(members, askAll(former.stream().map(IpAddress::new)));
            original.completeOnTimeout(
                    Optional.empty(), config.timing().timeout().toMillis(), TimeUnit.MILLISECONDS);
            CompletableFuture.anyOf(original, all).join();
            return original.getNow(Optional.empty()).or(() -> witness.flatMap(this::staysPresentAt));
        } finally {
            threads.shutdownNow();
            sender.close(0);
            channel.close();
        }
    }

    /** The original, if the member still knows it after the time in which a process that has ended is missed. */
    private Optional<MemberRecord> staysPresentAt(IpAddress member) {
        GossipTiming timing = config.timing();
        long end = System.nanoTime()
                + timing.timeout().plus(timing.probe()).multipliedBy(2).toNanos();
        Optional<MemberRecord> known;
        do {
            LockSupport.parkNanos(PING_INTERVAL);
            answers.remove(member.toString());
            known = knownIn(ask(member)
                    .completeOnTimeout(Optional.empty(), timing.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join());
        } while (known.isPresent() && System.nanoTime() - end < 0);
        return known;
    }

    private static Optional<MemberRecord> knownIn(Optional<Packet> answer) {
        return answer.flatMap(pong -> pong.records().stream().findFirst());
    }

    private CompletableFuture<Void> askAll(Stream<IpAddress> addresses) {
        return CompletableFuture.allOf(addresses
                .map(address -> ask(address).thenCompose(answer -> askWhereKnown(address, answer)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Optional<Packet>> askWhereKnown(IpAddress member, Optional<Packet> answer) {
        Optional<MemberRecord> known = knownIn(answer);
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(answer);
        }
        witness = Optional.of(member);
        return ask(MessageSender.addressOf(known.get()));
    }

    private CompletableFuture<Optional<Packet>> ask(IpAddress address) {
        CompletableFuture<Optional<Packet>> answer = new CompletableFuture<>();
        CompletableFuture<Optional<Packet>> earlier = answers.putIfAbsent(address.toString(), answer);
        if (earlier != null) {
            return earlier;
        }
        threads.execute(() -> ping(address, answer));
        return answer;
    }

    /** Repeats, since one broken connection proves nothing. The first ones of a new channel sometimes break. */
    private void ping(IpAddress address, CompletableFuture<Optional<Packet>> answer) {
        Packet ping = new Packet(Kind.PING, self, Optional.empty(), List.of(self), 0, address.toString());
        int failures = 0;
        while (!answer.isDone() && !threads.isShutdown()) {
            sender.transmit(address, Wire.write(ping, System.nanoTime()));
            if (!transport.connectedTo(address) && ++failures == MAX_FAILED_CONNECTS) {
                noAnswer(address);
            }
            LockSupport.parkNanos(PING_INTERVAL);
        }
    }

    private void received(IpAddress from, byte[] bytes, int offset, int length) {
        try {
            Packet packet = Wire.read(bytes, offset, length, System.nanoTime());
            if (packet.kind() == Kind.PONG) {
                if (packet.sender().id().equals(self.id()) && packet.sender().present()) {
                    original.complete(Optional.of(packet.sender()));
                }
                answered(packet.text(), Optional.of(packet));
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "gossip message dropped from=" + from, e);
        }
    }

    private void noAnswer(Address address) {
        answered(String.valueOf(address), Optional.empty());
    }

    private void answered(String key, Optional<Packet> packet) {
        Optional.ofNullable(answers.get(key)).ifPresent(answer -> answer.complete(packet));
    }

    private final class Connections implements GossipTransport.Listener {
        @Override
        public void lost(Address address) {
            // the next ping connects again
        }

        @Override
        public void nobody(Address address) {
            noAnswer(address);
        }
    }
}
