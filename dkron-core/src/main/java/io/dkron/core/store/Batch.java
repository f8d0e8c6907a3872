package io.dkron.core.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes and deletes of keys, with preconditions. A store applies all of them or none. A later write of the same key
 * replaces the earlier one (protocol P5). Not thread-safe while it is built. A store neither keeps nor changes it.
 */
public final class Batch {
    /** The version of a key that does not exist. */
    public static final long ABSENT = 0;

    private final Map<String, Long> expected = new LinkedHashMap<>();
    private final Map<String, Optional<byte[]>> writes = new LinkedHashMap<>();
    private final Map<String, Long> expectedView = Collections.unmodifiableMap(expected);
    private final Map<String, Optional<byte[]>> writesView = Collections.unmodifiableMap(writes);

    /**
     * Applies the batch only if the key has this version; {@link #ABSENT} if it must not exist. The first call for a
     * key counts, since later writes in the same batch build on earlier ones.
     */
    public Batch expect(String key, long version) {
        expected.putIfAbsent(Objects.requireNonNull(key), version);
        return this;
    }

    public Batch put(String key, byte[] value) {
        writes.put(Objects.requireNonNull(key), Optional.of(value));
        return this;
    }

    /** Deletes a key, if it exists. */
    public Batch delete(String key) {
        writes.put(Objects.requireNonNull(key), Optional.empty());
        return this;
    }

    /** The keys with preconditions, and the versions that they must have. */
    public Map<String, Long> expected() {
        return expectedView;
    }

    /** The new values by key, in the order of each key's first write; empty for a delete. */
    public Map<String, Optional<byte[]>> writes() {
        return writesView;
    }

    public boolean isEmpty() {
        return writes.isEmpty() && expected.isEmpty();
    }

    @Override
    public String toString() {
        return "Batch[expect=" + expected + ", writes=" + writes.keySet() + "]";
    }
}
