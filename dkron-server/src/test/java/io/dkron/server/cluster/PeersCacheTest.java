package io.dkron.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeersCacheTest {
    private final PeersCache<List<Member>> outlook = new PeersCache<>(PeersCacheTest::outlookOf);

    private static List<Member> outlookOf(List<Peer> peers) {
        return peers.stream().map(Peer::outlook).toList();
    }

    private static Peer peer(String name, Map<String, String> tags) {
        Member member = new Member(name, name, "127.0.0.1", 1, 2, false, new TreeMap<>(tags), MemberStatus.ALIVE, "j");
        return new Peer(member, 1, Optional.empty(), new TreeMap<>(Map.of(Peer.EXECUTORS, "shell")));
    }

    @Test
    void theValueIsKeptWhileTheMembersAreUnchanged() {
        List<Member> first = outlook.get(List.of(peer("a1", Map.of())));

        assertThat(outlook.get(List.of(peer("a1", Map.of())))).isSameAs(first);
    }

    @Test
    void eachChangeOfTheMembersIsSeenByTheNextCall() {
        Peer agent = peer("a1", Map.of());
        List<List<Peer>> changes = List.of(
                List.of(agent, peer("a2", Map.of())),
                List.of(peer("a1", Map.of("role", "web"))),
                List.of(agent.with(agent.member().in(MemberStatus.FAILED))),
                List.of(agent.with(Map.of(Peer.EXECUTORS, "shell,http"))),
                List.of(agent.withRetired(true)),
                List.of());

        for (List<Peer> changed : changes) {
            List<Member> before = outlook.get(List.of(agent));

            assertThat(before).isEqualTo(outlookOf(List.of(agent)));
            assertThat(outlook.get(changed)).isEqualTo(outlookOf(changed)).isNotEqualTo(before);
        }
    }
}
