package io.dkron.agent.rpc;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Refuses calls that do not prove the cluster key, by their TLS connection or by {@link RpcSecurity#token}. */
final class Tokens {
    private static final Logger LOG = System.getLogger(Tokens.class.getName());
    private static final Metadata.Key<String> KEY = Metadata.Key.of("dkron-token", Metadata.ASCII_STRING_MARSHALLER);
    private static final RateLimitedLog REFUSALS = new RateLimitedLog(System::nanoTime);

    private Tokens() {}

    /** For a client. */
    static ClientInterceptor shown(String token) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        headers.put(KEY, token);
                        super.start(listener, headers);
                    }
                };
            }
        };
    }

    /** For a client, with or without a token: logs that a server refuses this node. */
    static ClientInterceptor refusalsLogged(SocketAddress server) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        super.start(new RefusalListener<>(listener, server), headers);
                    }
                };
            }
        };
    }

    /** For a server. */
    static ServerInterceptor checked(RpcSecurity security) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Optional<ClusterTls> key = security.byKey();
                if (key.isPresent()) {
                    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
                    if (session == null) { // the connection was opened before this server adopted its key
                        return refuse(call, "no encryption", "give the caller a key of this cluster");
                    }
                    return key.get().mayCall(session, call.getMethodDescriptor())
                            ? next.startCall(call, headers)
                            : refuse(call, "an agent key", "this call needs the cluster key");
                }
                Optional<String> token = security.token();
                if (token.isEmpty()) {
                    return next.startCall(call, headers);
                }
                byte[] expected = token.get().getBytes(StandardCharsets.US_ASCII);
                String shown = headers.get(KEY);
                // Takes the same time wherever the difference is.
                if (shown == null || !MessageDigest.isEqual(shown.getBytes(StandardCharsets.US_ASCII), expected)) {
                    String why = shown == null ? "no token" : "a wrong token";
                    return refuse(call, why, "this node and the caller need the same value of encrypt");
                }
                return next.startCall(call, headers);
            }
        };
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, String why, String remedy) {
        String reason = why + ": " + remedy;
        logRefused(call, reason);
        call.close(Status.UNAUTHENTICATED.withDescription(reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static void logRefused(ServerCall<?, ?> call, String reason) {
        Attributes attributes = call.getAttributes();
        SocketAddress from = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String host = from instanceof InetSocketAddress address ? address.getHostString() : String.valueOf(from);
        if (REFUSALS.allows("in " + host)) {
            LOG.log(
                    Level.WARNING,
                    "RPC call refused from={0} method={1} reason=\"{2}\"",
                    host,
                    VisibleText.of(call.getMethodDescriptor().getFullMethodName()),
                    reason);
        }
    }

    /** Logs refusals. */
    private static final class RefusalListener<A>
            extends ForwardingClientCallListener.SimpleForwardingClientCallListener<A> {
        private final SocketAddress server;

        RefusalListener(ClientCall.Listener<A> to, SocketAddress server) {
            super(to);
            this.server = server;
        }

        @Override
        public void onClose(Status ended, Metadata trailers) {
            Status status = explained(ended);
            if (status.getCode() == Status.Code.UNAUTHENTICATED && REFUSALS.allows("out " + server)) {
                LOG.log(
                        Level.WARNING,
                        "RPC call was refused member={0} reason=\"{1}\"",
                        server,
                        VisibleText.of(String.valueOf(status.getDescription())));
            }
            super.onClose(status, trailers);
        }

        /** A failed handshake is a refusal too: nothing was sent. */
        private static Status explained(Status status) {
            for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof ClusterCertificate.OtherKeyException) {
                    return Status.UNAUTHENTICATED
                            .withDescription(cause.getMessage())
                            .withCause(status.getCause());
                }
                if (cause instanceof NotSslRecordException) {
                    return Status.UNAUTHENTICATED
                            .withDescription("the other node does not encrypt RPC: it has no cluster key")
                            .withCause(status.getCause());
                }
            }
            return status;
        }
    }
}
