package io.dkron.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.feature.Feature;
import io.dkron.core.feature.FeatureSet;
import io.dkron.raft.RaftOperations;
import io.dkron.server.service.cluster.FeatureStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FeatureSupportTest {
    private static final Map<String, String> CURRENT = Map.of(Peer.FEATURES, FeatureSet.SUPPORTED.text());

    private static Peer peer(String name, boolean server, MemberStatus status, Map<String, String> attributes) {
        Member member = new Member(name + "-id", name, "127.0.0.1", 8946, 6868, server, new TreeMap<>(), status, "j");
        return new Peer(member, 1, Optional.empty(), new TreeMap<>(attributes));
    }

    private static List<String> without(Peer... peers) {
        return FeatureSupport.serversWithout(Feature.NODE_LIMITS.text(), List.of(peers), List.of());
    }

    @Test
    void serversOfThisVersionHaveEveryFeatureAlsoWhileTheyAreDown() {
        List<Peer> peers =
                List.of(peer("s1", true, MemberStatus.ALIVE, CURRENT), peer("s2", true, MemberStatus.FAILED, CURRENT));

        assertThat(Feature.values())
                .allSatisfy(feature -> assertThat(FeatureSupport.serversWithout(feature.text(), peers, List.of()))
                        .isEmpty());
    }

    @Test
    void theEngineSeesARetiredServerAsLeaving() {
        Peer retired = peer("s1", true, MemberStatus.ALIVE, CURRENT).withRetired(true);
        Peer down = peer("s2", true, MemberStatus.FAILED, CURRENT).withRetired(true);

        assertThat(FeatureSupport.outlook(List.of(retired, down, retired.withRetired(false)), FeatureSet.NONE))
                .extracting(Member::status)
                .containsExactly(MemberStatus.LEAVING, MemberStatus.FAILED, MemberStatus.ALIVE);
    }

    @Test
    void olderServersAreNamedWhileTheyMayComeBack() {
        assertThat(without(
                        peer("stopped", true, MemberStatus.LEFT, Map.of(Peer.STOPPED, "yes")),
                        peer("failed", true, MemberStatus.FAILED, Map.of()),
                        peer("alive", true, MemberStatus.ALIVE, Map.of(Peer.FEATURES, "other,node-limits-2"))))
                .containsExactly("alive", "failed", "stopped");
    }

    @Test
    void anAnswerIsComputedAgainOnlyAfterGossipOrTheRaftGroupHasChanged() {
        List<Peer> peers = new ArrayList<>(List.of(peer("s1", true, MemberStatus.ALIVE, CURRENT)));
        List<String> ids = new ArrayList<>(List.of("s1#1"));
        List<Feature> computed = new ArrayList<>();
        FeatureSupportCache cache = new FeatureSupportCache(
                () -> new FeatureSupportCache.View(List.copyOf(peers), List.copyOf(ids)), feature -> {
                    computed.add(feature);
                    return FeatureSupport.serversWithout(feature.text(), peers, List.of());
                });

        assertThat(cache.serversWithout(Feature.TASKS)).isEmpty();
        assertThat(cache.serversWithout(Feature.TASKS)).isEmpty();
        assertThat(computed).hasSize(1);

        peers.add(peer("old", true, MemberStatus.ALIVE, Map.of()));
        assertThat(cache.serversWithout(Feature.TASKS)).containsExactly("old");
        ids.add("s3#1");
        cache.serversWithout(Feature.TASKS);
        assertThat(computed).hasSize(3);
    }

    @Test
    void agentsAndServersThatLeftForGoodDoNotCount() {
        assertThat(without(
                        peer("agent", false, MemberStatus.ALIVE, Map.of()),
                        peer("left", true, MemberStatus.LEFT, Map.of())))
                .isEmpty();
    }

    @Test
    void aRaftMemberThatGossipDoesNotKnowCounts() {
        List<RaftOperations.Server> raft = List.of(
                new RaftOperations.Server("s1-a1", "s1", "127.0.0.1:8947", "leader", true),
                new RaftOperations.Server("s2-b2", "", "", "failed", true));

        assertThat(FeatureSupport.serversWithout(
                        Feature.NODE_LIMITS.text(), List.of(peer("s1", true, MemberStatus.ALIVE, CURRENT)), raft))
                .containsExactly("s2-b2");
    }

    @Test
    void slotsDoNotCountWhileAServerWithoutQueuesMayLead() {
        Peer plain = peer("agent", false, MemberStatus.ALIVE, Map.of());
        Peer agent = plain.with(plain.member().withTags(new TreeMap<>(Map.of(Member.SLOTS_TAG, "4"))));
        List<Peer> upgraded = List.of(agent, peer("s1", true, MemberStatus.ALIVE, CURRENT));
        List<Peer> mixed = List.of(agent, peer("s1", true, MemberStatus.ALIVE, Map.of()));

        assertThat(FeatureSupport.outlook(upgraded, FeatureSet.NONE).get(0).slots())
                .isEqualTo(4);
        assertThat(FeatureSupport.outlook(mixed, FeatureSet.NONE).get(0).slots())
                .isZero();
        assertThat(FeatureSupport.outlook(mixed, FeatureSet.parse("queues"))
                        .get(0)
                        .slots())
                .isEqualTo(4);
    }

    @Test
    void theListIncludesFeaturesOfLaterVersions() {
        List<Peer> peers = List.of(
                peer("old", true, MemberStatus.ALIVE, Map.of()),
                peer("this", true, MemberStatus.ALIVE, CURRENT),
                peer("later", true, MemberStatus.ALIVE, Map.of(Peer.FEATURES, "node-limits,time-travel")));

        assertThat(FeatureSupport.list(FeatureSet.parse("node-limits,forgotten"), peers, List.of()))
                .hasSize(Feature.values().length + 2)
                .contains(
                        new FeatureStatus("node-limits", "limits to nodes", true, List.of("old")),
                        new FeatureStatus("time-travel", "", false, List.of("old", "this")),
                        new FeatureStatus("forgotten", "", true, List.of("later", "old", "this")));
    }

    @Test
    void anOldServerThatAnnouncesNoRaftIdIsNamedOnce() {
        assertThat(FeatureSupport.serversWithout(
                        Feature.NODE_LIMITS.text(),
                        List.of(peer("s2", true, MemberStatus.ALIVE, Map.of())),
                        List.of(new RaftOperations.Server("s2#b2", "", "", "failed", true))))
                .containsExactly("s2");
    }

    @Test
    void aStartingServerHasItsFeaturesBeforeItAnnouncesItsRaftId() {
        assertThat(FeatureSupport.serversWithout(
                        Feature.NODE_LIMITS.text(),
                        List.of(peer("s2", true, MemberStatus.ALIVE, CURRENT)),
                        List.of(new RaftOperations.Server("s2#b2", "", "", "failed", true))))
                .isEmpty();
    }

    @Test
    void p26EveryServerThatMayComeBackHoldsFeatures() {
        Map<String, String> holds = Map.of(Peer.HOLD_FEATURES, "yes");
        assertThat(FeatureSupport.hold(List.of(
                                peer("down", true, MemberStatus.FAILED, holds),
                                peer("alive", true, MemberStatus.ALIVE, holds),
                                peer("gone", true, MemberStatus.LEFT, holds),
                                peer("agent", false, MemberStatus.ALIVE, holds),
                                peer("plain", true, MemberStatus.ALIVE, CURRENT)))
                        .servers())
                .containsExactly("alive", "down");
    }
}
