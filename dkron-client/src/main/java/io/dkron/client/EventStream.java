package io.dkron.client;

import io.dkron.client.EventConnection.Message;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/**
 * Events as they happen. If the connection breaks, the stream continues at any server after the last event that was read.
 * One thread reads; any may close.
 */
public final class EventStream implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(EventStream.class.getName());
    private static final Duration MAX_WAIT = Duration.ofDays(3650);

    private final FailoverTransport transport;
    private final ApiRequest request;
    private volatile EventConnection connection;
    private volatile boolean closed;
    private boolean broken;
    private int reconnects;
    private String lastId = "";

    EventStream(FailoverTransport transport, ApiRequest request) {
        this.transport = transport;
        this.request = request;
        this.connection = transport.open(request);
    }

    /**
     * Waits for the next event. Connecting again can take longer than the timeout.
     *
     * @return empty after the timeout, or once the stream is closed
     * @throws DkronException if no server could be reached; a later call tries again
     */
    public Optional<Event> next(Duration timeout) {
        long deadline = System.nanoTime() + (timeout.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : timeout).toNanos();
        try {
            do {
                if (broken && !closed) {
                    reconnect();
                    if (lastId.isEmpty() && !closed) { // no server can know what this reader has missed
                        return Optional.of(new Event("reset", JsonMap.view(null)));
                    }
                }
                if (closed) {
                    connection.close();
                    break;
                }
                try {
                    return connection.next(deadline).map(this::read);
                } catch (IOException e) {
                    LOG.log(Level.DEBUG, "event stream ended", e);
                    connection.close();
                    broken = true;
                }
            } while (deadline - System.nanoTime() > 0);
            return Optional.empty();
        } catch (InterruptedException e) {
            throw FailoverTransport.interrupted(request, e);
        }
    }

    private void reconnect() throws InterruptedException {
        FailoverTransport.pause(++reconnects);
        connection = transport.open(lastId.isEmpty() ? request : request.withHeader("Last-Event-ID", lastId));
        broken = false;
    }

    private Event read(Message message) {
        reconnects = 0;
        lastId = message.id().isEmpty() ? lastId : message.id();
        return new Event(message.type(), JsonMap.view(message.data().isBlank() ? null : Json.parse(message.data())));
    }

    @Override
    public void close() {
        closed = true;
        connection.close();
    }
}
