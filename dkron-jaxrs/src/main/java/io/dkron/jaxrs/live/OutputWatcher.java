package io.dkron.jaxrs.live;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.server.access.Identification;
import io.dkron.server.live.OutputChunk;
import io.dkron.server.live.OutputSubscription;
import io.dkron.server.service.execution.ExecutionService;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One client that watches one output. What was printed before, and what the buffer dropped, is read from the node. The
 * last event contains the ended execution.
 */
final class OutputWatcher implements Runnable, Beats.Stream {
    private static final int PIECE = 64 << 10;

    private final Connection connection;
    private final Beats beats;
    private final ExecutionService executions;
    private final Execution execution;
    private final Pump pump = new Pump(this::step);
    private volatile OutputSubscription subscription;
    private final boolean reason;
    private long at; // used by the pump only
    private boolean done; // used by the pump only

    /**
     * A place in the stream. It is the id of each event, so that a client can continue there.
     *
     * @param at number of bytes that the client has received
     * @param reason whether these bytes include the reason of a failure, as they do if the execution had already ended
     *     when the client connected
     */
    record Place(long at, boolean reason) {
        private static final Pattern TEXT = Pattern.compile("(\\d{1,18})(r?)");

        static Optional<Place> parse(String text) {
            Matcher parts = TEXT.matcher(text);
            return parts.matches()
                    ? Optional.of(new Place(
                            Long.parseLong(parts.group(1)), !parts.group(2).isEmpty()))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return at + (reason ? "r" : "");
        }
    }

    OutputWatcher(Connection connection, Beats beats, ExecutionService executions, Execution execution, Place from) {
        this.connection = connection;
        this.beats = beats;
        this.executions = executions;
        this.execution = execution;
        this.at = from.at();
        this.reason = from.reason();
    }

    /** @param reader who reads it */
    void start(OutputSubscription watching, Identification reader) {
        connection.comment("");
        subscription = watching;
        beats.begin(this, reader, pump);
    }

    /** Called when there is new output. */
    @Override
    public void run() {
        pump.run();
    }

    private void step() {
        OutputSubscription watching = subscription;
        if (watching == null || done) {
            return;
        }
        boolean ended = watching.ended(); // before draining, since no output follows the end
        List<OutputChunk> chunks = watching.drain();
        boolean there = chunks.isEmpty() || chunks.get(0).offset() > at ? catchUp(ended) : connection.open();
        for (OutputChunk chunk : chunks) {
            there = there && send(chunk, false);
        }
        if (there && ended) {
            catchUp(true);
            executions
                    .find(execution.job(), execution.id())
                    .ifPresent(last -> connection.send(
                            new Place(at, reason).toString(),
                            "end",
                            new String(
                                    ExecutionJson.write(last, Profile.V4, ExecutionJson.View.EVENT),
                                    StandardCharsets.UTF_8)));
        }
        if (!there || ended) {
            done = true;
            close();
        }
    }

    /** Reads and sends everything after the present place. @return whether the client is still there */
    private boolean catchUp(boolean last) {
        boolean there = connection.open();
        while (there) {
            long before = at;
            Optional<OutputChunk> part = executions.output(execution.job(), execution.id(), at, PIECE, reason);
            if (part.isEmpty() || part.get().bytes().length == 0) {
                return true;
            }
            there = send(part.get(), last && part.get().bytes().length < PIECE);
            if (at == before) {
                return there; // only half a character so far
            }
        }
        return false;
    }

    /**
     * Sends the part of the chunk after the present place. Half a character at its end has to wait, unless this is the
     * last chunk.
     */
    private boolean send(OutputChunk chunk, boolean last) {
        if (chunk.end() <= at) {
            return connection.open();
        }
        int skip = (int) Math.max(0, at - chunk.offset());
        long offset = chunk.offset() + skip;
        byte[] bytes = Arrays.copyOfRange(chunk.bytes(), skip, chunk.bytes().length);
        int whole = Utf8.wholeCharacters(bytes);
        boolean text = whole >= 0 && (whole == bytes.length || !last);
        byte[] sent = text && whole < bytes.length ? Arrays.copyOf(bytes, whole) : bytes;
        at = offset + sent.length;
        if (sent.length == 0) {
            return connection.open();
        }
        byte[] data = Rendered.json(json -> data(json, offset, sent, text));
        return connection.send(new Place(at, reason).toString(), "output", new String(data, StandardCharsets.UTF_8));
    }

    private static void data(JsonOut json, long offset, byte[] bytes, boolean text) {
        json.startObject().number("offset", offset);
        if (text) {
            json.text("text", new String(bytes, StandardCharsets.UTF_8));
        } else {
            json.name("base64").base64(bytes);
        }
        json.endObject();
    }

    @Override
    public boolean beat() {
        boolean there = connection.comment("");
        if (!there) {
            close();
        }
        return there;
    }

    @Override
    public void close() {
        Optional.ofNullable(subscription).ifPresent(OutputSubscription::close);
        connection.close();
        beats.remove(this);
    }
}
