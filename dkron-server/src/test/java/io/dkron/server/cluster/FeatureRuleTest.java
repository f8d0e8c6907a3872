package io.dkron.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.feature.FeatureSet;
import io.dkron.core.store.Batch;
import io.dkron.core.store.MemoryStore;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureRuleTest {
    private static final String KEY = "dkron/_dkron/leader";
    private static final Map<String, Map<String, String>> GOSSIP = Map.of(
            "old", Map.of(),
            "new", Map.of(Peer.FEATURES, "a,b"),
            "remembered", Map.of(Peer.FEATURES, "a,b", Peer.UNHEARD, "yes"));

    private final MemoryStore store = new MemoryStore();
    private long now;
    private final FeatureRule rule = new FeatureRule(KEY, () -> store, FeatureRuleTest::peer, () -> now);

    private static Optional<Peer> peer(String name) {
        Member member = new Member(name, name, "127.0.0.1", 1, 2, true, new TreeMap<>(), MemberStatus.ALIVE, "j");
        return Optional.ofNullable(GOSSIP.get(name))
                .map(attributes -> new Peer(member, 1, Optional.empty(), new TreeMap<>(attributes)));
    }

    private static Batch using(String features) {
        LeaderRecord record = new LeaderRecord("c", 1, "n", "x", 0, Instant.EPOCH, FeatureSet.parse(features));
        return new Batch().put(KEY, LeaderRecords.JSON.write(record));
    }

    @Test
    void p26WhileNoFeatureIsInUseEveryServerMayLead() {
        rule.replaced(0);
        rule.applied(1, using(""), 1);
        assertThat(Stream.of("old", "new", "remembered", "unknown"))
                .allSatisfy(id -> assertThat(rule.objection(id)).isEmpty());
    }

    @Test
    void p26AfterTheFirstUseOnlyServersWithTheFeatureMayLead() {
        rule.applied(1, using("b"), 1);
        assertThat(rule.objection("old")).contains("old lacks features that are in use: b");
        assertThat(rule.objection("unknown")).isPresent();
        assertThat(rule.objection("new")).isEmpty();
    }

    @Test
    void p26TheStoreTellsTheRuleAfterARestart() {
        store.commit(using("a"));
        rule.replaced(1);
        assertThat(rule.objection("old")).isPresent();
    }

    @Test
    void p26AUseThatIsOnlyInTheLogCounts() {
        assertThat(rule.objection("old", Stream.of(new Batch(), using("a"), using(""))))
                .isPresent();
        assertThat(rule.objection("old")).isEmpty();
    }

    @Test
    void p26ARememberedAnnouncementCountsOnlyIfGossipStaysSilent() {
        rule.applied(1, using("a"), 1);
        assertThat(rule.objection("remembered")).isPresent();
        now += FeatureRule.GOSSIP_TIMEOUT.toNanos();
        assertThat(rule.objection("remembered")).isEmpty();
    }
}
