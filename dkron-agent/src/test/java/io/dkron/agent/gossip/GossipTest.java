package io.dkron.agent.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.HostPort;
import io.dkron.core.testing.Claims;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GossipTest {
    private final Nodes nodes = new Nodes();

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aNodeAloneKnowsItselfAndHasJoined() {
        Gossip a = nodes.node("a").start();

        assertThat(a.all()).extracting(p -> p.member().name()).containsExactly("a");
        assertThat(a.joined()).isTrue();
        assertThat(a.self().member().port()).isPositive();
        assertThat(a.lead()).isEmpty();
    }

    @Test
    void membersLearnOfEachOtherAndOfEachOthersChanges() {
        Gossip a = nodes.node("a").server().cluster("x").start();
        Gossip b = nodes.node("b").join(a).start();
        Gossip c = nodes.node("c").attribute(Peer.HTTP_ADDRESS, "h:1").join(b).start();

        soon().untilAsserted(() -> {
            for (Gossip each : new Gossip[] {a, b, c}) {
                assertThat(each.all()).extracting(p -> p.member().name()).containsExactly("a", "b", "c");
                assertThat(each.joined()).isTrue();
                assertThat(each.cluster()).contains("x");
            }
        });
        assertThat(a.named("c").orElseThrow().attributes()).containsEntry(Peer.HTTP_ADDRESS, "h:1");
        assertThat(a.named("c").orElseThrow().member().journalId()).isEqualTo("journal-c");

        c.update(p -> p.with(Map.of("k", "v")).inCluster("x"));
        soon().untilAsserted(() -> assertThat(a.named("c").orElseThrow())
                .returns(Map.of("k", "v"), Peer::attributes)
                .returns(Optional.of("x"), Peer::clusterId));
    }

    @Test
    void aClaimOfTheLeadReachesAllAndTheHigherTermCounts() {
        Gossip a = nodes.node("a").server().cluster("x").start();
        Gossip b = nodes.node("b").server().cluster("x").join(a).start();
        a.claim(Optional.of(new LeaderClaim(new Fence("x", 3), "id-a")));
        soon().untilAsserted(
                        () -> assertThat(b.leader().map(p -> p.member().name())).contains("a"));

        b.claim(Optional.of(new LeaderClaim(new Fence("x", 4), "id-b")));
        soon().untilAsserted(() -> assertThat(a.lead()).contains(new LeaderClaim(new Fence("x", 4), "id-b")));

        b.claim(Optional.empty());
        soon().untilAsserted(() -> assertThat(b.lead().map(LeaderClaim::node)).contains("id-a"));
        a.claim(Optional.empty());
        soon().untilAsserted(() -> assertThat(b.lead()).isEmpty());
    }

    @Test
    void aKilledNodeIsFailedAndAliveAgainWhenItComesBack() {
        Gossip a = nodes.node("a").start();
        Gossip b = nodes.node("b").join(a).start();
        Gossip c = nodes.node("c").join(a).start();
        soon().untilAsserted(() -> assertThat(Nodes.seen(b, "c")).isEqualTo(MemberStatus.ALIVE));
        int port = c.self().member().port();

        c.kill();
        soon().untilAsserted(() -> {
            assertThat(Nodes.seen(a, "c")).isEqualTo(MemberStatus.FAILED);
            assertThat(Nodes.seen(b, "c")).isEqualTo(MemberStatus.FAILED);
        });

        nodes.node("c").starts(2).port(port).join(a).start();
        soon().untilAsserted(() -> {
            assertThat(Nodes.seen(a, "c")).isEqualTo(MemberStatus.ALIVE);
            assertThat(Nodes.seen(b, "c")).isEqualTo(MemberStatus.ALIVE);
        });
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void whoWasCutOffAndTookAllForFailedIsNotBelievedByThoseWhoHearThem() {
        GossipTiming patient = new GossipTiming(
                Duration.ofMillis(100), Duration.ofSeconds(20), Duration.ofSeconds(1), Duration.ofSeconds(1));
        Gossip a = nodes.node("a").timing(patient).start();
        Gossip b = nodes.node("b").timing(patient).join(a).start();
        Gossip c = nodes.node("c").timing(patient).join(a).start();
        soon().untilAsserted(() -> {
            assertThat(Nodes.seen(a, "c")).isEqualTo(MemberStatus.ALIVE);
            assertThat(Nodes.seen(b, "c")).isEqualTo(MemberStatus.ALIVE);
            assertThat(Nodes.seen(c, "b")).isEqualTo(MemberStatus.ALIVE);
        });
        Set<MemberStatus> seenByB = ConcurrentHashMap.newKeySet();
        b.onChange(() -> seenByB.add(Nodes.seen(b, "c")));

        MemberRecord before = a.conversation().present("id-c").orElseThrow();
        a.conversation().failed(before, "no sign of life");

        // It may be alive again before anybody could see that it was not: that shows by the time of the change.
        soon().until(() -> a.conversation()
                        .present("id-c")
                        .filter(now -> now.since() != before.since())
                        .isPresent()
                && Nodes.seen(a, "c") == MemberStatus.ALIVE);
        assertThat(seenByB).containsExactly(MemberStatus.ALIVE);
    }

    @Test
    void aNodeThatLeavesIsLeavingThenLeft() {
        Gossip a = nodes.node("a").start();
        Gossip b = nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(Nodes.seen(a, "b")).isEqualTo(MemberStatus.ALIVE));

        b.leaving(true);
        soon().untilAsserted(() -> assertThat(Nodes.seen(a, "b")).isEqualTo(MemberStatus.LEAVING));
        b.close();
        soon().untilAsserted(() -> assertThat(Nodes.seen(a, "b")).isEqualTo(MemberStatus.LEFT));
    }

    @Test
    void aFailedMemberCanBeForgottenEverywhere() {
        Gossip a = nodes.node("a").start();
        Gossip b = nodes.node("b").join(a).start();
        Gossip c = nodes.node("c").join(a).start();
        soon().untilAsserted(() -> assertThat(b.all()).hasSize(3));
        assertThat(a.forget("c")).isEqualTo(Gossip.Forgotten.ALIVE);
        assertThat(a.forget("nobody")).isEqualTo(Gossip.Forgotten.UNKNOWN);

        c.kill();
        soon().untilAsserted(() -> assertThat(Nodes.seen(a, "c")).isEqualTo(MemberStatus.FAILED));
        assertThat(a.forget("c")).isEqualTo(Gossip.Forgotten.DONE);
        soon().untilAsserted(() -> {
            assertThat(a.all()).hasSize(2);
            assertThat(b.all()).hasSize(2);
            assertThat(nodes.reaped).contains("a forgot c", "b forgot c");
        });
    }

    @Test
    void aFailedMemberIsReapedAfterTheReconnectTimeout() {
        Gossip a = nodes.node("a").reconnectTimeout(Duration.ofSeconds(1)).start();
        Gossip b = nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        b.kill();

        soon().untilAsserted(() -> assertThat(nodes.reaped).containsExactly("a forgot b"));
        assertThat(a.all()).hasSize(1);
    }

    @Test
    void theOwnAddressInTheListIsHarmless() {
        Gossip a = nodes.node("a").port(Claims.port()).start();
        int own = Claims.port();
        Gossip b = nodes.node("b")
                .port(own)
                .join(
                        new HostPort("localhost", own),
                        new HostPort("127.0.0.1", a.self().member().port()))
                .start();

        soon().untilAsserted(() -> assertThat(b.all()).hasSize(2));
        assertThat(nodes.fatal).isEmpty();
    }

    @Tag("F39")
    @Test
    void joiningIsRepeatedUntilSomebodyIsThere() {
        int later = Claims.port();
        Gossip b = nodes.node("b").joinPorts(later).start();
        assertThat(b.joined()).isFalse();
        nodes.node("a").port(later).start();

        soon().untilAsserted(() -> assertThat(b.joined()).isTrue());
        soon().untilAsserted(() -> assertThat(b.all()).hasSize(2));
    }

    @Test
    void usedUpTriesEndTheNode() {
        nodes.node("b").joinPorts(Claims.port()).retryMax(2).start();

        soon().untilAsserted(() -> assertThat(nodes.fatal).anyMatch(text -> text.contains("--retry-max")));
    }

    @Test
    void P23aSecondNodeOfALivingName_isRefused() {
        Gossip a = nodes.node("a").start();
        Gossip b = nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        Gossip twin = nodes.node("b").id("other").join(a).start();

        soon().untilAsserted(() -> assertThat(nodes.fatal).anyMatch(text -> text.startsWith("b/other/")));
        assertThat(Nodes.seen(a, "b")).isEqualTo(MemberStatus.ALIVE);
        assertThat(a.named("b").orElseThrow().member().id()).isEqualTo("id-b");
        assertThat(twin.all()).hasSize(1);
        assertThat(b.all()).hasSize(2);
        assertThat(nodes.fatal).hasSize(1);
    }

    @Test
    void P26aPreviewStaysOutsideAndEndsOnlyANodeThatHasMetNobody() {
        Gossip a = nodes.node("a").server().start();
        nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        Gossip alone = nodes.node("alone").server().start();

        nodes.node("old").server().preview().join(a, alone).start();

        soon().untilAsserted(() -> assertThat(nodes.fatal)
                .singleElement()
                .asString()
                .startsWith("alone/")
                .contains("the node old runs a preview", "Stop all nodes"));
        assertThat(a.all()).hasSize(2);
        assertThat(alone.all()).hasSize(1);
    }

    @Test
    void P23aNodeWithAnEmptyDiskTakesTheNameOfItsDeadPredecessor() {
        Gossip a = nodes.node("a").start();
        Gossip b = nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        b.kill();
        nodes.node("b").id("reborn").join(a).start();

        soon().untilAsserted(() -> assertThat(a.named("b").orElseThrow().member())
                .returns("reborn", m -> m.id())
                .returns(MemberStatus.ALIVE, m -> m.status()));
        assertThat(nodes.fatal).isEmpty();
    }

    @Tag("F35")
    @Test
    void P23aLaterStartOfTheSameNodeReplacesAFormerThatIsGone() {
        Gossip a = nodes.node("a").start();
        Gossip former = nodes.node("b").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        former.kill();
        Gossip again = nodes.node("b").starts(2).join(a).start();

        soon().untilAsserted(() -> assertThat(a.named("b").orElseThrow())
                .returns(2L, Peer::starts)
                .returns(again.self().member().port(), p -> p.member().port()));
        assertThat(nodes.fatal).isEmpty();
        assertThat(Nodes.seen(a, "b")).isEqualTo(MemberStatus.ALIVE);
    }

    @Test
    void P23clonesAreRefusedWhileTheirOriginalAnswers() {
        GossipTiming patient = GossipTiming.of("lan", 10);
        Gossip a = nodes.node("a").timing(patient).start();
        Gossip b = nodes.node("b").timing(patient).join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));

        List<Gossip> clones = List.of(
                nodes.node("b").starts(2).join(a).start(),
                nodes.node("renamed").id("id-b").starts(3).join(a).start(),
                nodes.node("direct").id("id-b").starts(4).join(b).start());

        soon().untilAsserted(() -> assertThat(nodes.fatal).hasSize(3));
        assertThat(nodes.fatal)
                .noneMatch(text -> text.startsWith("b/id-b/1: "))
                .allMatch(text -> text.contains("empty its data directory"));
        assertThat(a.named("b")).contains(b.self());
        assertThat(clones).allMatch(clone -> clone.all().size() == 1);
    }

    @Test
    void P23ofTwoPartitionsWithOneNameTheLaterStartEnds() {
        Gossip a = nodes.node("a").start();
        nodes.node("same").id("first").join(a).start();
        soon().untilAsserted(() -> assertThat(a.all()).hasSize(2));
        Gossip c = nodes.node("c").start();
        nodes.node("same").id("second").join(c).start();
        soon().untilAsserted(() -> assertThat(c.all()).hasSize(2));

        Gossip bridge = nodes.node("bridge").join(a, c).start();
        soon().untilAsserted(() -> assertThat(nodes.fatal).anyMatch(text -> text.startsWith("same/second/")));
        soon().untilAsserted(() -> {
            assertThat(a.named("same").orElseThrow().member().id()).isEqualTo("first");
            assertThat(c.named("same").orElseThrow().member().id()).isEqualTo("first");
            assertThat(bridge.all()).hasSize(4);
        });
        assertThat(nodes.fatal).noneMatch(text -> text.startsWith("same/first/"));
    }

    @Test
    void P23membersOfTwoClustersAreNeverMerged() {
        Gossip a = nodes.node("a").server().cluster("x").start();
        Gossip b = nodes.node("b").server().cluster("y").join(a).start();
        Gossip c = nodes.node("c").join(b).start();
        soon().untilAsserted(() -> assertThat(c.cluster()).contains("y"));
        Gossip d = nodes.node("d").join(a).start();
        soon().untilAsserted(() -> assertThat(d.cluster()).contains("x"));

        soon().untilAsserted(() ->
                assertThat(a.all()).extracting(p -> p.member().name()).containsExactly("a", "d"));
        soon().untilAsserted(() ->
                assertThat(b.all()).extracting(p -> p.member().name()).containsExactly("b", "c"));
    }

    @Test
    void P20agentsFollowARecoveredCluster() {
        Gossip agent = nodes.node("agent").cluster("old").start();
        Gossip server = nodes.node("server")
                .server()
                .cluster("new")
                .attribute(Peer.PREDECESSOR, "old")
                .join(agent)
                .start();

        soon().untilAsserted(() -> assertThat(server.all()).hasSize(2));
        soon().untilAsserted(() -> assertThat(agent.all()).hasSize(2));
        agent.update(p -> p.inCluster("new"));
        soon().untilAsserted(() ->
                assertThat(server.named("agent").orElseThrow().clusterId()).contains("new"));
    }

    @Test
    void P20anAgentThatHasMetALostServerStillFollowsTheRecoveredCluster() {
        Gossip agent = nodes.node("agent").start();
        nodes.node("a-lost").server().cluster("old").join(agent).start();
        soon().untilAsserted(() -> assertThat(agent.cluster()).contains("old"));

        nodes.node("z-recovered")
                .server()
                .cluster("new")
                .attribute(Peer.PREDECESSOR, "old")
                .join(agent)
                .start();

        soon().untilAsserted(() -> assertThat(agent.cluster()).contains("new"));
    }

    @Test
    void P20aLostServerLearnsThatItsClusterWasRecovered() {
        Gossip recovered = nodes.node("recovered")
                .server()
                .cluster("new")
                .attribute(Peer.PREDECESSOR, "old")
                .start();
        nodes.node("stranger").server().cluster("other").join(recovered).start();
        nodes.node("lost").server().cluster("old").join(recovered).start();

        soon().untilAsserted(() -> assertThat(nodes.superseded).containsOnly("lost"));
    }

    @Test
    void changesAreToldOnceAtTheBeginningAndAfterEachChange() throws Exception {
        Gossip a = nodes.node("a").start();
        AtomicInteger calls = new AtomicInteger();
        try (AutoCloseable watch = a.onChange(calls::incrementAndGet)) {
            soon().untilAtomic(calls, org.hamcrest.Matchers.greaterThanOrEqualTo(1));
            int before = calls.get();
            a.update(p -> p.with(Map.of("x", "y")));
            soon().untilAtomic(calls, org.hamcrest.Matchers.greaterThan(before));
        }
    }

    @Test
    void aStoppedServerThatJoinsNobodyIsFoundAgain() {
        Gossip server = nodes.node("s").server().start();
        int port = server.self().member().port();
        List<Gossip> agents = List.of(
                nodes.node("a").join(server).start(),
                nodes.node("b").join(server).start());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> agents.stream().allMatch(agent -> agent.all().size() == 3));
        server.leaving(false);
        server.close();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> agents.stream().noneMatch(agent -> Nodes.seen(agent, "s") == MemberStatus.ALIVE));

        Gossip again = nodes.node("s").server().port(port).starts(2).start();

        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        Nodes.seen(again, "a") == MemberStatus.ALIVE && Nodes.seen(again, "b") == MemberStatus.ALIVE);
    }
}
