package io.dkron.core.backup;

import io.dkron.core.backup.BackupException.Reason;
import io.dkron.core.cluster.FencedWriter;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.engine.Claim;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.leader.TakeoverAttempt;
import io.dkron.core.history.Change;
import io.dkron.core.history.ChangeRecords;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.maintenance.Suspension;
import io.dkron.core.store.Batch;
import io.dkron.core.store.BatchPacker;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Replaces the data of a store by a backup, in place of the engine of the elected server (protocol P27).
 *
 * <p>The first commit raises the term and sets the {@link CopyMarker}, so that no server leads on what follows. Every
 * commit carries the fence, as the engine's do (protocol P4). The last one removes the marker. A repeated restore
 * starts again by deleting, so it does not matter where the last one ended. For one use.
 */
public final class StoreRestorer {
    /** What a cluster has before it is used, or after all jobs were deleted. */
    private static final Set<StoredKind<?>> INCIDENTAL = Set.of(
            StoredKinds.ACCOUNTS,
            StoredKinds.APPLICATIONS,
            StoredKinds.DECLARATIONS,
            StoredKinds.DISMISSALS,
            StoredKinds.HISTORY,
            StoredKinds.CLOSED_DAYS,
            StoredKinds.CLOSED_HOURS,
            StoredKinds.HOURLY_TOTALS,
            StoredKinds.TALLIES,
            StoredKinds.QUEUED_RUNS,
            StoredKinds.OUTCOMES,
            StoredKinds.EXECUTIONS);

    private final Store store;
    private final RestorePlan plan;
    private final RestoreOptions options;
    private final InstantSource clock;
    private final BackupScope scope;
    private final Keys keys;
    private final byte[] marker;

    public StoreRestorer(Store store, RestorePlan plan, RestoreOptions options, InstantSource clock) {
        this.store = store;
        this.plan = plan;
        this.options = options;
        this.clock = clock;
        this.scope = plan.scope();
        this.keys = scope.keys();
        this.marker = CopyMarker.ofBackup(plan.info().sha256());
    }

    /**
     * Checks that the restore may overwrite the store. Only reads.
     *
     * @throws BackupException if it may not
     * @throws StoreException if the store cannot be read
     */
    public void check() {
        Optional<Entry> unfinished = store.get(keys.copying());
        if (options.replace()
                || unfinished.filter(e -> Arrays.equals(e.value(), marker)).isPresent()) {
            return;
        }
        if (unfinished.isPresent()) {
            throw notEmpty("a part of another backup or store");
        }
        // Not only for speed: while jobs exist, the scan below would delay their firings.
        store.list(keys.jobs(), "", 1).entries().forEach(this::refuse);
        for (Entry entry : scope.scan(store)) {
            boolean incidental =
                    scope.kindOf(entry.key()).filter(INCIDENTAL::contains).isPresent();
            if (scope.isUserData(entry.key()) && !incidental) {
                refuse(entry);
            }
        }
    }

    private void refuse(Entry found) {
        throw notEmpty(scope.kindOf(found.key())
                .map(kind -> "data, such as the " + kind.name() + " "
                        + kind.nameOf(keys, found.key()).orElseThrow())
                .orElse("data, such as " + found.key()));
    }

    private static BackupException notEmpty(String what) {
        return new BackupException(
                Reason.NOT_EMPTY, "the cluster holds " + what + ": restore with --replace to delete all of that");
    }

    /**
     * Checks once more, and restores.
     *
     * @param claim as for a takeover. A store that went back in time is accepted, since it is overwritten
     * @param nonces marks of this server's leaderships
     * @throws BackupException if it is refused, or does not complete
     */
    public void run(Claim claim, Supplier<String> nonces) {
        AccountMerger.Merge accounts;
        FencedWriter writer;
        try {
            writer = writer(claim, nonces);
            check(); // the fence was read first, so the first commit fails if anything has changed since
            accounts = plan.accounts().merge(store);
        } catch (StoreException e) {
            throw new BackupException(Reason.UNAVAILABLE, "the store cannot be read: " + e.getMessage(), e);
        }
        try {
            writer.commit(new Batch().put(keys.copying(), marker), writer.record());
            BatchPacker packer = new BatchPacker(
                    store.limits(),
                    (batch, size) -> writer.commitNext(batch.put(keys.copying(), marker), clock.instant()));
            deleteOldData(packer);
            plan.forEachRecord(accounts.gone(), packer::put);
            accounts.records().forEach(packer::put);
            packer.flush();
            finish(writer);
        } catch (StoreException | IOException e) {
            throw new BackupException(
                    Reason.INTERRUPTED,
                    "the restore was interrupted: " + e.getMessage()
                            + "; run it again, since no job runs while it is unfinished",
                    e);
        }
    }

    private FencedWriter writer(Claim claim, Supplier<String> nonces) {
        Optional<Entry> found = store.get(keys.leader());
        Optional<LeaderRecord> stored = found.map(entry -> LeaderRecords.JSON.read(entry.value()));
        stored.flatMap(LeaderRecord::needsUpgrade).ifPresent(why -> {
            throw new BackupException(Reason.NEEDS_UPGRADE, why);
        });
        if (!claim.follows().test(stored)) {
            throw new BackupException(Reason.NO_LEADER, "another server took the leadership");
        }
        LeaderRecord first = TakeoverAttempt.succeeding(stored, claim.accept(), nonces, clock.instant())
                .with(plan.info().format().takenOver()); // the next takeover migrates an older backup
        return new FencedWriter(store, keys, first, found.map(Entry::version).orElse(Batch.ABSENT));
    }

    private void deleteOldData(BatchPacker packer) {
        for (Entry entry : scope.scan(store)) {
            if (scope.kindOf(entry.key()).filter(this::survives).isEmpty()
                    && !plan.accounts().isAuditRecord(entry.key())) {
                packer.delete(entry.key());
            }
        }
    }

    /** Request ids stay, so that a client that repeats a request does not start its run twice (protocol P16). */
    private boolean survives(StoredKind<?> kind) {
        return kind.scope() == StoredKind.Scope.STORE_LOCAL
                || kind == StoredKinds.REQUESTS
                || kind == StoredKinds.PAUSED
                || kind == StoredKinds.ACCOUNTS
                || (kind == StoredKinds.HISTORY && !options.replace());
    }

    private void finish(FencedWriter writer) {
        Instant now = clock.instant();
        Batch last = new Batch()
                .delete(keys.copying())
                .put(StoredKinds.RESTORED.key(keys, StoredKind.SINGLE), StoredKinds.RESTORED.write(now));
        audit(
                last,
                now,
                new Change.Subject("cluster", "store"),
                "backup restored",
                "taken " + plan.info().taken() + " of cluster " + plan.info().cluster());
        if (options.suspended()) {
            Suspension all = Suspension.afterRestore(now, options.origin().author());
            last.put(StoredKinds.SUSPENSIONS.key(keys, all.id()), StoredKinds.SUSPENSIONS.write(all));
            audit(
                    last,
                    now,
                    new Change.Subject(StoredKinds.SUSPENSIONS.name(), all.id()),
                    Change.CREATED,
                    all.summary());
        }
        writer.commitNext(last, now);
    }

    private void audit(Batch batch, Instant now, Change.Subject what, String action, String detail) {
        long id = ChronoUnit.MICROS.between(Instant.EPOCH, now);
        Change change = new Change(id, now, options.origin(), what, action, detail, 0, Optional.empty());
        batch.put(ChangeRecords.key(keys, what, id), StoredKinds.HISTORY.write(change));
    }
}
