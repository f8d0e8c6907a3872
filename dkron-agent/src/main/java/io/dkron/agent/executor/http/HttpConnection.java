package io.dkron.agent.executor.http;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManagerBuilder;
import org.apache.hc.client5.http.nio.AsyncClientConnectionManager;
import org.apache.hc.client5.http.nio.AsyncConnectionEndpoint;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.NoopHostnameVerifier;
import org.apache.hc.core5.concurrent.BasicFuture;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.concurrent.FutureContribution;
import org.apache.hc.core5.http.nio.ssl.TlsStrategy;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.http2.HttpVersionPolicy;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.NamedEndpoint;
import org.apache.hc.core5.reactor.ConnectionInitiator;
import org.apache.hc.core5.reactor.IOSession;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * The connection of one request, with its own TLS settings. It tracks its socket, since cancelling the client's future
 * does not close one that is in the TLS handshake, and can miss one that has just connected. Safe for many threads.
 */
final class SingleUseConnection {
    private static final ConnectionConfig NO_TIMEOUT = // the caller's deadline covers the whole request
            ConnectionConfig.custom().setConnectTimeout(Timeout.DISABLED).build();
    private static final TlsConfig HTTP_1 =
            TlsConfig.custom().setVersionPolicy(HttpVersionPolicy.FORCE_HTTP_1).build();

    private final AsyncClientConnectionManager pool;
    private final List<Runnable> closers = new ArrayList<>();
    private boolean closed;
    private volatile boolean tunnelOpen;

    SingleUseConnection(TlsStrategy tls) {
        pool = PoolingAsyncClientConnectionManagerBuilder.create()
                .setTlsStrategy(tls)
                .setDefaultConnectionConfig(NO_TIMEOUT)
                .setDefaultTlsConfig(HTTP_1)
                .build();
    }

    /** The JDK checks the host's name, except one with an underscore: it would refuse every certificate for that. */
    static TlsStrategy tls(SSLContext context, String host, boolean verify) {
        return verify && host.contains("_")
                ? new DefaultClientTlsStrategy(
                        context, HostnameVerificationPolicy.CLIENT, new DefaultHostnameVerifier())
                : new DefaultClientTlsStrategy(
                        context, HostnameVerificationPolicy.BUILTIN, NoopHostnameVerifier.INSTANCE);
    }

    /** Whether a proxy has accepted {@code CONNECT}. */
    boolean isTunnelOpen() {
        return tunnelOpen;
    }

    void close() {
        List<Runnable> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(closers);
            closers.clear();
        }
        open.forEach(Runnable::run);
    }

    /** @return false if this is closed already; the closer has then been run */
    private boolean onClose(Runnable closer) {
        synchronized (this) {
            if (!closed) {
                return closers.add(closer);
            }
        }
        closer.run();
        return false;
    }

    private ConnectionInitiator tracking(ConnectionInitiator initiator) {
        return (NamedEndpoint endpoint,
                SocketAddress remote,
                SocketAddress local,
                Timeout timeout,
                Object attachment,
                FutureCallback<IOSession> callback) -> {
            BasicFuture<IOSession> connected = new BasicFuture<>(callback);
            Future<IOSession> connecting = initiator.connect(
                    endpoint, remote, local, timeout, attachment, new FutureContribution<>(connected) {
                        @Override
                        public void completed(IOSession session) {
                            if (onClose(() -> session.close(CloseMode.IMMEDIATE))) {
                                connected.completed(session);
                            } else {
                                connected.cancel();
                            }
                        }
                    });
            onClose(() -> connecting.cancel(true));
            return connected;
        };
    }

    /** Lets one client serve all requests: each brings its connection as the user token of its context. */
    static final class Manager implements AsyncClientConnectionManager {
        private static SingleUseConnection of(HttpContext context) {
            return (SingleUseConnection) HttpClientContext.cast(context).getUserToken();
        }

        @Override
        public Future<AsyncConnectionEndpoint> lease(
                String id,
                HttpRoute route,
                Object userToken,
                Timeout timeout,
                FutureCallback<AsyncConnectionEndpoint> callback) {
            return ((SingleUseConnection) userToken).pool.lease(id, route, null, timeout, callback);
        }

        @Override
        public void release(AsyncConnectionEndpoint endpoint, Object userToken, TimeValue keepAlive) {
            endpoint.close(CloseMode.GRACEFUL);
        }

        @Override
        public Future<AsyncConnectionEndpoint> connect(
                AsyncConnectionEndpoint endpoint,
                ConnectionInitiator initiator,
                Timeout timeout,
                Object attachment,
                HttpContext context,
                FutureCallback<AsyncConnectionEndpoint> callback) {
            SingleUseConnection connection = of(context);
            return connection.pool.connect(
                    endpoint, connection.tracking(initiator), timeout, attachment, context, callback);
        }

        @Override
        public void upgrade(AsyncConnectionEndpoint endpoint, Object attachment, HttpContext context) {
            upgrade(endpoint, attachment, context, null);
        }

        @Override
        public void upgrade(
                AsyncConnectionEndpoint endpoint,
                Object attachment,
                HttpContext context,
                FutureCallback<AsyncConnectionEndpoint> callback) {
            SingleUseConnection connection = of(context);
            connection.tunnelOpen = true;
            connection.pool.upgrade(endpoint, attachment, context, callback);
        }

        @Override
        public void close(CloseMode mode) {} // holds no connections

        @Override
        public void close() {}
    }
}
