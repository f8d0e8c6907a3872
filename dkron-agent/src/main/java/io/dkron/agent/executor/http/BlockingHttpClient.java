package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.job.HeaderLines.Header;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.hc.core5.http.HttpException;

/**
 * The client of http jobs for other callers, such as webhooks: the same URLs and proxies, one connection for each request,
 * no redirects and no retries. Nothing is loaded before the first request. Safe for many threads.
 */
public final class BlockingHttpClient implements AutoCloseable {
    /** How much of a response's body is read. */
    public static final int MAX_BODY = 64 << 10;

    /** @param url {@code user:password@} in it becomes a header */
    public record Request(String method, String url, List<Header> headers, byte[] body) {
        @Override
        public String toString() {
            return "Request[" + method + "]";
        }
    }

    /** @param body its first {@link #MAX_BODY} bytes, as they came */
    public record Response(int status, String contentType, String contentEncoding, String retryAfter, byte[] body) {
        /**
         * The start of the body, decompressed, and decoded by its declared charset or as UTF-8.
         *
         * @param maxBytes counted after decompression
         * @throws IOException if the compression is damaged or not supported
         */
        public String text(int maxBytes) throws IOException {
            if (body.length == 0) {
                return "";
            }
            try (InputStream in = BodyDecoder.decompressed(
                    new ByteArrayInputStream(body), contentEncoding.strip().toLowerCase(Locale.ROOT))) {
                return new String(
                        in.readNBytes(maxBytes),
                        BodyDecoder.declaredCharset(contentType).orElse(StandardCharsets.UTF_8));
            }
        }
    }

    private final EnvironmentProxies proxies;
    private final OutboundTls tls;
    private Optional<HttpTransport> transport = Optional.empty();

    public BlockingHttpClient(EnvironmentProxies proxies, OutboundTls tls) {
        this.proxies = proxies;
        this.tls = tls;
    }

    /**
     * @throws BadConfigException if the URL, a header or the proxy is invalid
     * @throws IOException if there is no complete response; the client's own exception, such as a {@code ConnectException}
     */
    public Response send(Request request, Duration timeout)
            throws BadConfigException, IOException, TimeoutException, InterruptedException {
        URI url = Urls.parse(request.url());
        List<Header> headers = HttpJob.completed(request.headers(), url, request.body().length);
        HttpStep step = new HttpStep(Urls.withoutUser(url), request.method(), request.body(), headers, 0);
        HttpTransport shared = transport();
        Future<Response> response = shared.requests().submit(() -> exchange(shared, step));
        try {
            return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof BadConfigException cause) {
                throw cause;
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    private static Response exchange(HttpTransport transport, HttpStep step)
            throws IOException, HttpException, BadConfigException {
        try (HttpTransport.Response response = transport.send(step, CallTls.of(Map.of()))) {
            byte[] body = response.body().readNBytes(MAX_BODY);
            if (body.length < MAX_BODY) {
                response.markComplete();
            }
            return new Response(
                    response.status(),
                    response.header("Content-Type"),
                    response.contentEncoding(),
                    response.header("Retry-After"),
                    body);
        }
    }

    private synchronized HttpTransport transport() {
        if (transport.isEmpty()) {
            transport = Optional.of(new HttpTransport(proxies, tls, IdleConnectionPool.MAX_IDLE));
        }
        return transport.get();
    }

    @Override
    public synchronized void close() {
        transport.ifPresent(HttpTransport::close);
    }
}
