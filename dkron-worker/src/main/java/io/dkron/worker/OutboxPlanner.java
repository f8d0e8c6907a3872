package io.dkron.worker;

import io.dkron.worker.internal.TaskChange;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides which rows one pass over the outbox drops, which it sends together, and with what times. Does no I/O. */
final class OutboxPlanner {
    /** Keeps a request below the server's default limit of 1 MiB, at three bytes for a character. */
    private static final int MAX_BATCH_PAYLOAD = 256 * 1024;

    private final Instant start;
    private final Map<List<String>, Long> lastOverrides = new HashMap<>();
    private final Map<List<String>, Deque<OutboxRow>> superseded = new HashMap<>();
    private final Map<List<String>, Instant> partitionTimes = new HashMap<>();

    OutboxPlanner(Instant start) {
        this.start = start;
    }

    /** The keys of the rows that a row on any page might yet turn out to supersede. */
    List<String> keysToLookUp(List<OutboxRow> rows) {
        return rows.stream()
                .filter(row -> row.schedules() && !isSuperseded(row))
                .map(OutboxRow::key)
                .distinct()
                .toList();
    }

    void noteOverrides(Map<List<String>, Long> found) {
        lastOverrides.putAll(found);
    }

    /**
     * Whether a later row cancels or replaces what this one schedules. Sending it would let an overdue task start before that
     * row arrives, and the later row has the same result without it. A cancellation is always sent: it stops a running task.
     */
    private boolean isSuperseded(OutboxRow row) {
        return row.schedules() && lastOverrides.getOrDefault(row.task(), 0L) > row.id();
    }

    /** The rows to delete together with this one. They stay until then, since they count again if a server refuses it. */
    List<OutboxRow> takeSupersededBy(OutboxRow row) {
        Deque<OutboxRow> ofTask = superseded.get(row.task());
        List<OutboxRow> earlier = new ArrayList<>();
        while (ofTask != null && !ofTask.isEmpty() && ofTask.peek().id() < row.id()) {
            earlier.add(ofTask.remove());
        }
        return earlier;
    }

    /**
     * Groups the rows of one job into requests, such that no row overtakes one of its key or partition. Only additions share a
     * request: after a crash the groups differ, and a replacement needs its own idempotency key to be applied once.
     */
    List<List<OutboxRow>> requests(List<OutboxRow> rows) {
        List<List<OutboxRow>> requests = new ArrayList<>();
        List<OutboxRow> batch = new ArrayList<>();
        for (OutboxRow row : rows) {
            if (isSuperseded(row)) {
                superseded
                        .computeIfAbsent(row.task(), task -> new ArrayDeque<>())
                        .add(row);
                continue;
            }
            boolean joins = row.onlyAdds();
            if (joins ? !hasRoom(batch, row) : mustFollow(batch, row)) {
                requests.add(batch);
                batch = new ArrayList<>();
            }
            if (joins) {
                batch.add(row);
            } else {
                requests.add(List.of(row));
            }
        }
        requests.add(batch);
        return requests;
    }

    private static boolean hasRoom(List<OutboxRow> batch, OutboxRow row) {
        return batch.stream().noneMatch(other -> other.key().equals(row.key()))
                && batch.stream().mapToInt(OutboxRow::payloadLength).sum() + row.payloadLength() <= MAX_BATCH_PAYLOAD;
    }

    private static boolean mustFollow(List<OutboxRow> batch, OutboxRow row) {
        return batch.stream().anyMatch(other -> !Collections.disjoint(other.queues(), row.queues()));
    }

    /**
     * A task without a time takes its place in its partition from when its row was written. These times never go back within a
     * pass, although the clocks of instances differ, and rows of an older library have none.
     */
    TaskChange changeOf(OutboxRow row) {
        TaskChange change = row.change().orElseThrow();
        if (!change.isOrderedByArrival()) {
            return change;
        }
        return change.orderedAt(partitionTimes.merge(
                List.of(change.name(), change.partition()),
                row.written().orElse(start),
                (earlier, own) -> own.isAfter(earlier) ? own : earlier));
    }
}
