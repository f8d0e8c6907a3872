package io.dkron.core.engine;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads outcomes from a store. Damaged records are logged and left out. Throws {@link io.dkron.core.store.StoreException}. */
public record OutcomeRepository(Store store, Keys keys) {
    private static final int PAGE = 500;

    /** All entries of the job with this uid. */
    public List<OutcomeEntry> of(String jobUid) {
        List<OutcomeEntry> all = new ArrayList<>();
        entries(OutcomeEntry.prefixOf(jobUid))
                .forEachRemaining(entry -> decode(entry).ifPresent(all::add));
        return all;
    }

    /** Reads the store while it is consumed. */
    public Iterator<Entry> entries(String prefix) {
        return new Entries(store, StoredKinds.OUTCOMES.prefix(keys) + prefix, "", PAGE);
    }

    public String nameOf(Entry entry) {
        return StoredKinds.OUTCOMES.nameOf(keys, entry.key()).orElseThrow();
    }

    public Optional<OutcomeEntry> decode(Entry entry) {
        return RecordSet.decode(StoredKinds.OUTCOMES, entry.key(), nameOf(entry), entry.value());
    }

    /** The marker as it holds for the present leader, which may be of an older version. */
    public OutcomeMarker marker(Instant now) {
        // First, since a takeover between the two reads must not look like an older one.
        long term = StoredKinds.LEADER
                .find(store, keys, StoredKind.SINGLE)
                .map(LeaderRecord::term)
                .orElse(0L);
        Optional<OutcomeMarker> stored = StoredKinds.OUTCOME_MARKER.find(store, keys, StoredKind.SINGLE);
        return stored.filter(marker -> marker.term() > term).orElseGet(() -> OutcomeMarker.in(stored, term, now));
    }
}
