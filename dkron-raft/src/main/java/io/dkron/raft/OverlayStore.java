package io.dkron.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A read-only view of a store with further batches applied in memory. Apply all of them before sharing it. */
final class OverlayStore implements Store {
    private static final Comparator<String> KEY_ORDER =
            Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

    private final Store base;
    private final NavigableMap<String, Optional<Entry>> changes = new TreeMap<>(KEY_ORDER); // empty: deleted

    OverlayStore(Store base) {
        this.base = base;
    }

    /** As in a replica, a batch applies only if its preconditions hold, and its index is the version of its keys. */
    void apply(long index, Batch batch) {
        if (batch.expected().entrySet().stream().allMatch(each -> version(each.getKey()) == each.getValue())) {
            batch.writes().forEach((key, value) -> changes.put(key, value.map(bytes -> new Entry(key, bytes, index))));
        }
    }

    private long version(String key) {
        return get(key).map(Entry::version).orElse(Batch.ABSENT);
    }

    @Override
    public Optional<Entry> get(String key) {
        return changes.containsKey(key) ? changes.getOrDefault(key, Optional.empty()) : base.get(key);
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        // One more than the limit from each side shows whether the list goes on.
        List<Entry> merged = Stream.concat(
                        unchanged(prefix, after, limit).limit(limit + 1L),
                        changed(prefix, after).limit(limit + 1L))
                .sorted(Comparator.comparing(Entry::key, KEY_ORDER))
                .toList();
        return new Page(merged.subList(0, Math.min(limit, merged.size())), merged.size() > limit);
    }

    private Stream<Entry> unchanged(String prefix, String after, int pageSize) {
        Iterable<Entry> entries = () -> new Entries(base, prefix, after, pageSize);
        return StreamSupport.stream(entries.spliterator(), false).filter(entry -> !changes.containsKey(entry.key()));
    }

    private Stream<Entry> changed(String prefix, String after) {
        return changes.tailMap(after, false).values().stream()
                .flatMap(Optional::stream)
                .filter(entry -> entry.key().startsWith(prefix));
    }

    @Override
    public CommitResult commit(Batch batch) {
        return new CommitResult.Failed("this view of the store is read-only");
    }

    @Override
    public Health health() {
        return base.health();
    }
}
