package io.dkron.connectors.adapter;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.StoreClient;
import io.dkron.core.store.StoreConnection;
import io.dkron.core.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The connection that a caller holds for one or a few calls. Closing it twice is harmless; using it after that fails.
 */
public class StoreHandle implements StoreConnection {
    private StoreManagedConnection owner;
    private boolean closed;

    StoreHandle(StoreManagedConnection owner) {
        this.owner = owner;
    }

    @Override
    public Optional<Entry> get(String key) {
        return client().get(key);
    }

    @Override
    public List<Entry> getAll(Set<String> keys) {
        return client().getAll(keys);
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        return client().list(prefix, after, limit);
    }

    @Override
    public CommitResult commit(Batch batch) {
        return client().commit(batch);
    }

    @Override
    public Health health() {
        return client().health();
    }

    @Override
    public Limits limits() {
        return client().limits();
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        StoreClient client = client();
        return type.isInstance(client) ? Optional.of(type.cast(client)) : Optional.empty();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            owner.closed(this);
        }
    }

    /** @throws StoreException if the store cannot be opened, or this handle was closed */
    StoreClient client() {
        if (closed) {
            throw new StoreException("store connection used after it was closed");
        }
        return owner.client();
    }

    void invalidate() {
        closed = true;
    }

    void moveTo(StoreManagedConnection other) {
        owner.moved(this);
        owner = other;
    }
}
