package io.dkron.agent.executor.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.EntityDetails;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.nio.AsyncResponseConsumer;
import org.apache.hc.core5.http.nio.CapacityChannel;
import org.apache.hc.core5.http.protocol.HttpContext;

/**
 * Passes a response from the I/O thread, which must not block, to a handler on worker threads. More is read only once
 * the handler has taken what came so far. Safe for many threads.
 */
final class ResponseConsumer implements AsyncResponseConsumer<Void> {
    private interface Step {
        void run() throws IOException;
    }

    private final ResponseHandler handler;
    private final ConnectionLease connection;
    private final boolean tunnelled;
    private final Executor workers;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile boolean over;
    private int unacknowledged; // by the I/O thread only

    /** @param tunnelled whether the request needs a proxy's {@code CONNECT} */
    ResponseConsumer(ResponseHandler handler, ConnectionLease connection, boolean tunnelled, Executor workers) {
        this.handler = handler;
        this.connection = connection;
        this.tunnelled = tunnelled;
        this.workers = workers;
    }

    /** Closes the connection at once. */
    void abort() {
        over = true;
        connection.close();
    }

    @Override
    public void consumeResponse(
            HttpResponse response, EntityDetails body, HttpContext context, FutureCallback<Void> end)
            throws IOException {
        if (tunnelled && !connection.isTunnelOpen()) { // the client passes the proxy's refusal on like the server's own
            throw new IOException("the proxy refused the tunnel with status " + response.getCode());
        }
        ResponseHandler.Head head = new ResponseHandler.Head(
                response.getCode(),
                first(response, "Location"),
                first(response, "Content-Type").orElse(""),
                Stream.of(response.getHeaders("Content-Encoding"))
                        .map(Header::getValue)
                        .collect(Collectors.joining(", ")),
                first(response, "Retry-After").orElse(""));
        enqueue(() -> handler.onHead(head));
        if (body == null) {
            streamEnd(List.of());
        }
    }

    private static Optional<String> first(HttpResponse response, String name) {
        return Optional.ofNullable(response.getFirstHeader(name)).map(Header::getValue);
    }

    @Override
    public void consume(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        unacknowledged += bytes.length;
        enqueue(() -> handler.onData(bytes));
    }

    @Override
    public void updateCapacity(CapacityChannel window) {
        int consumed = unacknowledged;
        unacknowledged = 0;
        if (consumed > 0) {
            enqueue(() -> window.update(consumed));
        }
    }

    @Override
    public void streamEnd(List<? extends Header> trailers) {
        connection.complete();
        enqueue(() -> {
            connection.close();
            handler.onEnd();
            over = true;
        });
    }

    @Override
    public void failed(Exception error) {
        enqueue(() -> fail(error));
    }

    @Override
    public void informationResponse(HttpResponse response, HttpContext context) {}

    @Override
    public void releaseResources() {}

    private void fail(Exception error) {
        abort();
        handler.onFailure(error);
    }

    private synchronized void enqueue(Step step) {
        last = last.thenRunAsync(() -> run(step), workers);
    }

    private void run(Step step) {
        try {
            if (!over) {
                step.run();
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }
}
