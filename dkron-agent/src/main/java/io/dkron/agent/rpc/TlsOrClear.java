package io.dkron.agent.rpc;

import io.dkron.agent.log.RateLimitedLog;
import io.dkron.agent.log.VisibleText;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;

/**
 * Answers TLS and clear connections on one port, by their first bytes. Whether a clear call is allowed is decided later,
 * where its caller can be told why not. Uses what gRPC offers its own extensions; a new version of gRPC may change it.
 */
final class TlsOrClear implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger LOG = System.getLogger(TlsOrClear.class.getName());
    private static final RateLimitedLog REFUSALS = new RateLimitedLog(System::nanoTime);
    /** Header of a TLS record. */
    private static final int FIRST_BYTES = 5;

    private volatile Optional<InternalProtocolNegotiator.ProtocolNegotiator> tls = Optional.empty();
    private final InternalProtocolNegotiator.ProtocolNegotiator clear = InternalProtocolNegotiators.serverPlaintext();

    private TlsOrClear() {}

    /** Until the node has a key, all connections are taken for clear ones. */
    static ServerCredentials credentials(RpcSecurity security) {
        TlsOrClear both = new TlsOrClear();
        security.onTlsByKey(key -> both.tls = Optional.of(InternalProtocolNegotiators.serverTls(key.server())));
        return InternalNettyServerCredentials.create(both);
    }

    @Override
    public AsciiString scheme() {
        return tls.orElse(clear).scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstBytes(grpc);
    }

    @Override
    public void close() {
        tls.ifPresent(InternalProtocolNegotiator.ProtocolNegotiator::close);
        clear.close();
    }

    /** Waits for the first bytes, then gives its place to what understands them. For one connection. */
    private final class FirstBytes extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;
        private Optional<ProtocolNegotiationEvent> begin = Optional.empty();

        FirstBytes(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                begin = Optional.of(negotiation); // for the one that follows
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < FIRST_BYTES || begin.isEmpty()) {
                return;
            }
            boolean encrypted = SslHandler.isEncrypted(in, false);
            context.pipeline().addAfter(context.name(), null, new FailureLog());
            context.pipeline().addAfter(context.name(), null, (encrypted ? tls.orElse(clear) : clear).newHandler(grpc));
            context.fireUserEventTriggered(begin.get());
            context.pipeline().remove(this); // passes the bytes on
        }
    }

    /** Says why a connection did not come about: the caller's side may be another machine's log. */
    private static final class FailureLog extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            SocketAddress from = context.channel().remoteAddress();
            String host = from instanceof InetSocketAddress address ? address.getHostString() : String.valueOf(from);
            if (failure instanceof SSLHandshakeException && REFUSALS.allows(host)) {
                LOG.log(
                        Level.WARNING,
                        "RPC connection refused; does that node have another value of encrypt? from={0} reason=\"{1}\"",
                        host,
                        VisibleText.of(String.valueOf(failure.getMessage())));
            }
            context.fireExceptionCaught(failure);
        }
    }
}
