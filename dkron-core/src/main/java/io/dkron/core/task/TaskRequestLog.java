package io.dkron.core.task;

import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The last requests that changed a task, or many of a job's tasks, the newest last, so that a repeated one changes nothing (protocol P16).
 *
 * @param digests of their ids
 * @param signatures the {@link TaskRequest#signature} of the newest ones. An older server drops these when it writes the task
 */
public record TaskRequestLog(List<String> digests, List<String> signatures) {
    public static final TaskRequestLog EMPTY = new TaskRequestLog(List.of(), List.of());

    private static final int MAX_REQUESTS = 16;

    public TaskRequestLog {
        digests = List.copyOf(digests);
        signatures =
                List.copyOf(signatures.subList(Math.max(0, signatures.size() - digests.size()), signatures.size()));
    }

    public TaskRequestLog with(String requestId, String signature) {
        Stream<String> kept = digests.stream().skip(Math.max(0, digests.size() + 1 - MAX_REQUESTS));
        return new TaskRequestLog(
                Stream.concat(kept, Stream.of(digest(requestId))).toList(),
                Stream.concat(signatures.stream(), Stream.of(signature)).toList());
    }

    public boolean contains(String requestId) {
        return digests.contains(digest(requestId));
    }

    /** Not known any more once the task was changed very often. */
    public boolean beginsWith(String requestId) {
        return digests.size() < MAX_REQUESTS && digests.indexOf(digest(requestId)) == 0;
    }

    /** Whether a request for another change had this id. */
    public boolean conflictsWith(String requestId, String signature) {
        int index = digests.indexOf(digest(requestId)) - (digests.size() - signatures.size());
        return index >= 0 && !signatures.get(index).equals(signature);
    }

    private static String digest(String requestId) {
        return Digests.hex(requestId.getBytes(StandardCharsets.UTF_8), 8);
    }
}
