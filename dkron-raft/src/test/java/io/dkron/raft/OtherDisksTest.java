package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.gossip.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that come back with a disk that is empty, old, copied, or of another cluster. */
@Tag("slow")
class OtherDisksTest extends SeveralServers {
    private String formerId = "";

    @Test
    void p9AServerThatIsFarBehindOrNewFetchesTheStateBesideTheLog() {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("first", "1"));
        copied("first");
        TestServer behind =
                servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
        behind.stop();
        for (int i = 0; i < 50; i++) {
            committed(leader.put("k" + i, "v".repeat(1000)));
        }
        for (TestServer server : servers) {
            if (server != behind) {
                server.local.orElseThrow().sync();
                server.member().compact(server.member().mark().orElseThrow(), 0);
            }
        }
        behind.start();
        await("the state of the one behind")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> behind.get("k49").isPresent());
        TestServer fresh = server("d").joining().start();
        voters(leader, 4);
        await("the state of the new one")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> fresh.get("k49").isPresent());
        committed(leader.put("last", "1"));
        copied("last");
        long index = leader.store().applied();
        for (TestServer server : servers) {
            await().atMost(10, TimeUnit.SECONDS).until(() -> server.store().applied() >= index);
            assertThat(server.local.orElseThrow().hash())
                    .isEqualTo(leader.local.orElseThrow().hash());
        }
    }

    @Test
    void p9ANewLeaderSendsASnapshotToTheServerThatItNeedsForAMajority() throws Exception {
        startThreeWithOneCommit();
        TestServer behind = servers.get(0);
        TestServer current = servers.get(1);
        behind.stop();
        committed(leader().put("missed", "1"));
        committed(leader().put("last", "1"));
        copied("last");
        current.local.orElseThrow().sync();
        current.member().compact(current.member().mark().orElseThrow(), 0);
        servers.get(2).stop();
        await("no leader")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> current.member().leader().isEmpty());

        behind.start();

        committed(leader().put("later", "1"));
        copied("later");
        assertThat(behind.get("missed")).contains("1");
    }

    @Test
    void p10ACopyOfALivingServersDataIsRefused() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        TestServer copied =
                servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
        copied.stop();
        TestServer copy = server("copy");
        Copies.folder(copied.data, copy.data);
        copied.start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> copied.group().trouble().isEmpty());
        copy.start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> copy.group().trouble().orElse("").contains("is a copy of the other"));
        committed(leader.put("k", "2"));
    }

    @Test
    void p20WhatIsLeftOfAClusterIsRecoveredAsANewOneThatTheOldServersCannotJoin() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        String old = leader.group().clusterId().orElseThrow();
        servers.forEach(TestServer::stop);
        TestServer a = servers.get(0);
        Path peers = a.data.resolve("raft/peers.json");
        Files.writeString(peers, "[{\"id\":\"a\",\"address\":\"127.0.0.1:6868\",\"non_voter\":false}]");
        a.start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        assertThat(peers).doesNotExist();
        assertThat(a.group().clusterId()).isPresent().get().isNotEqualTo(old);
        assertThat(a.get("k")).contains("1");
        committed(a.put("k", "2"));
        servers.get(1).start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.get(1).group().trouble().orElse("").contains("was recovered as"));
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.get(1).told.stream().anyMatch(text -> text.startsWith("fatal")));

        a.stop();
        servers.get(1).stop();
        servers.get(1).start();
        await("it to remember the recovery")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.get(1).group().trouble().orElse("").contains("was recovered as"));
    }

    @Test
    void p20ServersThatJoinARecoveredClusterDoNotCountTheLostOnes() throws Exception {
        TestServer a = server("a").start();
        leader();
        server("b").joining().start();
        server("c").joining().start();
        voters(a, 3);
        committed(a.put("k", "1"));
        copied("k");
        String old = a.group().clusterId().orElseThrow();
        servers.forEach(TestServer::stop);
        gossip.clear();
        recoverWith(a, "a");
        a.start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);
        List<TestServer> added =
                List.of(server("d").joining().start(), server("e").joining().start());
        voters(a, 3);
        committed(a.put("later", "1"));
        copied("later");

        a.kill();

        for (TestServer server : added) {
            assertThat(server.member().members()).map(Maintenance::node).containsExactlyInAnyOrder("a", "d", "e");
            assertThat(gossip.get(server.name).attribute(Peer.PREDECESSOR)).contains(old);
        }
        TestServer next = leader();
        assertThat(next.get("k")).contains("1");
        committed(next.put("k", "2"));
    }

    @Test
    void p20ASurvivorThatStartsWithoutItsPeersFileIsToldToKeepItsData() throws Exception {
        startThreeWithOneCommit();
        TestServer a = servers.get(0);
        TestServer b = servers.get(1);
        a.stop();
        committed(leader().put("missed", "1"));
        copied("missed");
        servers.forEach(TestServer::stop);
        recoverWith(a, "a", "b");
        a.start();
        b.start();
        await().atMost(20, TimeUnit.SECONDS).until(() -> b.told.stream().anyMatch(text -> text.startsWith("fatal")));
        assertThat(b.group().trouble()).get().asString().contains("keep its data", "peers.json");

        b.stop();
        recoverWith(b, "a", "b");
        b.start();

        committed(leader().put("later", "1"));
        copied("later");
        assertThat(a.get("missed")).contains("1");
    }

    @Test
    void p20ALostServerThatStillRunsEndsWhenItHearsOfTheRecovery() throws Exception {
        startThreeWithOneCommit();
        TestServer a = servers.get(0);
        TestServer b = servers.get(1);
        a.stop();
        servers.get(2).stop();
        recoverWith(a, "a");
        a.start();
        await().atMost(20, TimeUnit.SECONDS).until(a::leads);

        b.group().heardOfRecovery(gossip.get("a"));

        await().atMost(60, TimeUnit.SECONDS).until(() -> b.told.stream().anyMatch(text -> text.startsWith("fatal")));
        assertThat(b.group().trouble()).get().asString().contains("without this server");
    }

    private void startThreeWithOneCommit() {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        committed(leader().put("k", "1"));
        copied("k");
    }

    private static void recoverWith(TestServer server, String... names) throws Exception {
        Files.writeString(
                server.data.resolve("raft/peers.json"),
                Stream.of(names)
                        .map("{\"id\":\"%s\",\"address\":\"127.0.0.1\"}"::formatted)
                        .collect(Collectors.joining(",", "[", "]")));
    }

    @Test
    void p20ServersThatWereRenamedAreRecoveredByTheirOldNamesOrTheirNewOnes() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        Map<String, String> last = leader.group().operations().status().servers().stream()
                .collect(Collectors.toMap(s -> Maintenance.node(s.id()), RaftOperations.Server::address));
        Path notes = servers.get(0).data.resolve("raft");
        await("the first server to have noted where the others are")
                .atMost(20, TimeUnit.SECONDS)
                .until(() ->
                        !RaftMembershipFile.peek(notes).orElseThrow().members().containsValue(""));
        servers.forEach(TestServer::stop);
        gossip.clear();
        TestServer x = renamed("a", "x");
        TestServer y = renamed("b", "y");
        writePeers(x, "nobody", last.get("b"), "elsewhere", "127.0.0.1:1");
        x.start();
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> x.group().trouble().orElse("").contains("no member of the cluster is called elsewhere"));
        assertThat(x.group().trouble()).get().asString().contains("a (last at " + last.get("a") + ")", "b (last at ");
        writePeers(x, "a", last.get("a"), "y", last.get("b"));
        writePeers(y, "a", last.get("a"), "y", last.get("b"));
        y.start();
        await("the renamed servers to go on as one cluster")
                .atMost(40, TimeUnit.SECONDS)
                .until(() -> x.leads() || y.leads());
        committed((x.leads() ? x : y).put("k", "2"));
        for (TestServer server : List.of(x, y)) {
            await().atMost(10, TimeUnit.SECONDS)
                    .until(() -> server.get("k").orElse("").equals("2"));
        }
        assertThat(x.group().notices()).singleElement().asString().contains("belongs to node a", "--node-name a");
    }

    private TestServer renamed(String old, String name) throws Exception {
        TestServer server = server(name);
        Files.move(folder.resolve(old), server.data);
        return server;
    }

    private static void writePeers(TestServer server, String a, String atA, String b, String atB) throws Exception {
        Files.writeString(
                server.data.resolve("raft/peers.json"),
                String.format(
                        "[{\"id\":\"%s\",\"address\":\"%s\"},{\"id\":\"%s\",\"address\":\"%s\"}]", a, atA, b, atB));
    }

    @Test
    void p6AServerWithAnOldCopyOfItsDiskSaysSoAndJoinsAsANewOne() throws Exception {
        TestServer old = withAnOldCopy("a", "b", "c");
        TestServer leader = leader();
        await("it to be a new server with all").atMost(40, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(old.get("later19")).isPresent();
            assertThat(leader.group().operations().status().servers())
                    .filteredOn(RaftOperations.Server::voter)
                    .extracting(RaftOperations.Server::id)
                    .hasSize(3)
                    .doesNotContain(formerId);
        });
        assertThat(old.group().notices()).singleElement().asString().contains("is an older copy", "as a new server");
    }

    @Test
    void p6OneOfTwoWithAnOldCopyOfItsDiskSaysSoAndFetchesWhatItLacks() throws Exception {
        TestServer old = withAnOldCopy("a", "b");
        await("it to have all")
                .atMost(40, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(old.get("later19")).isPresent());
        committed(leader().put("more", "1"));
        assertThat(old.group().raftId()).contains(formerId);
        assertThat(old.group().notices()).singleElement().asString().contains("is an older copy", "fetches");
    }

    /** A server that is killed, and started with its disk as it was twenty commits before. */
    private TestServer withAnOldCopy(String... names) throws Exception {
        for (String name : names) {
            server(name).expecting(names.length).start();
        }
        TestServer first = leader();
        committed(first.put("k", "1"));
        copied("k");
        TestServer old = servers.stream().filter(s -> s != first).findFirst().orElseThrow();
        formerId = old.group().raftId().orElseThrow();
        old.stop();
        Path copy = folder.resolve("copy");
        Copies.folder(old.data, copy);
        old.start();
        await().atMost(20, TimeUnit.SECONDS).until(() -> old.group().trouble().isEmpty());
        TestServer leader = leader();
        for (int i = 0; i < 20; i++) {
            committed(leader.put("later" + i, "1"));
        }
        copied("later19");
        await("the others to have heard how far it is")
                .atMost(10, TimeUnit.SECONDS)
                .until(() -> servers.stream()
                        .filter(s -> s != old)
                        .anyMatch(s -> s.group()
                                        .requestHandler()
                                        .about(formerId)
                                        .orElseThrow()
                                        .getReached()
                                >= leader.store().applied()));
        old.kill();
        Folders.delete(old.data);
        Copies.folder(copy, old.data);
        old.start();
        return old;
    }

    @Test
    void p9AStoreAheadOfItsLogJoinsAsANewServer() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            server(name).expecting(3).start();
        }
        TestServer leader = leader();
        committed(leader.put("k", "1"));
        copied("k");
        TestServer ahead = servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
        String oldId = ahead.group().raftId().orElseThrow();
        ahead.stop();
        Folders.delete(ahead.data.resolve("raft/log"));
        ahead.start();
        await().atMost(40, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(leader.group().operations().status().servers())
                                .extracting(RaftOperations.Server::id)
                                .doesNotContain(oldId)
                                .contains(ahead.group().raftId().orElseThrow()));
        committed(leader.put("k2", "1"));
        await().atMost(20, TimeUnit.SECONDS).until(() -> ahead.get("k2").isPresent());
    }
}
