package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.process.DaemonThreads;
import io.dkron.core.job.HeaderLines.Header;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.protocol.RequestValidateTrace;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.NameValuePair;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.protocol.DefaultHttpProcessor;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.http.protocol.HttpProcessor;
import org.apache.hc.core5.http.protocol.RequestContent;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;

/**
 * Sends HTTP/1.1 requests with Apache HttpCore: no retries, redirects, cookies or timeouts. Each has a connection of its
 * own, unless it asks for {@code keep-alive}. Safe for many threads.
 *
 * <p>A request blocks a virtual thread, and is cancelled by interrupting it. That thread only uses the network. Name
 * lookups and files would hold its carrier, and an interrupt would close the files, so they go to the {@link #workers}.
 */
final class HttpTransport implements AutoCloseable {
    static final String PROXY_AUTHORIZATION = "Proxy-Authorization";

    /** More would help only where disks or name servers hang. */
    private static final int WORKERS = 8;

    private static final HttpProcessor INTERCEPTORS =
            new DefaultHttpProcessor(RequestValidateTrace.INSTANCE, RequestContent.INSTANCE);

    /** All that is settled when a connection is opened. Requests share a connection only if their routes are equal. */
    record Route(HttpHost target, Optional<HttpHost> proxy, Optional<String> proxyAuthorization, CallTls tls) {
        boolean isSecure() {
            return target.getSchemeName().equals("https");
        }

        @Override
        public String toString() {
            return target.toString();
        }
    }

    private final EnvironmentProxies proxies;
    private final TlsContexts tlsContexts;
    private final IdleConnectionPool idle;
    private final ExecutorService workers = DaemonThreads.pool(DaemonThreads.numbered("dkron-http"), WORKERS);
    private final ExecutorService requests = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("dkron-http-request").factory());

    HttpTransport(EnvironmentProxies proxies, OutboundTls defaultTls, Duration maxIdle) {
        this.proxies = proxies;
        tlsContexts = new TlsContexts(defaultTls);
        idle = new IdleConnectionPool(maxIdle);
    }

    /** The virtual threads that call {@link #send}. Closing the transport interrupts them. */
    ExecutorService requests() {
        return requests;
    }

    /** The platform threads for name lookups and files. */
    ExecutorService workers() {
        return workers;
    }

    /** Runs a task on a platform thread and waits for it. An interrupt ends the wait, but does not reach the task. */
    <T> T offload(Callable<T> task) throws IOException {
        return await(workers.submit(task));
    }

    /** Waits until the task is done or the request is cancelled. */
    static <T> T await(Future<T> task) throws IOException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /**
     * Blocks until the head of the response has arrived. The caller closes the response.
     *
     * @throws BadConfigException if the proxy or a file for TLS cannot be used
     */
    Response send(HttpStep step, CallTls tls) throws IOException, HttpException, BadConfigException {
        Route route = route(step, tls);
        ClassicHttpRequest request = request(step, route);
        boolean keepAlive =
                step.header("Connection").filter("keep-alive"::equalsIgnoreCase).isPresent();
        Optional<HttpConnection> reused = keepAlive ? idle.take(route) : Optional.empty();
        HttpConnection connection = reused.isPresent() ? reused.get() : connect(route);
        try {
            ClassicHttpResponse head = connection.send(request);
            boolean reusable = keepAlive
                    && DefaultConnectionReuseStrategy.INSTANCE.keepAlive(request, head, HttpCoreContext.create());
            return new Response(head, connection, reusable ? Optional.of(route) : Optional.empty());
        } catch (IOException | HttpException | RuntimeException e) {
            connection.close(CloseMode.IMMEDIATE);
            throw e;
        }
    }

    private Route route(HttpStep step, CallTls tls) throws BadConfigException {
        URI url = step.url();
        Optional<URI> proxy = proxies.proxy(url);
        return new Route(
                host(url),
                proxy.map(HttpTransport::host),
                proxy.flatMap(via -> step.header(PROXY_AUTHORIZATION).or(() -> Urls.basicCredentials(via))),
                tls);
    }

    private static HttpHost host(URI url) {
        return new HttpHost(url.getScheme(), Urls.host(url), Urls.portOrDefault(url));
    }

    private HttpConnection connect(Route route) throws IOException, HttpException, BadConfigException {
        // A broken TLS file fails an http:// request too, but the JDK's certificates are not loaded for one.
        Optional<SSLContext> context =
                route.isSecure() || !route.tls().isDefault() ? Optional.of(tlsContext(route.tls())) : Optional.empty();
        HttpHost peer = route.proxy().orElse(route.target());
        HttpConnection connection =
                HttpConnection.open(offload(() -> InetAddress.getAllByName(peer.getHostName())), peer.getPort());
        try {
            if (route.isSecure()) {
                if (route.proxy().isPresent()) {
                    connection.tunnel(route.target(), route.proxyAuthorization());
                }
                connection.startTls(
                        context.orElseThrow(), route.target(), route.tls().verify());
            }
            return connection;
        } catch (IOException | HttpException | RuntimeException e) {
            connection.close(CloseMode.IMMEDIATE);
            throw e;
        }
    }

    private SSLContext tlsContext(CallTls tls) throws IOException, BadConfigException {
        try {
            return offload(() -> tlsContexts.of(tls));
        } catch (IOException e) {
            if (e.getCause() instanceof BadConfigException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private static ClassicHttpRequest request(HttpStep step, Route route) throws IOException, HttpException {
        URI url = step.url();
        int port = route.target().getPort();
        String authority = new URIAuthority(Urls.host(url), port == Urls.defaultPort(url) ? -1 : port).toString();
        boolean toProxy = route.proxy().isPresent() && !route.isSecure();
        String target = (toProxy ? "http://" + authority : "")
                + (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        ClassicHttpRequest request = new BasicClassicHttpRequest(step.method(), null, null, target);
        for (Header header : step.headers()) {
            if (!header.name().equalsIgnoreCase(PROXY_AUTHORIZATION)) { // never for the server
                request.addHeader(header.name(), header.value());
            }
        }
        if (toProxy) {
            route.proxyAuthorization().ifPresent(value -> request.addHeader(PROXY_AUTHORIZATION, value));
        }
        if (!request.containsHeader("Host")) {
            request.addHeader("Host", authority);
        }
        if (step.body().length > 0) {
            request.setEntity(new ByteArrayEntity(step.body(), null));
            if (step.method().equalsIgnoreCase("OPTIONS") && !request.containsHeader("Content-Type")) {
                request.addHeader("Content-Type", "application/octet-stream"); // the library refuses it without one
            }
        }
        INTERCEPTORS.process(request, request.getEntity(), HttpCoreContext.create());
        return request;
    }

    @Override
    public void close() {
        requests.shutdownNow();
        workers.shutdown();
    }

    /** A response whose body is still on its connection. For the thread that sent the request. */
    final class Response implements AutoCloseable {
        private final ClassicHttpResponse head;
        private final HttpConnection connection;
        private final Optional<Route> reusableFor;
        private boolean complete;

        private Response(ClassicHttpResponse head, HttpConnection connection, Optional<Route> reusableFor) {
            this.head = head;
            this.connection = connection;
            this.reusableFor = reusableFor;
        }

        int status() {
            return head.getCode();
        }

        /** The first value, or an empty string. */
        String header(String name) {
            return head.containsHeader(name) ? head.getFirstHeader(name).getValue() : "";
        }

        String contentEncoding() {
            return Stream.of(head.getHeaders("Content-Encoding"))
                    .map(NameValuePair::getValue)
                    .collect(Collectors.joining(", "));
        }

        /** Must not be closed, since that would read it to its end. */
        InputStream body() throws IOException {
            return head.getEntity() == null
                    ? InputStream.nullInputStream()
                    : head.getEntity().getContent();
        }

        /** Tells that the body has been read to its end, so that the connection can be used again. */
        void markComplete() {
            complete = true;
        }

        @Override
        public void close() {
            if (!complete || !connection.isConsistent()) {
                connection.close(CloseMode.IMMEDIATE);
            } else if (reusableFor.isPresent()) {
                idle.offer(reusableFor.get(), connection);
            } else {
                connection.close(CloseMode.GRACEFUL);
            }
        }
    }
}
