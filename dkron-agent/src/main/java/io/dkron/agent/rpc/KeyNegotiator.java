package io.dkron.agent.rpc;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import javax.net.ssl.SSLHandshakeException;

/**
 * Accepts clear-text connections until the node has a key, and only TLS from then on, so that a running server can adopt a key
 * without closing its port. It uses gRPC's internal API for extensions, which a new version of gRPC may change.
 */
final class KeyNegotiator implements ProtocolNegotiator {
    private static final Logger LOG = System.getLogger(KeyNegotiator.class.getName());
    private static final RateLimitedLog REFUSALS = new RateLimitedLog(System::nanoTime);

    private volatile ProtocolNegotiator current = InternalProtocolNegotiators.serverPlaintext();

    private KeyNegotiator() {}

    static ServerCredentials credentials(RpcSecurity security) {
        KeyNegotiator negotiator = new KeyNegotiator();
        security.onTlsByKey(key -> negotiator.current = InternalProtocolNegotiators.serverTls(key.server()));
        return InternalNettyServerCredentials.create(negotiator);
    }

    @Override
    public AsciiString scheme() {
        return current.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FailureLog(current.newHandler(grpc));
    }

    @Override
    public void close() {
        current.close();
    }

    /** Logs why a handshake failed, because the caller only sees a closed connection. */
    private static final class FailureLog extends ChannelInboundHandlerAdapter {
        private final ChannelHandler handshake;

        FailureLog(ChannelHandler handshake) {
            this.handshake = handshake;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addBefore(context.name(), null, handshake); // exceptions travel to later handlers
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            SocketAddress from = context.channel().remoteAddress();
            String host = from instanceof InetSocketAddress address ? address.getHostString() : String.valueOf(from);
            boolean clear = failure instanceof NotSslRecordException;
            if ((clear || failure instanceof SSLHandshakeException) && REFUSALS.allows(host)) {
                LOG.log(
                        Level.WARNING,
                        "RPC connection refused; does that node have another value of encrypt? from={0} reason=\"{1}\"",
                        host,
                        clear ? "no encryption" : VisibleText.of(String.valueOf(failure.getMessage())));
            }
            context.fireExceptionCaught(failure);
        }
    }
}
