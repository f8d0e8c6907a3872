package io.dkron.server.leader;

import io.dkron.core.cluster.Trust;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Health;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Page;
import io.dkron.core.store.Store;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The store for a long task of the {@link StoreWriter}: commits renew the lease, and fail once the task must end. */
record ElectedStore(Store store, BooleanSupplier mayWrite, Trust lease, LongSupplier nanoTime) implements Store {
    @Override
    public CommitResult commit(Batch batch) {
        if (!mayWrite.getAsBoolean()) {
            return new CommitResult.Failed("this server is no longer elected, or is shutting down");
        }
        long sent = nanoTime.getAsLong();
        CommitResult result = store.commit(batch);
        if (result instanceof CommitResult.Committed) {
            lease.acknowledged(sent);
        }
        return result;
    }

    @Override
    public Optional<Entry> get(String key) {
        return store.get(key);
    }

    @Override
    public Page list(String prefix, String after, int limit) {
        return store.list(prefix, after, limit);
    }

    @Override
    public Health health() {
        return store.health();
    }

    @Override
    public Limits limits() {
        return store.limits();
    }
}
