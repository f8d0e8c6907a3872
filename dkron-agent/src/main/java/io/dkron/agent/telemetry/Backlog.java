package io.dkron.agent.telemetry;

import com.google.protobuf.MessageLite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;

/** Messages that wait for the collector, up to a size. Many threads may add; one sends. */
final class Backlog<T extends MessageLite> {
    private static final int BATCH_BYTES = 1 << 20;

    private final long mostBytes;
    private final Queue<T> waiting = new ArrayDeque<>();
    private long bytes;
    private long dropped;

    Backlog(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    synchronized void add(T message) {
        if (bytes + message.getSerializedSize() > mostBytes) {
            dropped++;
        } else {
            waiting.add(message);
            bytes += message.getSerializedSize();
        }
    }

    /** Hands over batches until none waits, or the sender says false: then that batch stays. */
    void send(Predicate<List<T>> sender) {
        for (List<T> batch = oldest(); !batch.isEmpty() && sender.test(batch); batch = oldest()) {
            remove(batch.size());
        }
    }

    /** How many found no room since the last call. */
    synchronized long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    private synchronized List<T> oldest() {
        List<T> batch = new ArrayList<>();
        long size = 0;
        for (Iterator<T> each = waiting.iterator(); each.hasNext() && size < BATCH_BYTES; ) {
            T message = each.next();
            batch.add(message);
            size += message.getSerializedSize();
        }
        return batch;
    }

    private synchronized void remove(int count) {
        for (int i = 0; i < count; i++) {
            bytes -= waiting.remove().getSerializedSize();
        }
    }
}
