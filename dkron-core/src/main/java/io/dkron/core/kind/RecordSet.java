package io.dkron.core.kind;

import io.dkron.core.store.Batch;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All records of some kinds at one moment, decoded. Damaged records are logged and left out. Immutable. */
public final class RecordSet {
    private static final Logger LOG = System.getLogger(RecordSet.class.getName());

    private final Map<StoredKind<?>, SortedMap<String, Object>> byKind;

    private RecordSet(Map<StoredKind<?>, SortedMap<String, Object>> byKind) {
        this.byKind = byKind;
    }

    /** These kinds without any record. */
    public static RecordSet empty(Collection<StoredKind<?>> kinds) {
        Map<StoredKind<?>, SortedMap<String, Object>> byKind = new HashMap<>();
        kinds.forEach(kind -> byKind.put(kind, new TreeMap<>()));
        return new RecordSet(byKind);
    }

    /**
     * Reads these kinds, in their order.
     *
     * @throws StoreException if the store cannot be read
     */
    public static RecordSet read(Store store, Keys keys, Collection<StoredKind<?>> kinds) {
        RecordSet set = empty(kinds);
        for (StoredKind<?> kind : kinds) {
            kind.entries(store, keys).forEachRemaining(entry -> {
                String name = kind.nameOf(keys, entry.key()).orElseThrow();
                decode(kind, entry.key(), name, entry.value())
                        .ifPresent(value -> set.byKind.get(kind).put(name, value));
            });
        }
        return set;
    }

    /** Reads one record as {@link StoredKind#read} does, and logs it if it is damaged. */
    public static <T> Optional<T> decode(StoredKind<T> kind, String key, String name, byte[] value) {
        return kind.read(name, value, problem -> LOG.log(Level.WARNING, "damaged record key={0}: {1}", key, problem));
    }

    /**
     * The records of a kind by name.
     *
     * @throws IllegalArgumentException if the kind is not in this set, which would otherwise look like no records
     */
    @SuppressWarnings("unchecked") // the values of a kind come from its own reader
    public <T> SortedMap<String, T> of(StoredKind<T> kind) {
        SortedMap<String, Object> records = byKind.get(kind);
        if (records == null) {
            throw new IllegalArgumentException("records of the kind " + kind + " are not loaded; see its declaration");
        }
        return Collections.unmodifiableSortedMap((SortedMap<String, T>) records);
    }

    /** The records after this batch. */
    public RecordSet after(Batch batch, Keys keys) {
        Map<StoredKind<?>, SortedMap<String, Object>> changed = new HashMap<>();
        for (StoredKind<?> kind : byKind.keySet()) {
            for (String key : batch.writes().keySet()) {
                Optional<String> name = kind.nameOf(keys, key);
                if (name.isPresent()) {
                    SortedMap<String, Object> records =
                            changed.computeIfAbsent(kind, k -> new TreeMap<>(byKind.get(k)));
                    records.remove(name.get());
                    batch.writes()
                            .get(key)
                            .flatMap(bytes -> decode(kind, key, name.get(), bytes))
                            .ifPresent(read -> records.put(name.get(), read));
                }
            }
        }
        if (changed.isEmpty()) {
            return this;
        }
        byKind.forEach(changed::putIfAbsent);
        return new RecordSet(changed);
    }
}
