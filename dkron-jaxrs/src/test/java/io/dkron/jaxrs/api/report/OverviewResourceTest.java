package io.dkron.jaxrs.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.raft.RaftOperations;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverviewResourceTest {
    private static int spare(String... states) {
        List<RaftOperations.Server> servers = Stream.of(states)
                .map(state -> new RaftOperations.Server("id", "n", "a:1", state, !state.equals("joining")))
                .toList();
        return OverviewResource.spare(
                Optional.of(new RaftOperations.Status(1, Optional.empty(), 1, servers)), List.of(), List.of());
    }

    @Test
    void aMajorityOfVotesHasToStay() {
        assertThat(spare("leader")).isZero();
        assertThat(spare("leader", "follower")).isZero();
        assertThat(spare("leader", "follower", "follower")).isEqualTo(1);
        assertThat(spare("leader", "follower", "failed")).isZero();
        assertThat(spare("follower", "failed", "failed")).isEqualTo(-1);
        assertThat(spare("leader", "follower", "follower", "joining")).isEqualTo(1);
    }

    @Test
    void ofServersWithAStoreElsewhereOneIsEnough() {
        List<Member> members = IntStream.range(0, 4)
                .mapToObj(i -> new Member(
                        "i" + i,
                        "n" + i,
                        "1.2.3.4",
                        1,
                        2,
                        i < 3,
                        new TreeMap<>(Map.of()),
                        i == 0 ? MemberStatus.FAILED : MemberStatus.ALIVE,
                        "j"))
                .toList();
        assertThat(OverviewResource.spare(Optional.empty(), members, List.of())).isEqualTo(1);
        assertThat(OverviewResource.spare(
                        Optional.empty(),
                        members,
                        members.stream()
                                .filter(m -> m.alive() && m.server())
                                .limit(1)
                                .map(Member::name)
                                .toList()))
                .isZero();
    }
}
