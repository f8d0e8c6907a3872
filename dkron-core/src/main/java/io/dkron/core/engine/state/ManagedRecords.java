package io.dkron.core.engine.state;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The leader's view of the records that users manage, such as calendars, including changes that are not stored yet. */
public final class ManagedRecords {
    private final Map<StoredKind<?>, SortedMap<String, ?>> byKind = new HashMap<>();
    private final Writes writes;

    public ManagedRecords(Takeover takeover, Writes writes) {
        this.writes = writes;
        StoredKinds.managed().forEach(kind -> byKind.put(kind, new TreeMap<>(takeover.records(kind))));
    }

    /** The records of a managed kind by name: a view that shows later changes. */
    public <T> SortedMap<String, T> all(StoredKind<T> kind) {
        return Collections.unmodifiableSortedMap(records(kind));
    }

    /** Makes the change in memory, and writes it in the present step. */
    public <T> void apply(RecordChange<T> change) {
        if (change.value().isPresent()) {
            records(change.kind()).put(change.name(), change.value().get());
            writes.put(change.kind(), change.name(), change.value().get());
        } else {
            records(change.kind()).remove(change.name());
            writes.delete(change.kind(), change.name());
        }
    }

    @SuppressWarnings("unchecked") // each map holds only values of its kind
    private <T> SortedMap<String, T> records(StoredKind<T> kind) {
        return (SortedMap<String, T>) Objects.requireNonNull(byKind.get(kind), () -> "not a managed kind: " + kind);
    }
}
