package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.rpc.proto.GroupFoundRequest;
import io.dkron.core.testing.Claims;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who votes: how clusters begin, grow and shrink, and how servers come back. */
@Tag("slow")
class MembershipTest extends SeveralServers {
    @Test
    void p22GrowsFromOneToThreeAndShrinksToOneByLeaving() {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        committed(a.put("one", "1"));
        assertThat(a.group().isLastMember()).as("it never had others").isFalse();
        TestServer b = server("b").joining().start();
        voters(a, 2);
        committed(a.put("two", "2"));
        TestServer c = server("c").joining().start();
        voters(a, 3);
        committed(a.put("three", "3"));
        copied("three");

        assertThat(a.group().leave()).isEqualTo(new RaftOperations.Answer(RaftOperations.Change.DONE, ""));
        a.stop();
        gossip.remove("a");
        TestServer next = leader();
        voters(next, 2);
        committed(next.put("four", "4"));
        TestServer other = next == b ? c : b;
        assertThat(other.group().leave().change()).isEqualTo(RaftOperations.Change.DONE);
        other.stop();
        gossip.remove(other.name);
        voters(next, 1);
        committed(next.put("five", "5"));
        assertThat(next.group().isLastMember()).isTrue();
    }

    @Test
    void aServerThatWasRemovedWhileItWasDownJoinsAsANewOneAtItsNextStart() throws Exception {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        server("b").joining().start();
        TestServer c = server("c").joining().start();
        voters(a, 3);
        String old = c.group().raftId().orElseThrow();
        c.stop();
        assertThat(a.group()
                        .operations()
                        .remove(old)
                        .toCompletableFuture()
                        .join()
                        .change())
                .isEqualTo(RaftOperations.Change.DONE);
        committed(a.put("meanwhile", "1"));

        c.start();

        voters(a, 3);
        copied("meanwhile");
        assertThat(a.group().operations().status().servers())
                .map(RaftOperations.Server::id)
                .doesNotContain(old);
    }

    @Test
    void aRetiredServerKeepsItsVoteUntilItLeavesAndThenStaysOut() throws Exception {
        TestServer a = server("a").start();
        TestServer b = server("b").joining().start();
        voters(a, 2);
        Path retired = Files.createFile(b.data.resolve("retired"));
        b.stop();
        b.start();
        await().atMost(30, TimeUnit.SECONDS).until(() -> b.group().trouble().isEmpty());
        committed(leader().put("both", "1"));
        assertThat(b.group().leave().change()).isEqualTo(RaftOperations.Change.DONE);
        b.stop();

        b.start();

        await().atMost(30, TimeUnit.SECONDS)
                .until(() -> b.group().trouble().orElse("").contains("is retired"));
        voters(a, 1);
        assertThat(b.group().removed()).isTrue();
        assertThat(gossip.get("b").listed().alive()).isFalse();
        Files.delete(retired);
        voters(a, 2);
        assertThat(gossip.get("b").listed().alive()).isTrue();
        await().atMost(30, TimeUnit.SECONDS).until(() -> !b.group().removed());
    }

    @Test
    void p54ACopyAgesOnlyWithoutALeader() throws Exception {
        TestServer a = server("a").start();
        TestServer b = server("b").joining().start();
        voters(a, 2);
        Path marker = a.data.resolve("raft/synced");
        await().atMost(30, TimeUnit.SECONDS).until(() -> Files.exists(marker));
        a.stop();
        b.stop();
        Files.setLastModifiedTime(marker, FileTime.from(Instant.now().minus(Duration.ofDays(2))));

        a.start();
        await().atMost(30, TimeUnit.SECONDS)
                .until(() -> a.group().trouble().orElse("").endsWith("start this server with join"));
        assertThat(a.group().copyAge()).isGreaterThan(Duration.ofDays(1));
        assertThat(a.group().removed()).isFalse();

        b.start();
        await().atMost(30, TimeUnit.SECONDS).until(() -> a.group().copyAge().toHours() == 0);
    }

    @Test
    void p22TheLeadIsHandedToAServerThatIsUpToDate() throws Exception {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        TestServer b = server("b").joining().start();
        voters(a, 2);
        RaftOperations.Answer answer =
                b.group().operations().promote("b").toCompletableFuture().get(20, TimeUnit.SECONDS);
        assertThat(answer).isEqualTo(new RaftOperations.Answer(RaftOperations.Change.DONE, ""));
        await().atMost(10, TimeUnit.SECONDS).until(b::leads);
        committed(b.put("k", "1"));
        assertThat(b.group().confirm()).isTrue();
        assertThat(a.group().confirm()).isFalse();
        await().atMost(10, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(a.get("k")).contains("1"));
    }

    @Tag("F38")
    @Test
    void serversThatExpectEachOtherBeginOneCluster() {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3);
        }
        servers.get(0).start();
        servers.get(1).start();
        await().atMost(10, TimeUnit.SECONDS)
                .until(() -> servers.get(0).group().trouble().orElse("").contains("2 of the 3"));
        servers.get(2).start();
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        assertThat(servers.stream().map(s -> s.group().clusterId()).distinct()).hasSize(1);
    }

    @Tag("F34")
    @Test
    void p10AllServersComeBackWithOtherAddressesAndNothingIsAppliedTwice() {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer first = leader();
        for (int i = 0; i < 20; i++) {
            committed(first.put("k" + i, "v"));
        }
        copied("k19");
        servers.forEach(TestServer::stop);
        servers.forEach(server -> gossip.remove(server.name));
        for (TestServer server : servers) {
            server.raftPort = Claims.port();
            server.rpcPort = Claims.port();
        }
        servers.get(0).start();
        await().atMost(10, TimeUnit.SECONDS)
                .until(() -> servers.get(0).group().trouble().orElse("").contains("1 of 3"));
        servers.get(1).start();
        servers.get(2).start();
        TestServer second = leader();
        committed(second.put("after", "v"));
        copied("after");
        assertThat(servers).allSatisfy(server -> assertThat(server.applied).hasSize(1));
    }

    @Test
    void p10AnEmptyDiskIsANewServerAndTheOldOneIsRemovedFirst() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        TestServer lost = servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
        String oldId = lost.group().raftId().orElseThrow();
        lost.kill();
        Folders.delete(lost.data);
        lost.expect = 0;
        lost.joining().start();
        await("the new one counts, the old one does not")
                .atMost(40, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(leader.group().operations().status().servers())
                                .filteredOn(RaftOperations.Server::voter)
                                .extracting(RaftOperations.Server::id)
                                .hasSize(3)
                                .doesNotContain(oldId)
                                .contains(lost.group().raftId().orElseThrow()));
        await().atMost(10, TimeUnit.SECONDS).until(() -> lost.get("k").isPresent());
    }

    @Test
    void p22AServerThatDiesBeforeItCaughtUpBlocksNobody() {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        TestServer b = server("b").joining();
        b.wire = () -> List.of(new Gag().mute());
        b.start();
        await("both in one channel")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> a.member().present().size() == 2);
        await("two turns of the leader")
                .during(1200, TimeUnit.MILLISECONDS)
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> a.member().voters().size() == 1);
        b.kill();
        committed(a.put("k", "1"));

        b.wire = List::of;
        b.start();
        voters(a, 2);
        committed(a.put("l", "1"));
        await().atMost(10, TimeUnit.SECONDS).until(() -> b.get("l").isPresent());
    }

    @Test
    void p22AServerThatGossipForgotIsRemovedButNeverBelowThree() {
        TestServer leader = leaderOfFour();
        List<TestServer> others = servers.stream().filter(s -> s != leader).toList();
        others.get(0).kill();
        gossip.remove(others.get(0).name);
        voters(leader, 3);
        others.get(1).kill();
        gossip.remove(others.get(1).name);
        await("nobody else is removed")
                .during(1200, TimeUnit.MILLISECONDS)
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> leader.member().members().size() == 3);
        committed(leader.put("l", "1"));
    }

    @Test
    void p22ALeaderThatGossipForgotIsRemovedByTheNextOne() {
        TestServer first = leaderOfFour();

        first.kill();
        gossip.remove(first.name);

        voters(leader(), 3);
    }

    /** Returns once all four take part, so that the loss of one leaves a majority. */
    private TestServer leaderOfFour() {
        for (String name : List.of("a", "b", "c", "d")) {
            server(name).expecting(4).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        await("each to know its role")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.stream().noneMatch(server -> server.told.isEmpty()));
        return leader;
    }

    @Tag("F48")
    @Test
    void aServerStartsFromTheReferenceAfterItsLogWasBoundedBySize() {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        String megabyte = "v".repeat(1 << 20);
        for (int i = 0; i < 28; i++) {
            committed(a.put("k" + i % 2, i + megabyte));
        }
        await("the log is shorter than what was committed")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> a.member().logEntries() < a.member().committed());
        committed(a.put("last", "1"));
        long applied = a.store().applied();
        long hash = a.local.orElseThrow().hash();
        a.kill();

        a.start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        assertThat(a.applied).as("applied again").hasSizeLessThan(2);
        assertThat(a.store().applied()).isGreaterThan(applied);
        assertThat(a.get("k1")).isPresent().get().asString().startsWith("27v");
        assertThat(a.get("last")).contains("1");
        assertThat(hash).isNotZero();
        committed(a.put("after", "1"));
    }

    @Test
    void theProposalOfAServerThatDiedBeginsAClusterOnlyWhenItsMakerIsBack() throws Exception {
        TestServer a = server("a").expecting(3);
        RaftMembershipFile made = RaftMembershipFile.open(a.data.resolve("raft"), "a");
        made.change(membership -> membership.proposing("proposed"));
        TestServer b = server("b").expecting(3).start();
        TestServer c = server("c").expecting(3).start();
        GroupFoundRequest proposal = GroupFoundRequest.newBuilder()
                .setCluster("proposed")
                .setExpect(3)
                .build();
        for (TestServer server : List.of(b, c)) {
            await().atMost(10, TimeUnit.SECONDS)
                    .until(() -> server.group().requestHandler().found(proposal).getAccepted());
        }
        TestServer other = server("d").expecting(3).start();
        await("three are there, but two have given their word")
                .atMost(10, TimeUnit.SECONDS)
                .until(() -> b.group().trouble().orElse("").contains("cluster proposed, which this server accepted"));
        other.stop();
        gossip.remove("d");
        a.start();
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        assertThat(List.of(a, b, c)).allSatisfy(server -> {
            await().atMost(10, TimeUnit.SECONDS).until(() -> server.get("k").isPresent());
            assertThat(server.group().clusterId()).contains("proposed");
        });
    }

    @Test
    void differingExpectationsBeginNoClusterAndNameBothNodes() {
        server("a").expecting(2).start();
        server("b").expecting(3).start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.get(0)
                        .group()
                        .trouble()
                        .orElse("")
                        .contains("bootstrap-expect differs: 2 on node a, 3 on node b"));
        assertThat(servers.get(0).group().clusterId()).isEmpty();
    }

    @Test
    void p10TwoClustersNeverBecomeOne() {
        TestServer a = server("a").start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        TestServer b = server("b").start();
        await().atMost(20, TimeUnit.SECONDS).until(b::leads);
        committed(a.put("k", "a"));
        committed(b.put("k", "b"));
        TestServer c = server("c").joining().start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> c.group().trouble().orElse("").contains("different clusters"));
        assertThat(a.group().operations().status().servers()).hasSize(1);
    }

    @Test
    void p26AServerThatMustNotLeadGetsNoTransfer() {
        Set<String> tooOld = ConcurrentHashMap.newKeySet();
        for (String name : List.of("a", "b", "c")) {
            TestServer server = server(name).joining().expecting(3);
            server.rule = (id, unapplied) ->
                    Optional.of(Maintenance.node(id)).filter(tooOld::contains).map(old -> old + " is too old");
            server.start();
        }
        TestServer first = leader();
        // A founder is a voter before it has connected, and only a connected one can take over.
        committed(first.put("k", "1"));
        copied("k");
        List<TestServer> others = servers.stream().filter(s -> s != first).toList();
        tooOld.add(others.get(0).name);

        assertThat(first.group()
                        .operations()
                        .promote(others.get(0).name)
                        .toCompletableFuture()
                        .join())
                .isEqualTo(
                        new RaftOperations.Answer(RaftOperations.Change.REFUSED, others.get(0).name + " is too old"));
        assertThat(first.group().handOver(Duration.ofSeconds(20))).isTrue();
        await().atMost(30, TimeUnit.SECONDS).until(others.get(1)::leads);
    }
}
