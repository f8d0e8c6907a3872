package io.dkron.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.node.NodeData;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.core.access.Caller;
import io.dkron.core.access.Origin;
import io.dkron.core.backup.RestoreOptions;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.TcpProxy;
import io.dkron.core.testing.Claims;
import io.dkron.server.FakeAgent;
import io.dkron.server.ForwardingStore;
import io.dkron.server.Server;
import io.dkron.server.ServerParts;
import io.dkron.server.leader.Engines;
import io.dkron.server.lease.LeaseElection;
import io.dkron.server.lease.Nonces;
import io.dkron.server.service.job.JobService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that share a store which others operate, with gossip and RPC on loopback. */
@Tag("slow")
class SharedClusterTest {
    private static final Layout LAYOUT = Layout.json("dkron");

    @TempDir
    Path folder;

    private final MemoryStore store = new MemoryStore();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Node::stop);
    }

    @Test
    void P3oneOfManyLeadsAndAllShowTheSame() {
        Node a = node("a");
        Node b = node("b");
        Node c = node("c");
        Node leader = awaitLeader(nodes);
        long term = leader.server.cluster().term();
        b.save("by-b");
        a.save("by-a");
        c.save("by-c");
        for (Node node : nodes) {
            await(node.name)
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> node.names().equals(List.of("by-a", "by-b", "by-c")));
            assertThat(node.server.cluster().term()).isEqualTo(term);
        }
        leader.save("more");
        leader.delete("by-a");
        for (Node node : nodes) {
            await(node.name)
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> node.names().equals(List.of("by-b", "by-c", "more")));
        }
    }

    @Test
    void P3aLeaderThatStopsIsFollowedAtOnceAndNothingIsLost() {
        node("a");
        node("b");
        Node first = awaitLeader(nodes);
        first.save("kept");
        long term = first.server.cluster().term();
        List<Node> others = nodes.stream().filter(n -> n != first).toList();
        others.forEach(n -> await(n.name).atMost(20, TimeUnit.SECONDS).until(() -> n.knows(2)));
        first.stop();
        Node second = awaitLeader(others);
        assertThat(second.server.cluster().term()).isEqualTo(term + 1);
        assertThat(second.names()).containsExactly("kept");
        second.save("more");
    }

    @Test
    void P3aLeaderThatLosesTheStoreIsReplacedAndComesBackAsAFollower() {
        node("a");
        node("b");
        Node first = awaitLeader(nodes);
        Node other = nodes.stream().filter(n -> n != first).findFirst().orElseThrow();
        await().atMost(20, TimeUnit.SECONDS).until(() -> other.knows(2));
        first.away = true;
        await("the other to lead after the silence")
                .atMost(40, TimeUnit.SECONDS)
                .until(() -> other.server.cluster().leads());
        other.save("meanwhile");
        assertThat(first.cluster.copyAge())
                .as("P54: it has been without the store for most of the silence")
                .isGreaterThan(LeaseElection.BEAT);
        first.away = false;
        nodes.forEach(node -> await(node.name + " to be current")
                .atMost(40, TimeUnit.SECONDS)
                .until(() -> node.cluster.copyAge().compareTo(LeaseElection.BEAT) < 0));
        await("the first to follow")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> !first.server.cluster().leads() && first.names().equals(List.of("meanwhile")));
        assertThat(other.server.cluster().leads()).isTrue();
    }

    /** As with very many jobs, or a distant store. */
    @Test
    void P3aLeaderKeepsTheLeadWhileItReadsForLongerThanTheSilence() {
        node("a");
        node("b");
        Node first = awaitLeader(nodes);
        node("c");
        nodes.forEach(n -> await(n.name).atMost(60, TimeUnit.SECONDS).until(() -> n.knows(3)));
        long term = first.server.cluster().term();
        List<Node> others = nodes.stream().filter(n -> n != first).toList();
        others.forEach(n -> n.slowTakeovers = true);
        first.stop();
        Node next = awaitLeader(others);
        assertThat(next.slowReads).as("slow reads that the takeover left").hasValue(0);
        next.save("kept");
        assertThat(next.server.cluster().term()).isEqualTo(term + 1);
    }

    @Test
    void P3serversThatOnlyReachTheStoreDoNotTakeTheLeadInTurns() {
        node("a");
        node("b");
        nodes.forEach(n -> await(n.name).atMost(60, TimeUnit.SECONDS).until(() -> n.knows(2)));
        nodes.forEach(n -> n.way.refuse());
        nodes.forEach(n -> await(n.name + " to miss the other")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> n.server.cluster().members().stream().anyMatch(m -> !m.alive())));
        LeaderRecord before = lead();
        await("a leadership that lasts for three commits")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> {
                    LeaderRecord now = lead();
                    return now.sequence() >= 3 + (now.term() == before.term() ? before.sequence() : 0);
                });
        assertThat(lead().term()).isLessThanOrEqualTo(before.term() + 2);
        awaitLeader(nodes).save("kept");
    }

    @Test
    void P26aServerWithAnOlderFormatSaysSoAndLeavesTheRecordAlone() {
        LeaderRecord later = new LeaderRecord(
                "cluster", 3, "later", LeaderRecord.NOBODY, 7, Instant.EPOCH, StoreFormat.parse("format-99"));
        store.commit(new Batch().put(LAYOUT.keys().leader(), LeaderRecords.JSON.write(later)));

        Node a = node("a");

        await().atMost(30, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(a.server.cluster().readiness().reasons())
                        .anyMatch(reason -> reason.contains("the store has format 99")));
        assertThat(lead()).isEqualTo(later);
    }

    @Test
    void P27aRestoreWhoseServerIsGoneIsFinishedByAnother() throws IOException {
        node("a");
        node("b");
        node("c");
        Node first = awaitLeader(nodes);
        nodes.forEach(n -> await(n.name).atMost(60, TimeUnit.SECONDS).until(() -> n.knows(3)));
        List<Node> others = nodes.stream().filter(n -> n != first).toList();
        Node follower = others.get(0);
        follower.save("kept");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        follower.server.backups().write(backup, Origin.of(Caller.SYSTEM));
        follower.save("meanwhile");
        store.fates(() ->
                store.get(LAYOUT.keys().copying()).isPresent() ? MemoryStore.Fate.FAILED : MemoryStore.Fate.NORMAL);

        assertThatThrownBy(() -> follower.restore(backup.toByteArray())).hasMessageContaining("was interrupted");
        first.stop();
        store.fates(() -> MemoryStore.Fate.NORMAL);
        for (Node node : others) {
            await(node.name)
                    .atMost(60, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(node.server.cluster().readiness().reasons())
                                    .anyMatch(reason -> reason.contains("restore of a backup is not finished")));
        }

        follower.restore(backup.toByteArray());

        others.get(1).save("more");
        for (Node node : others) {
            await(node.name).atMost(60, TimeUnit.SECONDS).untilAsserted(() -> {
                assertThat(node.names()).containsExactly("kept", "more");
                assertThat(node.server.cluster().readiness().reasons()).isEmpty();
            });
        }
    }

    private LeaderRecord lead() {
        return LeaderRecords.JSON.read(
                store.get(LAYOUT.keys().leader()).orElseThrow().value());
    }

    @Test
    void aServerThatWasAloneLeadsAgainAtOnceAfterARestart() {
        Node first = node("a");
        awaitLeader(nodes);
        first.save("kept");
        first.stop();
        nodes.clear();
        Node again = node("a");
        awaitLeader(nodes);
        assertThat(again.names()).containsExactly("kept");
        assertThat(again.server.cluster().term()).isEqualTo(2);
    }

    @Test
    void P3aLeaderThatHasNothingToCommitBeats() {
        Node only = node("a");
        awaitLeader(nodes);
        long version = store.get(LAYOUT.keys().leader()).orElseThrow().version();
        await("a beat")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> store.get(LAYOUT.keys().leader()).orElseThrow().version() > version);
        assertThat(only.server.cluster().term()).isEqualTo(1);
    }

    private static Request request() {
        return Request.system(UUID.randomUUID().toString(), false);
    }

    private Node node(String name) {
        Node node = new Node(name);
        nodes.add(node);
        node.start();
        return node;
    }

    private static Node awaitLeader(List<Node> some) {
        await("a leader")
                .atMost(40, TimeUnit.SECONDS)
                .until(() ->
                        some.stream().filter(n -> n.server.cluster().leads()).count() == 1);
        return some.stream().filter(n -> n.server.cluster().leads()).findFirst().orElseThrow();
    }

    /** One server. */
    private final class Node {
        private final String name;
        private final int gossip = Claims.port();
        private final TcpProxy way = new TcpProxy("127.0.0.1:" + gossip);
        private final ExecutorService workers = Executors.newCachedThreadPool();
        private final ScheduledExecutorService later = Executors.newScheduledThreadPool(2);
        private final RpcClients clients = new RpcClients(workers);
        private final AtomicLong slowReads = new AtomicLong();
        private volatile boolean away;
        private volatile boolean slowTakeovers;
        private boolean stopped;
        private Server server;
        private SharedCluster cluster;

        private Node(String name) {
            this.name = name;
        }

        private void start() {
            Map<String, String> given = new HashMap<>();
            given.put("dkron.node-name", name);
            given.put("dkron.server", "true");
            given.put("dkron.backend", "etcd");
            given.put("dkron.bind-addr", "127.0.0.1:" + gossip);
            given.put("dkron.advertise-addr", way.machine());
            given.put("dkron.data-dir", folder.resolve(name).toString());
            given.put("dkron.profile", "local");
            nodes.stream()
                    .filter(n -> n != this)
                    .findFirst()
                    .ifPresent(n -> given.put("dkron.retry-join", n.way.machine()));
            Settings settings =
                    Settings.from(key -> Optional.ofNullable(given.get(key))).orThrow();
            try {
                Path data = Files.createDirectories(folder.resolve(name));
                cluster = new SharedCluster(new SharedCluster.Parts(
                        new Cut(),
                        LAYOUT.keys().leader(),
                        Nonces.open(
                                data.resolve("leads"), () -> UUID.randomUUID().toString()),
                        new GossipedCluster.Contact(GossipConfig.from(settings), clients, reason -> {}),
                        task -> new Thread(task).start()));
                server = new Server(new ServerParts(
                        settings,
                        new NodeData.Identity(name + "-id", System.nanoTime()),
                        "1.0.0",
                        cluster,
                        new FakeAgent().serving(Claims.port(), workers),
                        (wanted, node, layout) ->
                                Engines.leader(wanted, node, layout, new ScheduleTimetables(ZoneOffset.UTC)),
                        workers,
                        workers,
                        task -> new Thread(task).start(),
                        Thread::new,
                        later,
                        later,
                        code -> {}));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            server.start();
        }

        private boolean knows(int members) {
            return server.cluster().members().size() == members
                    && server.cluster().leader().isPresent();
        }

        private List<String> names() {
            return Stream.of("by-a", "by-b", "by-c", "kept", "meanwhile", "more")
                    .filter(job -> server.jobs().find(new JobName(job)).isPresent())
                    .toList();
        }

        private void save(String job) {
            await("save of " + job + " at " + name)
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> server.jobs()
                                    .save(
                                            request(),
                                            JobDefinition.named(job)
                                                    .schedule("@manually")
                                                    .executor("shell")
                                                    .build(),
                                            List.of(),
                                            Condition.NONE,
                                            JobService.SaveMode.STORE)
                                    .toCompletableFuture()
                                    .get(20, TimeUnit.SECONDS)
                            instanceof Outcome.Saved);
        }

        private void restore(byte[] backup) throws IOException {
            RestoreOptions replace = new RestoreOptions(true, false, false, false, Origin.of(Caller.SYSTEM));
            server.backupRestores().restore(new ByteArrayInputStream(backup), Long.MAX_VALUE, replace);
        }

        private void delete(String job) {
            Outcome outcome = server.jobs()
                    .delete(request(), new JobName(job), Condition.NONE, false)
                    .toCompletableFuture()
                    .orTimeout(20, TimeUnit.SECONDS)
                    .join();
            assertThat(outcome).isInstanceOf(Outcome.Deleted.class);
        }

        private void stop() {
            if (!stopped) {
                stopped = true;
                server.stop();
                way.close();
                clients.close();
                workers.shutdownNow();
                later.shutdownNow();
            }
        }

        /** The way to the store, which can be cut for this node alone. */
        private final class Cut extends ForwardingStore {
            private Cut() {
                super(store);
            }

            @Override
            public Optional<Entry> get(String key) {
                reach();
                return super.get(key);
            }

            @Override
            public Page list(String prefix, String after, int limit) {
                reach();
                if (slowReads.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                    CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS))
                            .join(); // the fault itself
                }
                return super.list(prefix, after, limit);
            }

            @Override
            public CommitResult commit(Batch batch) {
                CommitResult result = away ? new CommitResult.Failed("cut off") : super.commit(batch);
                if (slowTakeovers && result instanceof CommitResult.Committed && raisesTerm(batch)) {
                    slowReads.set(LeaseElection.SILENCE.toSeconds() / 2 + 1);
                }
                return result;
            }

            private static boolean raisesTerm(Batch batch) {
                return batch.writes()
                        .getOrDefault(LAYOUT.keys().leader(), Optional.empty())
                        .filter(record -> LeaderRecords.JSON.read(record).sequence() == 0)
                        .isPresent();
            }

            @Override
            public Health health() {
                return away ? Health.down("cut off") : super.health();
            }

            private void reach() {
                if (away) {
                    throw new StoreException("cut off");
                }
            }
        }
    }
}
