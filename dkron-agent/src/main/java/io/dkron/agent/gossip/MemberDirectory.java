package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jgroups.stack.IpAddress;

/**
 * The present members besides this node, at one moment: what gossip's other threads go by. Immutable.
 *
 * @param heartbeat what this node says with each heartbeat
 */
record MemberDirectory(Map<String, MemberRecord> byId, Map<IpAddress, MemberRecord> byAddress, Packet heartbeat) {

    static MemberDirectory of(MemberTable table) {
        Map<String, MemberRecord> ids = new HashMap<>();
        Map<IpAddress, MemberRecord> addresses = new HashMap<>();
        for (MemberRecord other : table.others()) {
            ids.put(other.id(), other);
            addresses.put(MessageSender.addressOf(other), other);
        }
        MemberRecord self = table.self().brief();
        return new MemberDirectory(
                ids, addresses, new Packet(Kind.PING, self, table.cluster(), List.of(), table.digest(), ""));
    }

    /** The member that a record speaks of, if it is the same process; its record here is the whole one. */
    Optional<MemberRecord> sameProcess(MemberRecord record) {
        return Optional.ofNullable(byId.get(record.id())).filter(record::sameProcess);
    }

    Optional<MemberRecord> at(IpAddress address) {
        return Optional.ofNullable(byAddress.get(address));
    }

    /** Whether this node or one of the members is a server. */
    boolean hasServer() {
        return Stream.concat(Stream.of(heartbeat.sender()), byId.values().stream())
                .anyMatch(record -> record.peer().member().server());
    }
}
