package io.dkron.server.lease;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import java.util.List;
import java.util.Optional;

/** What gossip knows about the other servers, for an election. Safe for many threads. */
record GossipedServers(Peers peers) implements Watch.Others {
    @Override
    public boolean gone(String node) {
        return peers.named(node)
                .map(p -> p.member().status())
                .filter(s -> s == MemberStatus.FAILED || s == MemberStatus.LEFT)
                .isPresent();
    }

    @Override
    public boolean yielded(String node, long term) {
        return peers.named(node)
                .flatMap(p -> p.attribute(Peer.YIELDS))
                .filter(Long.toString(term)::equals)
                .isPresent();
    }

    @Override
    public Optional<String> progress(String node) {
        return peers.named(node).flatMap(p -> p.attribute(Peer.TAKEOVER));
    }

    @Override
    public boolean inLargerPart() {
        return mostlyAlive(peers.all().stream().map(Peer::member).toList());
    }

    /** Whether more servers are alive than have failed. If as many are, the agents decide. */
    static boolean mostlyAlive(List<Member> members) {
        int servers = surplus(members, true);
        return servers > 0 || servers == 0 && surplus(members, false) > 0;
    }

    private static int surplus(List<Member> members, boolean servers) {
        return members.stream()
                .filter(m -> m.server() == servers)
                .mapToInt(m -> m.alive() ? 1 : m.status() == MemberStatus.FAILED ? -1 : 0)
                .sum();
    }
}
