package io.dkron.core.store;

import java.util.function.ObjIntConsumer;

/**
 * Packs any number of writes into batches within a store's limits, in their order. Each batch has room left for a fence
 * and a marker. Not thread-safe.
 */
public final class BatchPacker {
    public static final int RESERVED_BYTES = 4 << 10;

    private static final int RESERVED_KEYS = 2;
    private static final int MAX_KEYS = 500;
    private static final int MAX_BYTES = 4 << 20;

    private final int maxKeys;
    private final int maxBytes;
    private final ObjIntConsumer<Batch> committer;
    private Batch batch = new Batch();
    private int bytes;

    /** @param committer gets each full batch with its approximate size in bytes */
    public BatchPacker(Limits limits, ObjIntConsumer<Batch> committer) {
        this.maxKeys = Math.min(limits.operations(), MAX_KEYS) - RESERVED_KEYS;
        this.maxBytes = Math.min(limits.bytes(), MAX_BYTES) - RESERVED_BYTES;
        this.committer = committer;
    }

    public void put(String key, byte[] value) {
        makeRoom(key, value.length);
        batch.put(key, value);
    }

    public void delete(String key) {
        makeRoom(key, 0);
        batch.delete(key);
    }

    private void makeRoom(String key, int valueBytes) {
        int weight = key.length() * 3 + valueBytes; // UTF-8 takes up to three bytes for a char
        if (batch.writes().size() == maxKeys || bytes + weight > maxBytes) {
            flush();
        }
        bytes += weight;
    }

    /** Commits the writes that wait, if there are any. */
    public void flush() {
        if (!batch.isEmpty()) {
            committer.accept(batch, bytes);
            batch = new Batch();
            bytes = 0;
        }
    }
}
