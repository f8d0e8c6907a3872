package io.dkron.agent.container;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.MessageSupport;

/** One HTTP request on a connection of its own. Any thread may close it, also before it is sent. */
final class EngineCall implements AutoCloseable {
    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(16 << 10)
            .setMaxHeaderCount(100)
            .build();

    /** @param body ends with the call */
    record Response(ClassicHttpResponse head, InputStream body) {}

    private final ClassicHttpRequest request;
    private final Duration silence;
    private Optional<UnixSocket> socket = Optional.empty();
    private boolean closed;

    /**
     * @param target path and query, encoded
     * @param silence how long the engine may send nothing; zero for no limit
     */
    EngineCall(String method, String target, Duration silence) {
        this.request = new BasicClassicHttpRequest(method, null, null, target);
        this.silence = silence;
        request.setHeader("Host", "localhost");
        request.setHeader("Connection", "close");
        if (method.equals("POST")) {
            request.setHeader("Content-Length", "0");
        }
    }

    void header(String name, String value) {
        request.setHeader(name, value);
    }

    void body(String type, byte[] body) {
        request.setHeader("Content-Type", type);
        request.setHeader("Content-Length", Integer.toString(body.length));
        request.setEntity(new ByteArrayEntity(body, null));
    }

    Response send(Path path) throws IOException, HttpException {
        UnixSocket opened = open();
        opened.connect(path);
        DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(LIMITS);
        connection.bind(opened);
        connection.sendRequestHeader(request);
        connection.sendRequestEntity(request);
        connection.flush();
        ClassicHttpResponse response = connection.receiveResponseHeader();
        if (response == null) {
            throw new IOException("it closed the connection");
        }
        if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
            connection.receiveResponseEntity(response);
        }
        return new Response(
                response,
                response.getEntity() == null
                        ? InputStream.nullInputStream()
                        : response.getEntity().getContent());
    }

    private synchronized UnixSocket open() throws IOException {
        if (closed) {
            throw new IOException("the call was aborted");
        }
        socket = Optional.of(new UnixSocket(silence));
        return socket.get();
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            if (socket.isPresent()) {
                socket.get().close();
            }
        } catch (IOException e) {
            System.getLogger(EngineCall.class.getName()).log(Level.WARNING, "connection to the engine not closed", e);
        }
    }
}
