package io.dkron.agent.container;

import io.dkron.core.json.Json;
import io.dkron.core.problem.InvalidInputException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;

/** HTTP over the engine's socket: a connection for each request, no retries, no proxies. Safe for many threads. */
final class EngineTransport implements AutoCloseable {
    private static final int MAX_ERROR_BYTES = 16 << 10;
    private static final int MAX_REASON_LENGTH = 1_000;

    /** Reads a successful response. */
    interface Reader<T> {
        T read(HttpResponse head, InputStream body) throws IOException, EngineException;
    }

    private final Path socket;
    private final Set<EngineCall> inProgress = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    EngineTransport(Path socket) {
        this.socket = socket;
    }

    <T> T send(EngineCall call, Reader<T> reader) throws EngineException {
        inProgress.add(call);
        try (call) {
            if (closed) {
                throw new IOException("the node stops");
            }
            EngineCall.Response response = call.send(socket);
            int status = response.head().getCode();
            if (status >= 300 && status != 304) { // 304: it is in that state already
                throw EngineException.refused(
                        status, reason(status, response.body().readNBytes(MAX_ERROR_BYTES)));
            }
            return reader.read(response.head(), response.body());
        } catch (InvalidInputException | HttpException e) {
            throw EngineException.refused(
                    200, "the answer of " + socket + " is not that of the Engine API: " + e.getMessage());
        } catch (IOException | ClosedSelectorException | CancelledKeyException e) { // the latter two if it is aborted
            String cause = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            throw EngineException.unanswered("the engine at " + socket + " does not answer: " + cause, e);
        } finally {
            inProgress.remove(call);
        }
    }

    private static String reason(int status, byte[] body) {
        String text;
        try {
            text = Json.read(body) instanceof Map<?, ?> error && error.get("message") instanceof String message
                    ? message
                    : "";
        } catch (InvalidInputException e) {
            text = new String(body, StandardCharsets.UTF_8);
        }
        return text.isBlank() ? "status " + status : oneLine(text);
    }

    /** A text of the engine or a registry, as an error line. */
    static String oneLine(String text) {
        String line = text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        return line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH) + "…";
    }

    /** Ends all requests in progress. */
    @Override
    public void close() {
        closed = true;
        inProgress.forEach(EngineCall::close);
    }
}
