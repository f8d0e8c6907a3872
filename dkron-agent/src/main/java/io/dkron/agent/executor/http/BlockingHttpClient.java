package io.dkron.agent.executor.http;

import io.dkron.agent.executor.call.BadConfigException;
import io.dkron.agent.executor.call.CallTls;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.job.HeaderLines.Header;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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
        Collector collector = new Collector();
        HttpTransport.Call call = transport().prepare(step, CallTls.of(Map.of()), collector);
        try {
            call.start();
            return collector.response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            call.abort();
        }
    }

    private synchronized HttpTransport transport() {
        if (transport.isEmpty()) {
            transport = Optional.of(new HttpTransport(proxies, tls));
        }
        return transport.get();
    }

    @Override
    public synchronized void close() {
        transport.ifPresent(HttpTransport::close);
    }

    private static final class Collector implements ResponseHandler {
        final CompletableFuture<Response> response = new CompletableFuture<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;
        private String contentType = "";
        private String contentEncoding = "";
        private String retryAfter = "";

        @Override
        public void onHead(Head head) {
            status = head.status();
            contentType = head.contentType();
            contentEncoding = head.contentEncoding();
            retryAfter = head.retryAfter();
        }

        @Override
        public void onData(byte[] bytes) {
            body.write(bytes, 0, Math.min(bytes.length, MAX_BODY - body.size()));
            if (body.size() == MAX_BODY) {
                onEnd();
            }
        }

        @Override
        public void onEnd() {
            response.complete(new Response(status, contentType, contentEncoding, retryAfter, body.toByteArray()));
        }

        @Override
        public void onFailure(Exception error) {
            response.completeExceptionally(error);
        }
    }
}
