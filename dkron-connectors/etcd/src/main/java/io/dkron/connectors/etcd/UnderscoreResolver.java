package io.dkron.connectors.etcd;

import io.dkron.core.store.MachineAddress;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Resolves a host name with an underscore, which gRPC's own resolver refuses. gRPC asks again after each failure. */
final class UnderscoreResolver extends NameResolver {
    private static final String SCHEME = "dkron-etcd";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    private final String host;
    private final int port;
    private final Args args;
    private Listener2 listener;

    private UnderscoreResolver(String host, int port, Args args) {
        this.host = host;
        this.port = port;
        this.args = args;
    }

    /** A channel to any address. It needs an offload executor. */
    static NettyChannelBuilder channelTo(MachineAddress address) {
        return address.hasUnderscore()
                ? NettyChannelBuilder.forTarget(SCHEME + ":///" + address)
                : NettyChannelBuilder.forAddress(address.host(), address.port());
    }

    /** Without the port, which gRPC would take for a part of the name in the certificate. */
    @Override
    public String getServiceAuthority() {
        return host;
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        args.getOffloadExecutor().execute(() -> {
            ResolutionResult result =
                    ResolutionResult.newBuilder().setAddressesOrError(resolve()).build();
            args.getSynchronizationContext().execute(() -> listener.onResult2(result));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> resolve() {
        try {
            return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                    .toList());
        } catch (UnknownHostException e) {
            // Without the cause, whose stack trace gRPC would log at each attempt.
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("unknown host " + e.getMessage()));
        }
    }

    @Override
    public void shutdown() {}

    private static final class Provider extends NameResolverProvider {
        @Override
        public NameResolver newNameResolver(URI target, Args args) {
            String[] parts = target.getPath().substring(1).split(":", 2);
            return new UnderscoreResolver(parts[0], Integer.parseInt(parts[1]), args);
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest, so that it never becomes the default. */
        @Override
        protected int priority() {
            return 0;
        }
    }
}
