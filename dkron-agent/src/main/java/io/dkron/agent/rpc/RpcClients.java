package io.dkron.agent.rpc;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.core.cluster.Member;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One connection to each member that is called, made at the first call. A call on a connection that broke tries a new
 * one at once, whatever happened before: it fails within {@link #CONNECT_WITHIN} when nobody answers. A call with one
 * answer that was given no deadline has {@link #DEADLINE}. Safe for many threads.
 */
public final class RpcClients implements AutoCloseable {
    /** The deadline of calls without one. */
    public static final Duration DEADLINE = Duration.ofSeconds(30);
    /** The longest wait for a connection. */
    public static final Duration CONNECT_WITHIN = Duration.ofSeconds(3);

    private static final Logger LOG = System.getLogger(RpcClients.class.getName());

    private final Executor executor;
    private final RpcSecurity security;
    private volatile Optional<SslContext> tls;
    private final Map<InetSocketAddress, Connection> connections = new HashMap<>();
    private Optional<MultiThreadIoEventLoopGroup> loop = Optional.empty();
    private boolean closed;

    /** @param keyed whether this node had its key when the connection was made */
    private record Connection(ManagedChannel channel, boolean keyed) {}

    /** Without encryption. @param executor runs what follows an answer */
    public RpcClients(Executor executor) {
        this(executor, RpcSecurity.NONE);
    }

    /** @param executor runs what follows an answer */
    public RpcClients(Executor executor, RpcSecurity security) {
        this.executor = Objects.requireNonNull(executor, "executor");
        this.security = Objects.requireNonNull(security, "security");
        this.tls = security.files().map(TlsFiles::client);
        security.onTlsByKey(key -> tls = Optional.of(key.client()));
    }

    /** Where a member's RPC port is. */
    public static InetSocketAddress address(Member member) {
        return new InetSocketAddress(member.address(), member.rpcPort());
    }

    /**
     * The connection to this member's RPC port. Ask for it with each call, and do not keep it: after a failure another
     * one takes its place, while gRPC's own would refuse calls for up to two minutes.
     */
    public synchronized ManagedChannel channel(InetSocketAddress address) {
        if (closed) {
            throw new IllegalStateException("the node stops");
        }
        boolean keyed = security.hasKey();
        Connection known = connections.get(address);
        if (known != null && known.keyed() == keyed && usable(known.channel())) {
            return known.channel();
        }
        if (known != null) {
            known.channel().shutdown(); // calls under way may end
        }
        ManagedChannel fresh = open(address);
        connections.put(address, new Connection(fresh, keyed));
        return fresh;
    }

    private static boolean usable(ManagedChannel channel) {
        ConnectivityState state = channel.getState(false);
        return state != ConnectivityState.TRANSIENT_FAILURE && state != ConnectivityState.SHUTDOWN;
    }

    private MultiThreadIoEventLoopGroup loop() {
        if (loop.isEmpty()) {
            loop = Optional.of(new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("dkron-rpc-client", true), NioIoHandler.newFactory()));
        }
        return loop.get();
    }

    /** At a limit on processes, the first call could not start this thread, just when other nodes have to take the runs. */
    private void startLoop() {
        try {
            loop().execute(() -> {});
        } catch (OutOfMemoryError e) {
            LOG.log(Level.WARNING, "thread for connections to nodes not started; the next call tries again", e);
        }
    }

    private ManagedChannel open(InetSocketAddress address) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(loop())
                .executor(executor)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(CONNECT_WITHIN.toMillis()))
                .maxInboundMessageSize(RpcServer.MAX_MESSAGE)
                .keepAliveTime(RpcServer.KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(RpcServer.KEEP_ALIVE_WITHIN.toSeconds(), TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry() // the caller decides what may be sent twice
                .intercept(new DefaultDeadline(), Tokens.refusalsLogged(address));
        security.token().ifPresent(token -> builder.intercept(Tokens.shown(token)));
        security.byKey()
                .ifPresent(key -> builder.intercept(
                        new CalleeProof((connection, method) -> key.mayAnswer(address, connection, method))));
        if (tls.isPresent()) {
            builder.sslContext(tls.get());
        } else {
            builder.usePlaintext();
        }
        return builder.build();
    }

    /** Closes the connection to a member that is gone; calls under way may end. */
    public void forget(InetSocketAddress address) {
        Connection connection;
        synchronized (this) {
            connection = connections.remove(address);
        }
        if (connection != null) {
            connection.channel().shutdown();
        }
    }

    /** Takes over who is in the cluster now: closes connections to those that left, and learns who claims to be a server. */
    public void follow(Peers peers) {
        List<Peer> all = peers.all();
        security.byKey().ifPresent(key -> key.claims().follow(all));
        Set<InetSocketAddress> present = all.stream()
                .map(Peer::member)
                .filter(Member::present)
                .map(RpcClients::address)
                .collect(Collectors.toSet());
        List<InetSocketAddress> gone;
        synchronized (this) {
            if (present.size() > 1 && loop.isEmpty() && !closed) {
                startLoop();
            }
            gone = connections.keySet().stream()
                    .filter(address -> !present.contains(address))
                    .toList();
        }
        gone.forEach(this::forget);
    }

    /** Whether a member can be what it says: not if it says that it is a server and was found to have an agent key. */
    public boolean believes(Peer peer) {
        return security.byKey().map(key -> key.claims().believes(peer)).orElse(true);
    }

    /** @param callback runs when {@link #believes} changes for a member; must return at once */
    public void onDisproved(Runnable callback) {
        security.onTlsByKey(key -> key.claims().onDisproved(callback));
    }

    @Override
    public synchronized void close() {
        closed = true;
        connections.values().forEach(connection -> connection.channel().shutdownNow());
        connections.clear();
        loop.ifPresent(l -> l.shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }

    /** Gives a deadline to calls without one: no call waits for ever. */
    private static final class DefaultDeadline implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean endless = options.getDeadline() == null && method.getType() == MethodDescriptor.MethodType.UNARY;
            return next.newCall(
                    method, endless ? options.withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS) : options);
        }
    }
}
