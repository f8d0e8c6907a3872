package io.dkron.server.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.cluster.StoreFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MigrationGateTest {
    private static final LeaderRecord STORED =
            new LeaderRecord("c", 1, "s1", "x", 0, Instant.EPOCH, StoreFormat.parse("tasks"));

    private final List<Peer> peers = new ArrayList<>(
            List.of(peer("new", true, MemberStatus.ALIVE, "2.0.0", Peer.FEATURES, StoreFormat.ANNOUNCEMENT)));
    private final List<String> effects = new ArrayList<>();
    private long now;
    private final MigrationGate gate = new MigrationGate(
            () -> peers, servers -> effects.add("transfer " + servers), record -> effects.add("backup"), () -> now);

    private static Peer peer(
            String name, boolean server, MemberStatus status, String version, String attribute, String value) {
        Member member = new Member(
                name, name, "127.0.0.1", 1, 2, server, new TreeMap<>(Map.of("dkron_version", version)), status, "j");
        return new Peer(member, 1, Optional.empty(), new TreeMap<>(Map.of(attribute, value)));
    }

    private static Peer older(String name, MemberStatus status) {
        return peer(name, true, status, "1.0.0", Peer.FEATURES, "tasks");
    }

    private void assertWaitsAfter(Duration pause) {
        now += pause.toNanos();
        assertThatThrownBy(() -> gate.accept(STORED)).isInstanceOf(StoreWriter.OvertakenException.class);
    }

    @Test
    void p26TheLeadershipIsLeftToOlderServersThatAreAlive() {
        peers.addAll(List.of(older("s2", MemberStatus.FAILED), older("s3", MemberStatus.ALIVE)));

        assertWaitsAfter(Duration.ZERO);

        assertThat(effects).containsExactly("transfer [s3]");
    }

    @Test
    void p26NothingElseDelaysTheMigration() {
        peers.addAll(List.of(
                older("failed", MemberStatus.FAILED),
                older("stopping", MemberStatus.LEAVING),
                peer("retired", true, MemberStatus.ALIVE, "1.0.0", Peer.RETIRED, "yes"),
                peer("agent", false, MemberStatus.ALIVE, "1.0.0", Peer.TASKS, "yes"),
                peer("preview", true, MemberStatus.FAILED, "1.0.0-SNAPSHOT", Peer.UNHEARD, "yes")));

        gate.accept(STORED);

        assertThat(effects).containsExactly("backup");
    }

    @Test
    void p26ARememberedServerGetsTimeToBeHeard() {
        peers.add(peer("s2", true, MemberStatus.FAILED, "1.0.0", Peer.UNHEARD, "yes"));
        assertWaitsAfter(Duration.ZERO);

        now += MigrationGate.GOSSIP_TIMEOUT.toNanos();
        gate.accept(STORED);

        assertThat(effects).endsWith("backup");
    }

    @Test
    void p26AnOlderServerThatNeverLeadsDoesNotStopTheCluster() {
        peers.add(older("s2", MemberStatus.ALIVE));
        for (int i = 0; i < MigrationGate.MAX_WAIT.toSeconds(); i++) {
            assertWaitsAfter(Duration.ofSeconds(1));
        }

        now += Duration.ofSeconds(1).toNanos();
        gate.accept(STORED);

        assertThat(effects).containsOnlyOnce("backup").endsWith("backup");
    }

    @Test
    void p26TheTimeInWhichOlderServersLedIsNoWaiting() {
        peers.add(older("s2", MemberStatus.ALIVE));
        for (int restart = 0; restart < 5; restart++) {
            assertWaitsAfter(Duration.ofSeconds(40));
        }
        for (int day = 0; day < 100; day++) {
            assertWaitsAfter(Duration.ofDays(1));
        }

        assertThat(effects).doesNotContain("backup");
    }
}
