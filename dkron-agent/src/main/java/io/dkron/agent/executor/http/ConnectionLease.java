package io.dkron.agent.executor.http;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.nio.AsyncClientConnectionManager;
import org.apache.hc.client5.http.nio.AsyncConnectionEndpoint;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.reactor.ConnectionInitiator;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * One request's use of a connection. It ends once, so a late timeout or cancellation cannot close a connection that carries
 * another run's request by then. Safe for many threads.
 */
final class ConnectionLease {
    private final HttpConnection connection;
    private final Optional<Consumer<HttpConnection>> reuse;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** @param reuse takes the connection after a complete response; empty if the request wants it closed */
    ConnectionLease(HttpConnection connection, Optional<Consumer<HttpConnection>> reuse) {
        this.connection = connection;
        this.reuse = reuse;
    }

    boolean isTunnelOpen() {
        return connection.isTunnelOpen();
    }

    /** The response has been read to its end. */
    void complete() {
        if (reuse.isPresent() && ended.compareAndSet(false, true)) {
            reuse.get().accept(connection);
        }
    }

    /** Closes the connection, unless it has been handed on. */
    void close() {
        if (ended.compareAndSet(false, true)) {
            connection.close();
        }
    }

    /** Lets one client serve all requests: each brings its lease as the user token of its context. */
    static final class Manager implements AsyncClientConnectionManager {
        private static HttpConnection of(HttpContext context) {
            return ((ConnectionLease) HttpClientContext.cast(context).getUserToken()).connection;
        }

        @Override
        public Future<AsyncConnectionEndpoint> lease(
                String id,
                HttpRoute route,
                Object userToken,
                Timeout timeout,
                FutureCallback<AsyncConnectionEndpoint> callback) {
            return ((ConnectionLease) userToken).connection.lease(id, route, timeout, callback);
        }

        /** @param userToken null if the client has found the connection unfit for another request */
        @Override
        public void release(AsyncConnectionEndpoint endpoint, Object userToken, TimeValue keepAlive) {
            if (userToken instanceof ConnectionLease lease && lease.reuse.isPresent()) {
                lease.connection.release(endpoint, keepAlive);
            } else {
                endpoint.close(CloseMode.GRACEFUL);
            }
        }

        @Override
        public Future<AsyncConnectionEndpoint> connect(
                AsyncConnectionEndpoint endpoint,
                ConnectionInitiator initiator,
                Timeout timeout,
                Object attachment,
                HttpContext context,
                FutureCallback<AsyncConnectionEndpoint> callback) {
            return of(context).connect(endpoint, initiator, timeout, attachment, context, callback);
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
            of(context).upgrade(endpoint, attachment, context, callback);
        }

        @Override
        public void close(CloseMode mode) {} // holds no connections

        @Override
        public void close() {}
    }
}
