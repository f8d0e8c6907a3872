package io.dkron.server.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.execution.Execution;
import java.util.Base64;
import java.util.Comparator;
import java.util.Optional;

/**
 * A position in the list of all executions: the newest run group first, and within a group the last attempt first. No part
 * of it ever changes for an execution, so paging neither repeats nor skips one. Any server understands it.
 */
public record ExecutionCursor(long group, long number, String job, String node) implements Comparable<ExecutionCursor> {
    public static final ExecutionCursor START = before(Long.MAX_VALUE);

    private static final Comparator<ExecutionCursor> ORDER = Comparator.comparingLong(ExecutionCursor::group)
            .thenComparingLong(ExecutionCursor::number)
            .reversed()
            .thenComparing(ExecutionCursor::job)
            .thenComparing(ExecutionCursor::node);

    static ExecutionCursor of(Execution execution) {
        return new ExecutionCursor(
                execution.group(),
                execution.id().number(),
                execution.job().value(),
                execution.id().node());
    }

    /** The position before all executions of this group. */
    static ExecutionCursor before(long group) {
        return new ExecutionCursor(group, Long.MAX_VALUE, "", "");
    }

    /** Empty if the text is not one of {@link #text}. */
    public static Optional<ExecutionCursor> parse(String text) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(text), UTF_8).split("\0", -1);
            return parts.length == 4
                    ? Optional.of(
                            new ExecutionCursor(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2], parts[3]))
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** An opaque text that needs no escaping in a URL. */
    public String text() {
        String parts = String.join("\0", Long.toString(group), Long.toString(number), job, node);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(parts.getBytes(UTF_8));
    }

    @Override
    public int compareTo(ExecutionCursor other) {
        return ORDER.compare(this, other);
    }
}
