package io.dkron.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One response with server-sent events. A line is requested only when the one before was read, so a slow reader needs no
 * buffer. One thread reads; any may close.
 */
final class EventConnection implements Flow.Subscriber<String> {
    /** The server sends a comment every 15 s. */
    private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(45).toNanos();

    record Message(String id, String type, String data) {
        @Override
        public String toString() {
            return "Message[" + id + " " + type + "]";
        }
    }

    private record Line(String text, IOException end) {}

    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final Runnable onSilence;
    private volatile CompletableFuture<?> exchange;
    private long lastHeard = System.nanoTime();
    private String id = "";
    private String type = "";
    private StringBuilder data;

    EventConnection(Runnable onSilence) {
        this.onSilence = onSilence;
    }

    BodySubscriber<String> bodySubscriber() {
        return BodySubscribers.fromLineSubscriber(this, self -> "", StandardCharsets.UTF_8, null);
    }

    void readFrom(CompletableFuture<?> response) {
        exchange = response;
    }

    CompletableFuture<?> opened() {
        return subscription;
    }

    /**
     * The next message; empty if none is complete at the deadline.
     *
     * @throws IOException when the stream has ended, or was silent for too long
     */
    Optional<Message> next(long deadlineNanos) throws IOException, InterruptedException {
        while (true) {
            long now = System.nanoTime();
            long untilSilent = lastHeard + MAX_SILENCE_NANOS - now;
            Line line = lines.poll(Math.min(deadlineNanos - now, untilSilent), TimeUnit.NANOSECONDS);
            if (line == null && untilSilent <= deadlineNanos - now) {
                onSilence.run();
                throw new IOException("the server has sent nothing for 45 s");
            } else if (line == null) {
                return Optional.empty();
            } else if (line.end() != null) {
                throw line.end();
            }
            lastHeard = System.nanoTime();
            subscription.join().request(1);
            Optional<Message> message = parse(line.text());
            if (message.isPresent()) {
                return message;
            }
        }
    }

    private Optional<Message> parse(String line) {
        if (line.isEmpty()) {
            Optional<Message> message = Optional.ofNullable(data).map(text -> new Message(id, type, text.toString()));
            type = "";
            data = null;
            return message;
        }
        int colon = line.indexOf(':');
        String value = colon < 0 ? "" : line.substring(colon + (line.startsWith(" ", colon + 1) ? 2 : 1));
        switch (colon < 0 ? line : line.substring(0, colon)) {
            case "id" -> id = value;
            case "event" -> type = value;
            case "data" ->
                data = data == null
                        ? new StringBuilder(value)
                        : data.append('\n').append(value);
            default -> {} // a comment, or a field that we do not need
        }
        return Optional.empty();
    }

    void close() {
        if (subscription.isDone()) {
            subscription.join().cancel();
        }
        exchange.cancel(true);
        onComplete();
    }

    @Override
    public void onSubscribe(Flow.Subscription granted) {
        granted.request(1);
        subscription.complete(granted);
    }

    @Override
    public void onNext(String line) {
        lines.add(new Line(line, null));
    }

    @Override
    public void onError(Throwable failure) {
        lines.add(new Line("", new IOException(failure)));
    }

    @Override
    public void onComplete() {
        lines.add(new Line("", new EOFException("the stream has ended")));
    }
}
