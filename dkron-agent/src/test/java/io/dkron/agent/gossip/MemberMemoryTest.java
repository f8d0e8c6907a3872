package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an outage of all nodes a server knows who is still to come, and those find it soon. */
class MemberMemoryTest {
    @TempDir
    Path directory;

    private final Nodes nodes = new Nodes();

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Nodes.Plan server(int starts) {
        return nodes.node("s").server().cluster("x").starts(starts).remembering(directory.resolve("members"));
    }

    private static MemberStatus outlook(Gossip by, String name) {
        return by.named(name).map(p -> p.outlook().status()).orElse(MemberStatus.LEFT);
    }

    @Test
    void whoDidNotLeaveForGoodIsExpectedBackAfterARestartOfAll() {
        Gossip s = server(1).start();
        Gossip killed = nodes.node("killed").join(s).start();
        Gossip stopped = nodes.node("stopped").join(s).start();
        Gossip left = nodes.node("left").join(s).start();
        for (Gossip each : List.of(s, stopped, left)) { // who leaves tells those whom it knows
            soon().until(() -> each.all().size() == 4);
        }
        stopped.leaving(false);
        stopped.close();
        left.leaving(true);
        left.close();
        soon().until(() -> Nodes.seen(s, "stopped") == MemberStatus.LEFT && Nodes.seen(s, "left") == MemberStatus.LEFT);
        assertThat(outlook(s, "stopped")).isEqualTo(MemberStatus.FAILED);
        assertThat(outlook(s, "left")).isEqualTo(MemberStatus.LEFT);
        killed.kill();
        s.close();

        Gossip again = server(2).start();
        assertThat(again.all()).extracting(p -> p.member().name()).containsExactly("killed", "s", "stopped");
        assertThat(Nodes.seen(again, "killed")).isEqualTo(MemberStatus.FAILED);
        assertThat(outlook(again, "killed")).isEqualTo(MemberStatus.NONE);
        nodes.node("killed").starts(2).join(again).start();
        soon().until(() -> outlook(again, "killed") == MemberStatus.ALIVE);
        assertThat(outlook(again, "stopped")).isEqualTo(MemberStatus.NONE);

        assertThat(again.forget("stopped")).isEqualTo(Gossip.Forgotten.DONE);
        soon().untilAsserted(() -> {
            assertThat(again.named("stopped")).isEmpty();
            assertThat(nodes.reaped).contains("s forgot stopped");
        });
    }

    @Test
    void replaceableAgentsThatAreGoneStayKnownToLaterServersAndAfterARestartOfAll() {
        Gossip s = server(1).start();
        Gossip killed = nodes.node("killed").replaceable().join(s).start();
        Gossip left = nodes.node("left").replaceable().join(s).start();
        soon().until(() -> s.all().size() == 3 && left.all().size() == 3);
        left.leaving(true);
        left.close();
        soon().until(() -> outlook(s, "left") == MemberStatus.LEFT);
        killed.kill();

        Gossip later = nodes.node("later").server().join(s).start();
        soon().untilAsserted(() -> assertThat(replaceable(later)).containsExactly("killed FAILED", "left LEFT"));

        later.close();
        s.close();
        server(2).start().close();
        assertThat(replaceable(server(3).start())).containsExactly("killed NONE", "left LEFT");
    }

    private static Stream<String> replaceable(Gossip by) {
        return by.all().stream()
                .map(Peer::outlook)
                .filter(Member::isReplaceable)
                .map(member -> member.name() + " " + member.status().name());
    }

    @Test
    void aFileThatMakesNoSenseIsNoReasonNotToStart() throws IOException {
        Files.writeString(directory.resolve("members"), "nonsense");
        assertThat(server(1).start().all()).hasSize(1);
    }

    @Test
    void whoFindsNobodyTriesAgainLongBeforeTheInterval() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Gossip early =
                nodes.node("early").joinPorts(port).retry(Duration.ofHours(1)).start();
        soon().until(() -> !early.joined());
        Gossip late = nodes.node("late").port(port).start();
        soon().until(() -> Nodes.seen(late, "early") == MemberStatus.ALIVE);
    }

    /** Saves what a server remembers after it met a member at that address. */
    private Path met(String address) {
        Path file = directory.resolve(address);
        MemberRecord self = record("s", "10.0.0.7");
        try (MemberMemory memory = MemberMemory.open(Optional.of(file), "s", 0)) {
            memory.keep(self, Optional.of("x"), List.of(self, record("a", address)), 0);
        }
        return file;
    }

    private static MemberRecord record(String name, String address) {
        Member member =
                new Member(name, name, address, 8946, 6868, false, new TreeMap<>(), MemberStatus.ALIVE, "journal");
        return new MemberRecord(
                new Peer(member, 1, Optional.of("x"), new TreeMap<>()), 1, 1, 1, Optional.empty(), false, 0);
    }

    @Test
    void itTellsBeforeTheStartWhetherMembersCameOverANetwork() {
        assertThat(RememberedMembers.onNetwork(directory.resolve("none"))).isFalse();
        assertThat(RememberedMembers.onNetwork(met("127.0.0.2"))).isFalse();
        assertThat(RememberedMembers.onNetwork(met("10.0.0.8"))).isTrue();
    }
}
