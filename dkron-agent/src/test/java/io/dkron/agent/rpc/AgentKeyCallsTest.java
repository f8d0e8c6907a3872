package io.dkron.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.agent.gossip.Encryption;
import io.dkron.agent.gossip.Peer;
import io.dkron.agent.rpc.proto.LeaveRequest;
import io.dkron.agent.rpc.proto.LeaveResponse;
import io.dkron.agent.rpc.proto.MemberGrpc;
import io.dkron.agent.rpc.proto.OperatorGrpc;
import io.dkron.agent.rpc.proto.RaftRequest;
import io.dkron.agent.rpc.proto.RaftResponse;
import io.dkron.agent.rpc.proto.ReportRequest;
import io.dkron.agent.rpc.proto.ServerGrpc;
import io.dkron.core.cluster.Fence;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.config.AgentKey;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What nodes with an agent key can do, and what they cannot. */
class AgentKeyCallsTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
    private static final String AGENT = RpcSecurity.agentKey(KEY).text();
    private static final String OTHER_AGENT =
            RpcSecurity.agentKey("ZmVkY2JhOTg3NjU0MzIxMA==").text();

    private final ExecutorService workers = Executors.newFixedThreadPool(4);
    private final AtomicInteger served = new AtomicInteger();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        workers.shutdownNow();
    }

    private static RpcSecurity key(String key) {
        return RpcSecurity.of(Optional.empty(), key);
    }

    /** A node that offers one call of each kind. */
    private InetSocketAddress node(RpcSecurity security) {
        RpcServer server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(
                        new ReportService((name, reports) -> {
                            served.incrementAndGet();
                            return Optional.empty();
                        }),
                        new MemberGrpc.MemberImplBase() {
                            @Override
                            public void leave(LeaveRequest request, StreamObserver<LeaveResponse> observer) {
                                served.incrementAndGet();
                                MemberService.answer(observer, LeaveResponse::getDefaultInstance);
                            }
                        },
                        new OperatorGrpc.OperatorImplBase() {
                            @Override
                            public void raft(RaftRequest request, StreamObserver<RaftResponse> observer) {
                                served.incrementAndGet();
                                MemberService.answer(observer, RaftResponse::getDefaultInstance);
                            }
                        }),
                workers,
                security);
        open.add(server);
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port());
    }

    private static void report(Channel node) {
        ServerGrpc.newBlockingStub(node)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .report(ReportRequest.newBuilder().setNode("overheard-name").build());
    }

    private static void order(Channel node) {
        MemberGrpc.newBlockingStub(node)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .leave(LeaveRequest.getDefaultInstance());
    }

    private static void govern(Channel node) {
        OperatorGrpc.newBlockingStub(node)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .raft(RaftRequest.getDefaultInstance());
    }

    private static Status.Code ended(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    private Status.Code call(String key, InetSocketAddress node, Consumer<Channel> call) {
        try (RpcClients clients = new RpcClients(workers, key(key))) {
            return ended(() -> call.accept(clients.channel(node)));
        }
    }

    /** Computed by another program; released nodes have them. */
    @Test
    void whatFollowsFromAKeyNeverChanges() {
        AgentKey made = RpcSecurity.agentKey(KEY);
        assertThat(made.text())
                .isEqualTo("agent-t6ESv2v6zwRTnSo5wiHoz2iOrGeGNR_9AbIrkVSe-zw0SXm3Y-Cl7NasE2UhXnhL"
                        + "IASkmaDw_bIgPNHMm33sK5INjIECwTh79k7pMcYSqQM");
        assertThat(Base64.getEncoder().encodeToString(made.gossip())).isEqualTo("t6ESv2v6zwRTnSo5wiHozw==");
        assertThat(HexFormat.of().formatHex(made.servers()))
                .isEqualTo("2004a499a0f0fdb2203cd1cc9b7dec2b920d8c8102c1387bf64ee931c612a903");
        assertThat(HexFormat.of().formatHex(ClusterCertificate.of(made.secret()).publicKey()))
                .isEqualTo("ea2d80a1b3f523899c7528674cfd1a6ef30726a9fa6d460d82c19850f91828cf");
    }

    @Test
    void itsGossipIsThatOfTheClusterAndItHasNothingForRaft() {
        assertThat(Encryption.of(AGENT).derive(Encryption.GOSSIP))
                .hasValueSatisfying(key -> assertThat(key)
                        .isEqualTo(Encryption.of(KEY).derive(Encryption.GOSSIP).orElseThrow()));
        assertThatThrownBy(() -> Encryption.of(AGENT).protocol("raft")).isInstanceOf(IllegalStateException.class);
        assertThat(key(AGENT).token()).isEmpty();
        assertThat(key(AGENT).toString()).doesNotContain(AGENT);
    }

    @Test
    void anAgentReportsToServersAndCanDoNothingElseThere() {
        InetSocketAddress server = node(key(KEY));
        assertThat(call(AGENT, server, AgentKeyCallsTest::report)).isEqualTo(Status.Code.OK);
        assertThat(served).hasValue(1);
        assertThat(call(AGENT, server, AgentKeyCallsTest::order)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(call(AGENT, server, AgentKeyCallsTest::govern)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(call(OTHER_AGENT, server, AgentKeyCallsTest::report)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(served).hasValue(1);
    }

    @Test
    void anAgentTakesOrdersFromServersAlone() {
        InetSocketAddress agent = node(key(AGENT));
        assertThat(call(KEY, agent, AgentKeyCallsTest::order)).isEqualTo(Status.Code.OK);
        assertThat(served).hasValue(1);
        assertThat(call(AGENT, agent, AgentKeyCallsTest::order)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(call(OTHER_AGENT, agent, AgentKeyCallsTest::order)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(call("", agent, AgentKeyCallsTest::order)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(served).hasValue(1);
    }

    @Test
    void whatIsMeantForServersIsNotSentToAnAgent() {
        InetSocketAddress agent = node(key(AGENT));
        for (String caller : List.of(KEY, AGENT)) {
            assertThat(call(caller, agent, AgentKeyCallsTest::report)).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        assertThat(call(KEY, agent, AgentKeyCallsTest::govern)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(served).hasValue(0);
    }

    private static Peer peer(String name, int rpcPort, boolean server, Optional<String> tls) {
        TreeMap<String, String> tags = new TreeMap<>(Map.of("dkron_server", Boolean.toString(server)));
        Member member = new Member(name, name, "127.0.0.1", 1, rpcPort, false, tags, MemberStatus.ALIVE, "");
        TreeMap<String, String> attributes = new TreeMap<>();
        tls.ifPresent(kind -> attributes.put(Peer.RPC_TLS, kind));
        return new Peer(member, 1, Optional.empty(), attributes);
    }

    @Test
    void anAgentThatSaysItIsAServerGetsNoOrders() throws Exception {
        InetSocketAddress node = node(key(AGENT));
        Peer self = peer("self", 1, true, Optional.of("key"));
        try (RpcClients clients = new RpcClients(workers, key(KEY))) {
            clients.follow(
                    new KnownPeers(List.of(self, peer("a1", node.getPort(), false, Optional.of(Peer.AGENT_KEY)))));
            assertThat(ended(() -> order(clients.channel(node)))).isEqualTo(Status.Code.OK);
            Peer liar = peer("a1", node.getPort(), true, Optional.of("key"));
            AtomicInteger found = new AtomicInteger();
            clients.onDisproved(found::incrementAndGet);
            clients.follow(new KnownPeers(List.of(self, liar)));
            assertThat(clients.believes(liar)).isTrue();
            assertThat(ended(() -> order(clients.channel(node)))).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(clients.believes(liar)).isFalse();
            assertThat(clients.believes(new Peer(liar.member(), 2, Optional.empty(), liar.attributes())))
                    .as("started again, perhaps with another key")
                    .isTrue();
            RemoteMember.Reply<List<io.dkron.agent.run.RunAnswer>> reply = new RemoteMember(
                            clients.channel(node), Duration.ofSeconds(10))
                    .run(new Fence("c", 1), List.of())
                    .toCompletableFuture()
                    .get(20, TimeUnit.SECONDS);
            assertThat(reply.failure())
                    .hasValueSatisfying(
                            failure -> assertThat(failure.handedOver()).isFalse());
            assertThat(found).as("told once").hasValue(1);
        }
        assertThat(served).hasValue(1);
    }
}
