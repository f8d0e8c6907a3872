package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.List;
import java.util.function.BiConsumer;
import org.jgroups.stack.IpAddress;

/** Sends heartbeats and the answers to them, with what this node published last. Safe for many threads. */
final class HeartbeatMessages implements Heartbeats.Links {
    private final MemberDirectory directory;
    private final GossipNetwork network;
    private final BiConsumer<MemberRecord, String> failed;

    /** @param failed gets each member that is gone, and how that was found out */
    HeartbeatMessages(MemberDirectory directory, GossipNetwork network, BiConsumer<MemberRecord, String> failed) {
        this.directory = directory;
        this.network = network;
        this.failed = failed;
    }

    @Override
    public void ping(MemberRecord target) {
        Packet own = directory.heartbeat();
        network.send(MessageSender.addressOf(target), packet(own, Kind.PING, List.of(), own.number(), target.id()));
    }

    @Override
    public void ask(MemberRecord helper, MemberRecord target) {
        Packet own = directory.heartbeat();
        network.send(MessageSender.addressOf(helper), packet(own, Kind.ASK, List.of(target.brief()), 0, target.id()));
    }

    @Override
    public void answered(IpAddress asker, MemberRecord target) {
        Packet own = directory.heartbeat();
        network.send(asker, packet(own, Kind.PONG, List.of(target.brief()), own.number(), target.id()));
    }

    /** Answers a heartbeat at once, on the caller's thread. */
    void answer(IpAddress from, Packet ping) {
        Packet own = directory.heartbeat();
        List<MemberRecord> known = ping.records().stream() // only a CloneDetector sends one
                .limit(1)
                .flatMap(asked -> directory.byId(asked.id()).stream())
                .map(MemberRecord::brief)
                .toList();
        network.sendNow(from, packet(own, Kind.PONG, known, own.number(), ping.text()));
    }

    private static Packet packet(Packet own, Kind kind, List<MemberRecord> records, long number, String text) {
        return new Packet(kind, own.sender(), own.cluster(), records, number, text);
    }

    @Override
    public void failed(MemberRecord member, String cause) {
        failed.accept(member, cause);
    }
}
