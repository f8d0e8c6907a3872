package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.List;
import org.jgroups.stack.IpAddress;

/** Sends messages about members, each with this node's own record. For gossip's thread only. */
final class MemberMessages {
    private final MemberTable table;
    private final GossipNetwork network;

    MemberMessages(MemberTable table, GossipNetwork network) {
        this.table = table;
        this.network = network;
    }

    void send(MemberRecord to, Kind kind, List<MemberRecord> records) {
        send(MessageSender.addressOf(to), kind, records);
    }

    void send(IpAddress to, Kind kind, List<MemberRecord> records) {
        send(to, kind, records, 0, "");
    }

    /** A message without records. @param number and {@code text} mean what {@link Packet} says of this kind */
    void send(IpAddress to, Kind kind, long number, String text) {
        send(to, kind, List.of(), number, text);
    }

    private void send(IpAddress to, Kind kind, List<MemberRecord> records, long number, String text) {
        network.send(to, new Packet(kind, table.self(), table.cluster(), records, number, text));
    }

    /** Sends what this node knows better than a list of another member; nothing where it knows no better. */
    void sendNewerThan(List<MemberRecord> theirs, IpAddress to) {
        List<MemberRecord> newer = table.newerThan(theirs);
        if (!newer.isEmpty()) {
            send(to, Kind.NEWS, newer);
        }
    }
}
