package io.dkron.core.cluster;

import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.time.Instant;

/** Commits in place of an engine. Each batch rewrites the leader record, and fails if another server has (protocol P4). Not thread-safe. */
public final class FencedWriter {
    private final Store store;
    private final String leaderKey;
    private LeaderRecord record;
    private long version;

    /** @param version of the leader record in the store */
    public FencedWriter(Store store, Keys keys, LeaderRecord record, long version) {
        this.store = store;
        this.leaderKey = keys.leader();
        this.record = record;
        this.version = version;
    }

    public LeaderRecord record() {
        return record;
    }

    /** See {@link #commit}. */
    public void commitNext(Batch batch, Instant now) {
        commit(batch, record.next(now));
    }

    /** @throws StoreException unless the batch is known to be committed */
    public void commit(Batch batch, LeaderRecord next) {
        batch.expect(leaderKey, version).put(leaderKey, LeaderRecords.JSON.write(next));
        version = switch (store.commit(batch)) {
            case CommitResult.Committed(long committed) -> committed;
            case CommitResult.Refused _ -> throw new StoreException("another server took the leadership");
            case CommitResult.Failed(String reason) -> throw new StoreException(reason);
            case CommitResult.Unknown(String reason) -> throw new StoreException(reason);
        };
        record = next;
    }
}
