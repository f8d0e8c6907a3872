package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.job.HeaderLines.Header;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.message.BasicHttpRequest;
import org.apache.hc.core5.http.nio.entity.BasicAsyncEntityProducer;
import org.apache.hc.core5.http.nio.ssl.TlsStrategy;
import org.apache.hc.core5.http.nio.support.BasicRequestProducer;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;
import org.apache.hc.core5.reactor.IOReactorConfig;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends HTTP/1.1 requests with Apache HttpClient: no retries, redirects, cookies or timeouts. Each has a connection of its own, unless
 * it asks for {@code keep-alive}. No thread waits for a response. Creating one loads the library and starts threads. Safe for many threads.
 */
final class HttpTransport implements AutoCloseable {
    /** For resolving names and for handlers; more would help only where disks or name servers hang. */
    private static final int WORKERS = 8;

    private static final int IO_THREADS = 2;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_HEADERS = 256;
    private static final String ROUTE = "dkron.route";
    private static final String PROXY_AUTHORIZATION = "Proxy-Authorization";
    /** In place of the client's default, which would load the JDK's certificates for plain requests too. */
    private static final TlsStrategy NO_TLS = new TlsStrategy() {
        @Override
        @SuppressWarnings("deprecation") // the interface still requires it
        public boolean upgrade(
                org.apache.hc.core5.reactor.ssl.TransportSecurityLayer session,
                HttpHost host,
                java.net.SocketAddress local,
                java.net.SocketAddress remote,
                Object attachment,
                Timeout timeout) {
            throw new IllegalStateException("the server switched an http:// request to TLS");
        }
    };

    private final EnvironmentProxies proxies;
    private final TlsContexts tlsContexts;
    private final ThreadPoolExecutor workers = DaemonThreads.pool(DaemonThreads.numbered("dkron-http"), WORKERS);
    private final IdleConnectionPool idle;
    private final CloseableHttpAsyncClient client;

    HttpTransport(EnvironmentProxies proxies) {
        this(proxies, OutboundTls.JDK);
    }

    HttpTransport(EnvironmentProxies proxies, OutboundTls defaultTls) {
        this(proxies, defaultTls, IdleConnectionPool.MAX_IDLE);
    }

    HttpTransport(EnvironmentProxies proxies, OutboundTls defaultTls, Duration maxIdle) {
        this.proxies = proxies;
        idle = new IdleConnectionPool(maxIdle, workers);
        tlsContexts = new TlsContexts(defaultTls);
        client = HttpAsyncClients.custom()
                .setConnectionManager(new ConnectionLease.Manager())
                .setRoutePlanner((target, context) -> (HttpRoute) context.getAttribute(ROUTE))
                .setIOReactorConfig(
                        IOReactorConfig.custom().setIoThreadCount(IO_THREADS).build())
                .setThreadFactory(DaemonThreads.numbered("dkron-io-http"))
                .setHttp1Config(Http1Config.custom()
                        .setMaxLineLength(MAX_HEADER_BYTES)
                        .setMaxHeaderCount(MAX_HEADERS)
                        .build())
                .setDefaultRequestConfig(RequestConfig.custom()
                        .setAuthenticationEnabled(false)
                        .setProtocolUpgradeEnabled(false)
                        .build())
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableContentCompression() // see BodyDecoder
                .build();
        client.start();
    }

    /**
     * Checks a request; nothing is sent yet.
     *
     * @throws BadConfigException if the proxy or a file for TLS cannot be used
     */
    Call prepare(HttpStep step, CallTls tls, ResponseHandler handler) throws BadConfigException {
        URI url = step.url();
        boolean secure = url.getScheme().equals("https");
        HttpHost target = new HttpHost(url.getScheme(), Urls.host(url), Urls.portOrDefault(url));
        Optional<HttpHost> proxy = proxies.proxy(url).map(to -> new HttpHost(Urls.host(to), Urls.portOrDefault(to)));
        HttpRoute route =
                proxy.map(via -> new HttpRoute(target, null, via, secure)).orElse(new HttpRoute(target, null, secure));
        Optional<String> configured = proxy.isPresent() ? proxies.authorization(url) : Optional.empty();
        Optional<String> credentials =
                proxy.flatMap(any -> step.header(PROXY_AUTHORIZATION)).or(() -> configured);
        ConnectionLease connection = lease(step, new IdleConnectionPool.Key(route, tls, credentials));
        HttpClientContext context = HttpClientContext.create();
        context.setUserToken(connection);
        context.setAttribute(ROUTE, route);
        credentials.ifPresent(value -> context.resetAuthExchange(proxy.orElseThrow(), new FixedCredentials(value)));
        return new Call(
                new BasicRequestProducer(
                        request(step),
                        step.body().length == 0 ? null : new BasicAsyncEntityProducer(step.body(), null)),
                new ResponseConsumer(handler, connection, secure && proxy.isPresent(), workers),
                context);
    }

    private ConnectionLease lease(HttpStep step, IdleConnectionPool.Key key) throws BadConfigException {
        TlsStrategy tls = tls(key.route().getTargetHost(), key.tls());
        if (step.header("Connection").filter("keep-alive"::equalsIgnoreCase).isEmpty()) {
            return new ConnectionLease(new HttpConnection(tls), Optional.empty());
        }
        return new ConnectionLease(
                idle.take(key).orElseGet(() -> new HttpConnection(tls)), Optional.of(used -> idle.offer(key, used)));
    }

    private TlsStrategy tls(HttpHost target, CallTls tls) throws BadConfigException {
        return target.getSchemeName().equals("http") && tls.isDefault()
                ? NO_TLS
                : HttpConnection.tls(tlsContexts.of(tls), target.getHostName(), tls.verify());
    }

    private static HttpRequest request(HttpStep step) {
        URI url = step.url();
        int port = Urls.portOrDefault(url);
        HttpRequest request = new BasicHttpRequest(
                step.method(),
                url.getScheme(),
                new URIAuthority(Urls.host(url), port == Urls.defaultPort(url) ? -1 : port),
                (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                        + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
        for (Header header : step.headers()) {
            if (!header.name().equalsIgnoreCase(PROXY_AUTHORIZATION)) { // never for the server
                request.addHeader(header.name(), header.value());
            }
        }
        if (step.method().equalsIgnoreCase("OPTIONS")
                && step.body().length > 0
                && !request.containsHeader("Content-Type")) {
            request.addHeader("Content-Type", "application/octet-stream"); // the client refuses it without one
        }
        return request;
    }

    @Override
    public void close() {
        client.close(CloseMode.GRACEFUL);
        workers.shutdown();
    }

    /** One request. */
    final class Call {
        private final BasicRequestProducer request;
        private final ResponseConsumer response;
        private final HttpClientContext context;

        private Call(BasicRequestProducer request, ResponseConsumer response, HttpClientContext context) {
            this.request = request;
            this.response = response;
            this.context = context;
        }

        /** Returns at once. @throws java.util.concurrent.RejectedExecutionException if the transport is closed */
        void start() {
            workers.execute(this::execute); // the client resolves the host's name on the calling thread
        }

        private void execute() {
            try {
                var unused = client.execute(request, response, context, new FutureCallback<>() {
                    @Override
                    public void completed(Void none) {}

                    @Override
                    public void failed(Exception error) {
                        response.failed(error); // not every failure reaches the consumer by itself
                    }

                    @Override
                    public void cancelled() {}
                });
            } catch (RuntimeException e) {
                response.failed(e);
            }
        }

        /** Closes the connection at once; the handler hears nothing more. */
        void abort() {
            response.abort();
        }
    }

    /** Sends a given value to the proxy without waiting for a challenge, also in {@code CONNECT}. */
    private static final class FixedCredentials extends BasicScheme {
        private final String value;

        FixedCredentials(String value) {
            this.value = value;
        }

        @Override
        public String generateAuthResponse(HttpHost host, HttpRequest request, HttpContext context) {
            return value;
        }
    }
}
