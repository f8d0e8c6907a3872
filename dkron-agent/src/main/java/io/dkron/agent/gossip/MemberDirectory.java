package io.dkron.agent.gossip;

import io.dkron.agent.gossip.Wire.Kind;
import io.dkron.agent.gossip.Wire.Packet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.stack.IpAddress;

/** The present members besides this node. Gossip's thread keeps it equal to the table, and the other threads read it. */
final class MemberDirectory {
    private final Map<String, MemberRecord> members = new ConcurrentHashMap<>();
    private final Set<String> servers = ConcurrentHashMap.newKeySet();
    private volatile Packet heartbeat;

    /** Another member's record changed. */
    void changed(MemberRecord member) {
        if (member.present()) {
            members.put(member.id(), member);
        } else {
            members.remove(member.id());
        }
        if (member.present() && member.peer().member().server()) {
            servers.add(member.id());
        } else {
            servers.remove(member.id());
        }
    }

    void updateHeartbeat(MemberTable table) {
        heartbeat = new Packet(Kind.PING, table.self().brief(), table.cluster(), List.of(), table.digest(), "");
    }

    /** What this node says with each heartbeat. */
    Packet heartbeat() {
        return heartbeat;
    }

    int size() {
        return members.size();
    }

    Optional<MemberRecord> byId(String id) {
        return Optional.ofNullable(members.get(id));
    }

    /** The member that a record speaks of, if it is the same process; its record here is the whole one. */
    Optional<MemberRecord> sameProcess(MemberRecord record) {
        return byId(record.id()).filter(record::sameProcess);
    }

    /** Searches all members, so it is not for each message. */
    Optional<MemberRecord> at(IpAddress address) {
        return members.values().stream()
                .filter(member -> MessageSender.addressOf(member).equals(address))
                .findAny();
    }

    /** Whether this node or one of the members is a server. */
    boolean hasServer() {
        return heartbeat.sender().peer().member().server() || !servers.isEmpty();
    }
}
