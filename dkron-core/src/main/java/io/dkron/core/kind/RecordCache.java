package io.dkron.core.kind;

import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The records of all {@link StoredKind#cached} kinds, as this server's copy of the store has them. Thread-safe. */
public final class RecordCache implements BatchListener {
    private final Keys keys;
    private final Store copy;
    private final List<StoredKind<?>> kinds;
    private volatile RecordSet records;

    /**
     * @param copy this server's copy of the store, read whenever it is replaced
     * @param declared all kinds
     */
    public RecordCache(Keys keys, Store copy, List<StoredKind<?>> declared) {
        this.keys = keys;
        this.copy = copy;
        this.kinds = declared.stream().filter(StoredKind::cached).toList();
        this.records = RecordSet.empty(kinds);
    }

    /** The records of a kind by name: a snapshot that later changes leave alone. */
    public <T> SortedMap<String, T> all(StoredKind<T> kind) {
        return records.of(kind);
    }

    public <T> Optional<T> find(StoredKind<T> kind, String name) {
        return Optional.ofNullable(all(kind).get(name));
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        records = records.after(batch, keys); // listeners are called by one thread
    }

    @Override
    public void replaced(long index) {
        records = RecordSet.read(copy, keys, kinds);
    }
}
