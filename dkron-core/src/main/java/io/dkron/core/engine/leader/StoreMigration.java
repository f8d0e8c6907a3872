package io.dkron.core.engine.leader;

import io.dkron.core.cluster.FencedWriter;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchPacker;
import io.dkron.core.store.Entries;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.task.TaskState;
import java.time.Instant;

/**
 * Migrates a store to {@link StoreFormat#VERSION}, before an engine reads it.
 *
 * <p>The leader record already shows that the migration has begun, so no older server can lead meanwhile. Only the last commit
 * raises the format of the data. If the leader fails before that, the next one begins again, so each step must leave a record alone
 * that it has converted already. A damaged record stays as it is, for {@code dkron store check} to report.
 */
final class StoreMigration {
    private static final System.Logger LOG = System.getLogger(StoreMigration.class.getName());
    private static final int PAGE = 500;

    private StoreMigration() {}

    /** @throws io.dkron.core.store.StoreException if the store fails, or another server has taken the leadership */
    static void run(Store store, Keys keys, FencedWriter writer, Instant now) {
        int from = writer.record().format().data();
        BatchPacker packer = new BatchPacker(store.limits(), (batch, size) -> writer.commitNext(batch, now));
        if (from < 6) {
            boundFailedTasks(store, keys, packer, now);
        }
        packer.flush();
        LeaderRecord migrated = writer.record().next(now).with(StoreFormat.CURRENT);
        writer.commit(new Batch(), migrated);
        LOG.log(System.Logger.Level.INFO, "store migrated from={0} to={1}", from, StoreFormat.VERSION);
    }

    /** Format 5 has no upper bound for the times of a job's failed tasks, which "retry these failed tasks" refers to. */
    private static void boundFailedTasks(Store store, Keys keys, BatchPacker packer, Instant now) {
        var kind = StoredKinds.TASK_TOTALS;
        new Entries(store, kind.prefix(keys), "", PAGE)
                .forEachRemaining(entry -> RecordSet.decode(
                                kind,
                                entry.key(),
                                kind.nameOf(keys, entry.key()).orElseThrow(),
                                entry.value())
                        .filter(totals -> totals.count(TaskState.FAILED) > 0
                                && totals.failedBefore().isEmpty())
                        .ifPresent(totals -> packer.put(entry.key(), kind.write(totals.withFailedBefore(now)))));
    }
}
