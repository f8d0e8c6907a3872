package io.dkron.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.store.Batch;
import io.dkron.core.store.MemoryStore;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FormatRuleTest {
    private static final String KEY = "dkron/_dkron/leader";
    private static final Map<String, String> GOSSIP = Map.of("old", "queues,tasks", "new", StoreFormat.ANNOUNCEMENT);

    private final MemoryStore store = new MemoryStore();
    private final FormatRule rule = new FormatRule(KEY, () -> store, FormatRuleTest::peer);

    private static Optional<Peer> peer(String name) {
        Member member = new Member(name, name, "127.0.0.1", 1, 2, true, new TreeMap<>(), MemberStatus.ALIVE, "j");
        return Optional.ofNullable(GOSSIP.get(name))
                .map(text -> new Peer(member, 1, Optional.empty(), new TreeMap<>(Map.of(Peer.FEATURES, text))));
    }

    private static Batch with(String format) {
        LeaderRecord record = new LeaderRecord("c", 1, "n", "x", 0, Instant.EPOCH, StoreFormat.parse(format));
        return new Batch().put(KEY, LeaderRecords.JSON.write(record));
    }

    @Test
    void p26BeforeTheMigrationEveryServerMayLead() {
        rule.replaced(0);
        rule.applied(1, with("tasks"), 1);
        assertThat(Stream.of("old", "new", "unknown"))
                .allSatisfy(id -> assertThat(rule.objection(id)).isEmpty());
    }

    @Test
    void p26OnceItHasBegunNoOlderServerMayLead() {
        rule.applied(1, with("format-6,from-5"), 1);
        assertThat(rule.objection("old")).contains("old needs an upgrade: the store has format 6");
        assertThat(rule.objection("new")).isEmpty();
    }

    @Test
    void p26TheStoreTellsTheRuleAfterARestart() {
        store.commit(with("format-6"));
        rule.replaced(1);
        assertThat(rule.objection("old")).isPresent();
    }

    @Test
    void p26AMigrationThatIsOnlyInTheLogCounts() {
        assertThat(rule.objection("old", Stream.of(new Batch(), with("format-6"), with(""))))
                .isPresent();
        assertThat(rule.objection("old")).isEmpty();
    }
}
