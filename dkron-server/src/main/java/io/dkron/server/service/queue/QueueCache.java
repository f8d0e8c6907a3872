package io.dkron.server.service.queue;

import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchListener;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The queued runs, as this server's copy of the store has them, and the clients that wait for one to leave. Unlike a {@link
 * io.dkron.core.kind.RecordCache}, it does not copy all records for each change. Safe for many threads.
 */
public final class QueueCache implements BatchListener {
    private static final StoredKind<QueuedRun> KIND = StoredKinds.QUEUED_RUNS;
    private static final int REMEMBERED = 4_096;

    private final Keys keys;
    private final Store copy;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private volatile Map<String, QueuedRun> runs = new ConcurrentHashMap<>();

    /** The runs that left last, by id. Each has the record of its request if the leader stored the outcome there. */
    private final Map<String, Optional<RequestRecord>> departed = Collections.synchronizedMap(new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Optional<RequestRecord>> eldest) {
            return size() > REMEMBERED;
        }
    });

    private record Wait(String id, CompletableFuture<Boolean> left) {}

    /** @param copy this server's copy of the store, read whenever it is replaced */
    public QueueCache(Keys keys, Store copy) {
        this.keys = keys;
        this.copy = copy;
    }

    /** A view that shows later changes. */
    Collection<QueuedRun> all() {
        return Collections.unmodifiableCollection(runs.values());
    }

    Optional<QueuedRun> find(String id) {
        return Optional.ofNullable(runs.get(id));
    }

    /** The record with the group or the drop reason of a run that left the queue recently. */
    Optional<RequestRecord> outcome(String id) {
        return departed.getOrDefault(id, Optional.empty());
    }

    @Override
    public void applied(long index, Batch batch, long version) {
        Map<String, Optional<RequestRecord>> left = new HashMap<>();
        batch.writes()
                .forEach((key, value) -> KIND.nameOf(keys, key)
                        .ifPresent(id -> value.flatMap(bytes -> RecordSet.decode(KIND, key, id, bytes))
                                .ifPresentOrElse(run -> add(id, run), () -> left.put(id, Optional.empty()))));
        if (!left.isEmpty()) {
            batch.writes().forEach((key, value) -> value.ifPresent(bytes -> readOutcomes(key, bytes, left)));
            remove(left);
        }
    }

    /** No batch tells of the runs that left meanwhile, so the outcomes of awaited ones are read from the copy. */
    @Override
    public void replaced(long index) {
        Map<String, QueuedRun> stored =
                RecordSet.read(copy, keys, List.of(KIND)).of(KIND);
        Map<String, Optional<RequestRecord>> left = new HashMap<>();
        waits.stream()
                .filter(wait -> !stored.containsKey(wait.id()))
                .forEach(wait -> left.put(wait.id(), outcome(wait.id())));
        if (!left.isEmpty()) {
            StoredKinds.REQUESTS
                    .entries(copy, keys)
                    .forEachRemaining(entry -> readOutcomes(entry.key(), entry.value(), left));
        }
        stored.keySet().forEach(departed::remove);
        remove(left);
        runs = new ConcurrentHashMap<>(stored);
    }

    private void add(String id, QueuedRun run) {
        runs.put(id, run);
        departed.remove(id); // an expired Idempotency-Key gives the same id again
    }

    private void remove(Map<String, Optional<RequestRecord>> left) {
        departed.putAll(left); // first, so that a reader finds each run in one of the maps
        left.keySet().forEach(runs::remove);
        waits.stream()
                .filter(wait -> left.containsKey(wait.id()))
                .forEach(wait -> wait.left().complete(true));
    }

    private void readOutcomes(String key, byte[] value, Map<String, Optional<RequestRecord>> left) {
        List<RequestRecord> records = StoredKinds.REQUESTS
                .nameOf(keys, key)
                .flatMap(name -> RecordSet.decode(StoredKinds.REQUESTS, key, name, value))
                .orElse(List.of());
        for (RequestRecord record : records) {
            if (record.waitingAs().isEmpty()) {
                record.told().queued().ifPresent(run -> left.replace(run.id(), Optional.of(record)));
            }
        }
    }

    /**
     * Completes with true once the run has left the queue. To give up, complete it with false.
     *
     * @param justQueued if the run is unknown, this copy lags behind the leader; otherwise it left long ago
     */
    CompletableFuture<Boolean> awaitLeave(String id, boolean justQueued) {
        Wait wait = new Wait(id, new CompletableFuture<>());
        waits.add(wait);
        wait.left().thenRun(() -> waits.remove(wait));
        if (departed.containsKey(id) || (!justQueued && !runs.containsKey(id))) {
            wait.left().complete(true);
        }
        return wait.left();
    }
}
