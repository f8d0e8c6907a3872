package io.dkron.core.store;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A key-value store with atomic batches. Keys are non-empty texts without NUL, ordered by their UTF-8 bytes. After a
 * successful {@link #commit}, {@link #get} and {@link #list} on the same node see this commit and all earlier ones
 * (protocol P15). Safe for use by many threads.
 */
public interface Store {
    /** @throws StoreException if the store cannot be read */
    Optional<Entry> get(String key);

    /**
     * The entries of those keys that exist, in any order. A concurrent commit may be visible in part.
     *
     * @throws StoreException if the store cannot be read
     */
    default List<Entry> getAll(Set<String> keys) {
        return keys.stream().flatMap(key -> get(key).stream()).toList();
    }

    /**
     * The entries whose key starts with the prefix, ordered by key. A concurrent commit may be visible in part; later
     * calls see all of it.
     *
     * @param after an exclusive lower bound for the keys; empty for none
     * @param limit maximum number of entries, from 1. If entries are large or the store is slow, it may return fewer,
     *     but at least one, with {@link Page#more} set
     * @throws StoreException if the store cannot be read
     */
    Page list(String prefix, String after, int limit);

    /** Stores a batch durably, or nothing of it. Failures of the store are results, not exceptions. */
    CommitResult commit(Batch batch);

    Health health();

    /** The maximum size of a batch; never changes. */
    default Limits limits() {
        return Limits.NONE;
    }
}
