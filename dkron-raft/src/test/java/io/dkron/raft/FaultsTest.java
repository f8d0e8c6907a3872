package io.dkron.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dkron.agent.gossip.Peer;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.LocalStore;
import io.dkron.raft.jgroups.SlowVotes;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FaultsTest {
    @TempDir
    Path folder;

    private final Map<String, Peer> gossip = TestPeers.nobody();
    private final List<TestServer> servers = new ArrayList<>();
    private final List<Path> mounted = new ArrayList<>();

    @AfterEach
    void stopAll() throws Exception {
        servers.forEach(TestServer::close);
        for (Path disk : mounted) {
            run("umount", disk.toString());
        }
    }

    private void three(UnaryOperator<LocalStore> disks) {
        for (String name : List.of("a", "b", "c")) {
            TestServer server = new TestServer(name, folder, gossip).expecting(3);
            server.disk = disks;
            servers.add(server.start());
        }
        allThere();
    }

    /** Two may elect a leader before the third is there; with one of the two at fault there were no majority. */
    private void allThere() {
        for (TestServer server : servers) {
            await("all at " + server.name)
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> server.group()
                                    .serverState()
                                    .member()
                                    .map(member -> member.present().size())
                                    .orElse(0)
                            == 3);
        }
    }

    private TestServer leader() {
        await("one leader")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> servers.stream().filter(TestServer::leads).count() == 1);
        return servers.stream().filter(TestServer::leads).findFirst().orElseThrow();
    }

    private TestServer follower(TestServer leader) {
        return servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
    }

    private static boolean stopped(TestServer server) {
        return server.told.stream().anyMatch(news -> news.startsWith("stopped"));
    }

    /** A disk whose answers to batches can be changed, for each server by itself. */
    private static UnaryOperator<LocalStore> disk(
            Map<LocalStore, AtomicBoolean> switches, UnaryOperator<LocalStore.Settled> change) {
        return store -> {
            AtomicBoolean on = new AtomicBoolean();
            switches.put(store, on);
            return (LocalStore) Proxy.newProxyInstance(
                    LocalStore.class.getClassLoader(),
                    new Class<?>[] {LocalStore.class},
                    (proxy, method, arguments) -> {
                        Object answer;
                        try {
                            answer = method.invoke(store, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                        if (on.get() && answer instanceof List<?> list) {
                            return list.stream()
                                    .map(each -> change.apply((LocalStore.Settled) each))
                                    .toList();
                        }
                        return answer;
                    });
        };
    }

    @Test
    void p8AServerThatCannotApplyStopsAndTheOthersGoOn() {
        Map<LocalStore, AtomicBoolean> switches = new ConcurrentHashMap<>();
        three(disk(
                switches,
                settled -> new LocalStore.Settled(new CommitResult.Failed("the disk is full"), settled.hash())));
        TestServer leader = leader();
        TestServer full = follower(leader);
        assertThat(leader.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        switches.get(full.local.orElseThrow()).set(true);
        assertThat(leader.put("b", "1")).isInstanceOf(CommitResult.Committed.class);
        await().atMost(20, TimeUnit.SECONDS).until(() -> stopped(full));
        assertThat(full.group().trouble()).isPresent().get().asString().contains("the disk is full");
        assertThat(full.store().health().up()).isFalse();
        othersCommit(full);
    }

    @Test
    void p6AServerWhoseStoreCouldNotBeWrittenTakesPartAgainByItself() {
        Map<LocalStore, AtomicBoolean> switches = new ConcurrentHashMap<>();
        three(disk(
                switches,
                settled -> new LocalStore.Settled(new CommitResult.Failed("the disk is full"), settled.hash())));
        TestServer leader = leader();
        TestServer full = follower(leader);
        switches.get(full.local.orElseThrow()).set(true);
        assertThat(leader.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        await().atMost(20, TimeUnit.SECONDS).until(() -> stopped(full));
        othersCommit(full);
        switches.get(full.local.orElseThrow()).set(false);
        awaitBack(full, "c");
        leader.kill();
        assertThat(leader().put("d", "1")).as("with its vote").isInstanceOf(CommitResult.Committed.class);
    }

    @Test
    void aServerThatStopsOfDamageDoesNotPromiseToContinue() {
        String damage = "dkron.store: damaged";
        AtomicBoolean found = new AtomicBoolean();
        TestServer server = new TestServer("a", folder, gossip);
        server.disk = store -> (LocalStore) Proxy.newProxyInstance(
                LocalStore.class.getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) -> switch (found.get() ? method.getName() : "") {
                    case "damage" -> Optional.of(damage);
                    case "apply" -> List.of(new LocalStore.Settled(new CommitResult.Failed(damage), 0));
                    default -> method.invoke(store, arguments);
                });
        servers.add(server.start());
        assertThat(leader().put("a", "1")).isInstanceOf(CommitResult.Committed.class);

        found.set(true);
        assertThat(server.group().notices()).containsExactly(damage);
        assertThat(server.group().storeDamaged()).isTrue();
        assertThat(server.put("b", "1").toString()).contains(damage);

        await().atMost(20, TimeUnit.SECONDS).until(() -> stopped(server));
        assertThat(server.told).anyMatch(news -> news.contains(damage)).noneMatch(news -> news.contains("by itself"));
    }

    @Test
    void aStoreTooDamagedToOpenIsReportedUntilItIsMovedAway() throws Exception {
        Path file = Files.createDirectories(folder.resolve("a/store")).resolve("dkron.store");
        Files.writeString(file, "noise");
        TestServer server = new TestServer("a", folder, gossip);
        servers.add(server.start());

        await().atMost(20, TimeUnit.SECONDS).until(server.group()::storeDamaged);
        assertThat(server.group().notices()).singleElement().asString().contains(file + ": damaged");

        Files.delete(file);
        await().atMost(30, TimeUnit.SECONDS)
                .until(() -> server.leads() && !server.group().storeDamaged());
    }

    private static void awaitBack(TestServer server, String key) {
        await(server.name + " to take part again").atMost(40, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(server.group().trouble()).isEmpty();
            assertThat(server.get(key)).isPresent();
        });
    }

    /** Every file that a server writes lies on it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void p6AFullDiskEndsNothingForGood(int count) throws Exception {
        for (String name : List.of("a", "b", "c").subList(0, count)) {
            Path disk = Files.createDirectories(folder.resolve(name));
            assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=24m", "tmpfs", disk.toString()), "may not mount");
            mounted.add(disk);
            servers.add(new TestServer(name, folder, gossip).expecting(count));
        }
        servers.forEach(TestServer::start);
        TestServer full = leader();
        assertThat(full.put("before", "1")).isInstanceOf(CommitResult.Committed.class);
        Path filler = full.data.resolve("filler");
        run("sh", "-c", "cat /dev/zero > " + filler);
        List<String> acknowledged = new ArrayList<>();
        for (int i = 0; !stopped(full); i++) {
            assertThat(i).as("writes on a full disk").isLessThan(10_000);
            if (full.put("k" + i, "v".repeat(2000)) instanceof CommitResult.Committed) {
                acknowledged.add("k" + i);
            }
        }
        assertThat(full.group().trouble())
                .get()
                .asString()
                .contains("No space left on device", full.data.toString(), "0 of 24 MB free");
        assertThat(full.store().get("before")).as("read meanwhile").isPresent();
        if (count > 1) {
            othersCommit(full);
        }
        Files.delete(filler);
        await("somebody to lead, and the full one to take part")
                .atMost(40, TimeUnit.SECONDS)
                .until(() -> full.group().trouble().isEmpty()
                        && servers.stream().filter(TestServer::leads).count() == 1);
        assertThat(leader().put("after", "1")).isInstanceOf(CommitResult.Committed.class);
        awaitBack(full, "after");
        assertThat(acknowledged)
                .allSatisfy(key -> assertThat(full.get(key)).as(key).isPresent());
        assertThat(full.get("before")).contains("1");
    }

    private static boolean run(String... command) throws Exception {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void p8AFollowerWhoseStoreDiffersFromTheLeadersStops() {
        Map<LocalStore, AtomicBoolean> switches = new ConcurrentHashMap<>();
        three(disk(switches, settled -> new LocalStore.Settled(settled.result(), settled.hash() + 1)));
        TestServer leader = leader();
        TestServer wrong = follower(leader);
        assertThat(leader.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        switches.get(wrong.local.orElseThrow()).set(true);
        assertThat(leader.put("b", "1")).isInstanceOf(CommitResult.Committed.class);
        await().atMost(20, TimeUnit.SECONDS).until(() -> stopped(wrong));
        assertThat(wrong.group().trouble()).isPresent().get().asString().contains("differs from the leader's");
        othersCommit(wrong);
    }

    /** One of them leads, perhaps after an election. */
    private void othersCommit(TestServer stopped) {
        await("a commit without " + stopped.name)
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> servers.stream()
                        .filter(server -> server != stopped)
                        .anyMatch(server -> server.put("c", "1") instanceof CommitResult.Committed));
    }

    @Test
    void aLeaderThatNobodyHearsGivesUpThoughItIsInEveryView() {
        Map<String, Gag> gags = new ConcurrentHashMap<>();
        for (String name : List.of("a", "b", "c")) {
            TestServer server = new TestServer(name, folder, gossip).expecting(3);
            server.wire = () -> List.of(gags.computeIfAbsent(name, n -> new Gag()));
            servers.add(server.start());
        }
        allThere();
        TestServer gagged = leader();
        assertThat(gagged.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        gags.get(gagged.name).mute();
        gags.get(gagged.name).deaf = true;
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> gagged.group().trouble().orElse("").contains("no majority answered it for 3 s"));
        assertThat(gagged.member().present()).as("the view").hasSize(3);
        TestServer next = leader();
        assertThat(next).isNotSameAs(gagged);
        assertThat(next.put("b", "1")).isInstanceOf(CommitResult.Committed.class);
        gags.get(gagged.name).mute = false;
        gags.get(gagged.name).deaf = false;
        await().atMost(20, TimeUnit.SECONDS).until(() -> gagged.get("b").isPresent());
        assertThat(gagged.group().trouble()).isEmpty();
    }

    @Test
    void twoWhoseDisksAreSlowerThanTheirTurnsElectOneOfThem() {
        for (String name : List.of("a", "b", "c")) {
            TestServer server = new TestServer(name, folder, gossip).expecting(3);
            server.wire = () -> List.of(new SlowVotes(Duration.ofMillis(300)));
            servers.add(server.start());
        }
        allThere();
        TestServer killed = leader();
        assertThat(killed.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        killed.kill();
        TestServer next = leader();
        assertThat(next.put("b", "1")).isInstanceOf(CommitResult.Committed.class);
    }

    @Test
    void aLeaderWithoutAMajorityCommitsNothingAndSaysSo() {
        three(store -> store);
        TestServer leader = leader();
        assertThat(leader.put("a", "1")).isInstanceOf(CommitResult.Committed.class);
        servers.stream().filter(s -> s != leader).forEach(TestServer::kill);
        CommitResult result = leader.put("b", "1");
        assertThat(result).isInstanceOfAny(CommitResult.Unknown.class, CommitResult.Failed.class);
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> leader.group().trouble().orElse("").contains("1 of 3 are up, 2 are needed"));
        CommitResult later = leader.put("c", "1");
        assertThat(later).isInstanceOf(CommitResult.Failed.class);
        assertThat(leader.group().confirm()).isFalse();
        servers.stream().filter(s -> s != leader).forEach(TestServer::start);
        assertThat(leader().put("d", "1")).isInstanceOf(CommitResult.Committed.class);
    }
}
