package io.dkron.jaxrs.live;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.sse.OutboundSseEvent;
import jakarta.ws.rs.sse.Sse;
import jakarta.ws.rs.sse.SseEventSink;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** The event stream to one client. It closes without an exception when the client has gone. */
final class Connection {
    private static final Logger LOG = System.getLogger(Connection.class.getName());

    private final SseEventSink sink;
    private final Sse sse;

    private Connection(SseEventSink sink, Sse sse) {
        this.sink = sink;
        this.sse = sse;
    }

    /** Must be called before anything is sent. */
    static Connection of(HttpServletResponse response, SseEventSink sink, Sse sse) {
        response.setHeader("X-Accel-Buffering", "no"); // otherwise nginx keeps events until its buffer is full
        return new Connection(sink, sse);
    }

    /** @return whether the client is still there */
    boolean send(String id, String type, String data) {
        return send(
                sse.newEventBuilder().id(id).name(type).data(String.class, data).build());
    }

    boolean comment(String text) {
        return send(sse.newEventBuilder().comment(text).build());
    }

    boolean open() {
        return !sink.isClosed();
    }

    void close() {
        try {
            sink.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "event stream closed after its client had gone", e);
        }
    }

    private boolean send(OutboundSseEvent event) {
        if (sink.isClosed()) {
            return false;
        }
        sink.send(event).exceptionally(gone -> {
            close();
            return null;
        });
        return !sink.isClosed();
    }
}
