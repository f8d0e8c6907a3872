package io.dkron.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dkron.agent.gossip.Gossip;
import io.dkron.agent.gossip.GossipConfig;
import io.dkron.agent.gossip.GossipHost;
import io.dkron.agent.gossip.LeaderClaim;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.rpc.RemoteMember;
import io.dkron.agent.rpc.ReportService;
import io.dkron.agent.rpc.RpcClients;
import io.dkron.agent.rpc.RpcSecurity;
import io.dkron.agent.rpc.RpcServer;
import io.dkron.agent.run.TestNode;
import io.dkron.agent.time.ClockService;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.Settings;
import io.dkron.core.execution.RunReport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent with an agent key, in a cluster with a true server and one that only says it is. */
@Tag("slow")
class AgentKeyNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Fence FENCE = new Fence("c", 4);
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
    private static final String AGENT_KEY = RpcSecurity.agentKey(KEY).text();

    @TempDir
    Path directory;

    private final ScheduledThreadPoolExecutor workers = new ScheduledThreadPoolExecutor(12);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        workers.shutdownNow();
    }

    private <T extends AutoCloseable> T opened(T part) {
        open.push(part);
        return part;
    }

    private static Settings settings(String key, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(
                Map.of("bind-addr", "127.0.0.1:0", "rpc-port", "0", "encrypt", key, "retry-interval", "200ms"));
        all.put("profile", "local");
        all.putAll(more);
        return Settings.from(name -> Optional.ofNullable(all.get(name.substring("dkron.".length()))))
                .orThrow();
    }

    /** A node that says it leads. */
    private final class Leader implements GossipHost {
        private final List<RunReport> taken = new CopyOnWriteArrayList<>();
        private final RpcClients clients;
        private final Gossip gossip;

        Leader(String name, String key, long term, Map<String, String> more) throws IOException {
            Settings settings = settings(key, more);
            RpcSecurity security = RpcSecurity.of(Optional.empty(), key);
            clients = opened(new RpcClients(workers, security));
            RpcServer rpc = opened(RpcServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    List.of(
                            new ClockService(InstantSource.system(), InstantSource.system()),
                            new ReportService((node, reports) -> {
                                taken.addAll(reports);
                                return Optional.empty();
                            })),
                    workers,
                    security));
            Member member = new Member(
                    name + "-id",
                    name,
                    "127.0.0.1",
                    0,
                    rpc.port(),
                    true,
                    new TreeMap<>(Map.of("dkron_server", "true")),
                    MemberStatus.ALIVE,
                    "j");
            Peer self = new Peer(member, 1, Optional.of("c"), new TreeMap<>(Map.of(Peer.RPC_TLS, "key")));
            gossip = opened(Gossip.start(GossipConfig.from(settings), self, this));
            opened(gossip.onChange(() -> clients.follow(gossip)));
            clients.onDisproved(gossip::judgeAgain);
            gossip.claim(Optional.of(new LeaderClaim(new Fence("c", term), member.id())));
        }

        String port() {
            return "127.0.0.1:" + gossip.self().member().port();
        }

        /** A node that joins can have its welcome before the other side lists it. */
        RemoteMember member(String name) {
            Member found = await("the leader to know " + name)
                    .atMost(PATIENCE)
                    .until(() -> gossip.named(name), Optional::isPresent)
                    .orElseThrow()
                    .member();
            return new RemoteMember(clients.channel(RpcClients.address(found)), Duration.ofSeconds(10));
        }

        @Override
        public void fatal(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void reaped(Peer peer) {}

        @Override
        public boolean believes(Peer peer) {
            return clients.believes(peer);
        }
    }

    private void ranAndReported(Leader leader, String text) {
        leader.taken.clear();
        assertThat(leader.member("a1")
                        .run(FENCE, List.of(TestNode.shell("echo " + text)))
                        .toCompletableFuture()
                        .join()
                        .answer()
                        .orElseThrow())
                .allMatch(answer -> answer.accepted());
        await("the report")
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(leader.taken).extracting(TestNode::text).contains(text + "\n"));
    }

    @Test
    void itWorksForTheServerAndNotForOneThatHasNoMoreThanItself() throws IOException {
        Leader server = new Leader("s1", KEY, FENCE.term(), Map.of());
        PlainAgent agent = new PlainAgent(
                settings(
                        AGENT_KEY,
                        Map.of(
                                "node-name",
                                "a1",
                                "data-dir",
                                directory.toString(),
                                "plugins-dir",
                                directory.resolve("plugins").toString(),
                                "join",
                                server.port())),
                new NodeData.Identity("a1-id", 1),
                "1.2.3",
                code -> {});
        agent.start();
        opened(agent);
        await("the agent to be ready")
                .atMost(PATIENCE)
                .until(() -> agent.notReady().isEmpty());
        ranAndReported(server, "first");

        Leader liar = new Leader("liar", AGENT_KEY, 99, Map.of("join", server.port()));
        await("the agent to see through it")
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(agent.members()).anySatisfy(peer -> {
                    assertThat(peer.member().name()).isEqualTo("liar");
                    assertThat(peer.saysItIsServer()).isFalse();
                }));
        ranAndReported(server, "second");
        assertThat(liar.taken).isEmpty();
        assertThat(liar.member("a1")
                        .run(new Fence("c", 99), List.of(TestNode.shell("echo third")))
                        .toCompletableFuture()
                        .join()
                        .failure())
                .hasValueSatisfying(failure -> assertThat(failure.handedOver()).isFalse());
    }
}
