package io.dkron.server.service;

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

    private final Keys keys;
    private final Store copy;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private volatile Map<String, QueuedRun> runs = new ConcurrentHashMap<>();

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

    @Override
    public void applied(long index, Batch batch, long version) {
        batch.writes()
                .forEach((key, value) -> KIND.nameOf(keys, key)
                        .ifPresent(id -> value.flatMap(bytes -> RecordSet.decode(KIND, key, id, bytes))
                                .ifPresentOrElse(run -> runs.put(id, run), () -> runs.remove(id))));
        waits.forEach(this::wake);
    }

    @Override
    public void replaced(long index) {
        runs = new ConcurrentHashMap<>(RecordSet.read(copy, keys, List.of(KIND)).of(KIND));
        waits.forEach(this::wake);
    }

    /** Completes with true once the run is not in the queue. To give up, complete it with false. */
    CompletableFuture<Boolean> awaitLeave(String id) {
        Wait wait = new Wait(id, new CompletableFuture<>());
        waits.add(wait);
        wait.left().thenRun(() -> waits.remove(wait));
        wake(wait);
        return wait.left();
    }

    private void wake(Wait wait) {
        if (!runs.containsKey(wait.id())) {
            wait.left().complete(true);
        }
    }
}
