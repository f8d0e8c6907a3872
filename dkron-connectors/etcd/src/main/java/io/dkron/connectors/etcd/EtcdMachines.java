package io.dkron.connectors.etcd;

import io.dkron.core.pem.ReloadingTls;
import io.dkron.core.store.MachineAddress;
import io.dkron.core.store.StoreException;
import io.dkron.core.store.StoreRequest;
import io.grpc.CallCredentials;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * The machines of one etcd cluster, tried in turn. A call goes to the machine that answered last. It goes on to the
 * next one only if it certainly had no effect, or may be repeated. Uses at most three threads. Safe for many threads.
 */
final class EtcdMachines implements AutoCloseable {
    /** Maximum size of an answer in bytes; more than the largest transaction returns. */
    private static final int LARGEST_ANSWER = 32 << 20;

    private static final Duration LONGEST_END = Duration.ofSeconds(2);
    /** The time between two keep-alive pings. etcd closes connections that send them more often. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    private static final System.Logger LOG = System.getLogger(EtcdMachines.class.getName());

    private final List<EtcdMachine> machines;
    private final EtcdLogin login;
    private final Duration timeout;
    private final EventLoopGroup events;
    private final ExecutorService callbacks;
    private volatile int preferred;
    private volatile boolean closed;

    private EtcdMachines(
            List<EtcdMachine> machines,
            EtcdLogin login,
            Duration timeout,
            EventLoopGroup events,
            ExecutorService callbacks) {
        this.machines = List.copyOf(machines);
        this.login = login;
        this.timeout = timeout;
        this.events = events;
        this.callbacks = callbacks;
    }

    /** @throws StoreException if a TLS file cannot be used */
    static EtcdMachines open(List<MachineAddress> addresses, StoreRequest request) {
        Optional<SslContext> tls =
                addresses.stream().anyMatch(MachineAddress::tls) ? Optional.of(tls(request.tls())) : Optional.empty();
        EventLoopGroup events = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("dkron-etcd-io", true), NioIoHandler.newFactory());
        ThreadPoolExecutor callbacks = new ThreadPoolExecutor(
                2,
                2,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("dkron-etcd", true),
                (task, pool) -> task.run()); // tasks that arrive after the end
        callbacks.allowCoreThreadTimeOut(true);
        List<EtcdMachine> machines = new ArrayList<>();
        for (MachineAddress address : addresses) {
            NettyChannelBuilder builder = UnderscoreResolver.channelTo(address)
                    .eventLoopGroup(events)
                    .channelType(NioSocketChannel.class)
                    .executor(callbacks)
                    .offloadExecutor(callbacks)
                    .maxInboundMessageSize(LARGEST_ANSWER)
                    .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
                    .keepAliveTimeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                            request.timeout().toMillis());
            ManagedChannel channel = address.tls()
                    ? builder.sslContext(tls.orElseThrow()).build()
                    : builder.usePlaintext().build();
            machines.add(new EtcdMachine(address.toString(), channel));
        }
        EtcdLogin login = new EtcdLogin(request.username(), request.password());
        return new EtcdMachines(machines, login, request.timeout(), events, callbacks);
    }

    private static SslContext tls(StoreRequest.Tls files) {
        SSLContext context = ReloadingTls.of(files, Files::readAllBytes, LOG).context();
        ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2);
        return new JdkSslContext(
                context,
                true,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                http2,
                ClientAuth.NONE,
                null,
                false);
    }

    /** The deadline of calls that begin now. */
    Deadline deadline() {
        return Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Whether half of the time is over. */
    boolean isLate(Deadline deadline) {
        return deadline.timeRemaining(TimeUnit.MILLISECONDS) < timeout.toMillis() / 2;
    }

    /** @param repeatable whether it may be sent twice */
    <Q, A> A call(MethodDescriptor<Q, A> method, Q request, boolean repeatable, Deadline deadline) throws EtcdFailure {
        int first = preferred;
        Set<String> reasons = new LinkedHashSet<>();
        int tries = machines.size() + 1; // one more for the first machine: its connection may just have been closed
        int index = first;
        while (true) {
            if (closed) {
                throw EtcdFailure.closed(toString());
            }
            try {
                A answer = ask(machines.get(index), method, request, part(index, tries, deadline));
                preferred = index;
                return answer;
            } catch (EtcdFailure e) {
                reasons.add(e.getMessage());
                tries--;
                boolean gone =
                        e.kind() == EtcdFailure.Kind.NOT_SENT || (e.kind() == EtcdFailure.Kind.LOST && !e.isTooLarge());
                boolean again = gone && (repeatable || e.kind() == EtcdFailure.Kind.NOT_SENT);
                if (gone) {
                    preferred = (index + 1) % machines.size();
                }
                if (!again || tries == 0 || deadline.isExpired()) {
                    throw e.with(String.join("; ", reasons));
                }
                index = (index + 1) % machines.size();
            }
        }
    }

    /**
     * The deadline for one machine: all the time that is left if it is connected, else a share that leaves time for the
     * next ones.
     */
    private Deadline part(int index, int tries, Deadline deadline) {
        if (tries <= 1 || machines.size() == 1 || machines.get(index).isConnected()) {
            return deadline;
        }
        long left = deadline.timeRemaining(TimeUnit.MILLISECONDS);
        return deadline.minimum(Deadline.after(Math.max(50, left / tries), TimeUnit.MILLISECONDS));
    }

    private <Q, A> A ask(EtcdMachine machine, MethodDescriptor<Q, A> method, Q request, Deadline deadline)
            throws EtcdFailure {
        Optional<CallCredentials> token = login.token(machine, deadline);
        try {
            return machine.call(method, request, token, deadline);
        } catch (EtcdFailure e) {
            if (e.kind() != EtcdFailure.Kind.TOKEN || !login.isAsked()) {
                throw e;
            }
            login.forget(token);
            return machine.call(method, request, login.token(machine, deadline), deadline);
        }
    }

    /** Running calls fail, and the threads end. */
    @Override
    public void close() {
        closed = true;
        machines.forEach(EtcdMachine::close);
        try {
            for (EtcdMachine machine : machines) {
                machine.awaitEnd(LONGEST_END);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        events.shutdownGracefully(0, LONGEST_END.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(LONGEST_END.toMillis());
        callbacks.shutdown();
    }

    @Override
    public String toString() {
        return String.join(", ", machines.stream().map(EtcdMachine::address).toList());
    }
}
