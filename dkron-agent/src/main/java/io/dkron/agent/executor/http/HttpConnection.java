package io.dkron.agent.executor.http;

import java.net.SocketAddress;
import java.time.Duration;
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
 * A connection for one request at a time, with its own TLS settings. It tracks its socket, since cancelling the client's future
 * does not close one that is in the TLS handshake, and can miss one that has just connected. Safe for many threads.
 */
final class HttpConnection {
    private static final ConnectionConfig NO_TIMEOUT = // the caller's deadline covers the whole request
            ConnectionConfig.custom().setConnectTimeout(Timeout.DISABLED).build();
    private static final TlsConfig HTTP_1 =
            TlsConfig.custom().setVersionPolicy(HttpVersionPolicy.FORCE_HTTP_1).build();

    private final AsyncClientConnectionManager pool;
    private final List<Runnable> closers = new ArrayList<>();
    private final long createdAt = System.nanoTime();
    private boolean closed;
    private volatile boolean tunnelOpen;
    private volatile boolean released;

    HttpConnection(TlsStrategy tls) {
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

    /** Whether it has carried a whole exchange, and the next may follow. */
    boolean isReleased() {
        return released;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - createdAt);
    }

    /** If the server has closed the socket meanwhile, the endpoint is not connected, and the client connects it again. */
    Future<AsyncConnectionEndpoint> lease(
            String id, HttpRoute route, Timeout timeout, FutureCallback<AsyncConnectionEndpoint> callback) {
        released = false;
        return pool.lease(id, route, null, timeout, callback);
    }

    void release(AsyncConnectionEndpoint endpoint, TimeValue keepAlive) {
        pool.release(endpoint, null, keepAlive);
        released = true;
    }

    Future<AsyncConnectionEndpoint> connect(
            AsyncConnectionEndpoint endpoint,
            ConnectionInitiator initiator,
            Timeout timeout,
            Object attachment,
            HttpContext context,
            FutureCallback<AsyncConnectionEndpoint> callback) {
        tunnelOpen = false;
        return pool.connect(endpoint, tracking(initiator), timeout, attachment, context, callback);
    }

    /** Starts TLS in a proxy's tunnel. */
    void upgrade(
            AsyncConnectionEndpoint endpoint,
            Object attachment,
            HttpContext context,
            FutureCallback<AsyncConnectionEndpoint> callback) {
        tunnelOpen = true;
        pool.upgrade(endpoint, attachment, context, callback);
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
}
