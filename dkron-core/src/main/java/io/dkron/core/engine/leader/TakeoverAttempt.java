package io.dkron.core.engine.leader;

import io.dkron.core.cluster.FencedWriter;
import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.cluster.LeaderRecords;
import io.dkron.core.cluster.Progress;
import io.dkron.core.cluster.StoreFormat;
import io.dkron.core.engine.Claim;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.job.Job;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.store.Batch;
import io.dkron.core.store.CommitResult;
import io.dkron.core.store.CopyMarker;
import io.dkron.core.store.Entry;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import io.dkron.core.store.Store;
import io.dkron.core.store.StoreException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An attempt to take the leadership: raises the term in the store, then reads what the new leader must know. */
public final class TakeoverAttempt {
    private TakeoverAttempt() {}

    /** For a node that saw nothing of the store before; the store alone says to which cluster it belongs. */
    public static Takeover.Result run(
            Store store, Layout layout, String node, MissedFirings.Reason gap, Supplier<String> uids, Instant now) {
        return run(store, layout, Claim.of(node, gap), uids, now);
    }

    /** For a store that needs no backup before a migration. */
    public static Takeover.Result run(Store store, Layout layout, Claim claim, Supplier<String> uids, Instant now) {
        return run(store, layout, claim, uids, now, record -> {});
    }

    /**
     * Raises the term by a fenced commit, migrates a store of an older format, then reads. A batch of an earlier leader that is still under way can never
     * apply after that (protocol P4). Blocks for store calls; for the embedded store about a second for 100,000 jobs.
     *
     * @param uids random texts, for the nonce and for the id of a new cluster
     * @param beforeMigration gets the leader record of an older format, and may throw to leave the store as it is. If the takeover
     *     goes on, nothing was committed between that record and the migration
     */
    public static Takeover.Result run(
            Store store,
            Layout layout,
            Claim claim,
            Supplier<String> uids,
            Instant now,
            Consumer<LeaderRecord> beforeMigration) {
        MissedFirings.Reason gap = claim.accepted() ? MissedFirings.Reason.ROLLBACK : claim.gap();
        try {
            Optional<Entry> found = store.get(layout.keys().leader());
            Optional<LeaderRecord> stored = found.map(e -> LeaderRecords.JSON.read(e.value()));
            Optional<String> tooOld = stored.flatMap(LeaderRecord::needsUpgrade);
            if (tooOld.isPresent()) {
                return new Takeover.Result.Failed(tooOld.get());
            }
            Progress shown = stored.map(Progress::of).orElse(Progress.NONE);
            if (shown.isBehind(claim.seen()) && !claim.accepted()) {
                return behind(store, layout, found, new Takeover.Result.RolledBack(claim.seen(), shown));
            }
            Optional<Entry> copying = store.get(layout.keys().copying());
            if (copying.isPresent()) {
                return new Takeover.Result.Failed(
                        CopyMarker.problem(copying.get().value()));
            }
            if (!claim.follows().test(stored)) {
                return new Takeover.Result.Contended(stored);
            }
            stored.filter(record -> record.format().version() < StoreFormat.VERSION)
                    .ifPresent(beforeMigration);
            LeaderRecord mine = succeeding(stored, claim, uids, now);
            Batch batch = new Batch()
                    .expect(layout.keys().leader(), found.map(Entry::version).orElse(Batch.ABSENT))
                    .put(layout.keys().leader(), LeaderRecords.JSON.write(mine));
            OutcomeMarker marker = OutcomeMarker.in(
                    StoredKinds.OUTCOME_MARKER.find(store, layout.keys(), StoredKind.SINGLE), shown.term(), now);
            batch.put(
                    StoredKinds.OUTCOME_MARKER.key(layout.keys(), StoredKind.SINGLE),
                    StoredKinds.OUTCOME_MARKER.write(marker.withTerm(mine.term())));
            if (claim.accepted()) { // the new term hides the rollback from every later takeover
                batch.put(StoredKinds.RESTORED.key(layout.keys(), StoredKind.SINGLE), StoredKinds.RESTORED.write(now));
            }
            return switch (store.commit(batch)) {
                case CommitResult.Committed(long version)
                when !mine.format().equals(StoreFormat.CURRENT) -> {
                    StoreMigration.run(store, layout, new FencedWriter(store, layout.keys(), mine, version), now);
                    yield run(
                            store,
                            layout,
                            claim,
                            uids,
                            now,
                            beforeMigration); // an engine begins with a term of its own
                }
                case CommitResult.Committed(long version) ->
                    new Takeover.Result.Taken(
                            new TakeoverReader(store, layout, claim.known()).read(mine, version, gap));
                case CommitResult.Refused _ ->
                    new Takeover.Result.Contended(
                            store.get(layout.keys().leader()).map(e -> LeaderRecords.JSON.read(e.value())));
                case CommitResult.Failed(String reason) -> new Takeover.Result.Failed(reason);
                case CommitResult.Unknown(String reason) -> new Takeover.Result.Failed(reason);
            };
        } catch (StoreException e) {
            return new Takeover.Result.Failed(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Finds out whether the store went back in time, or only an outdated replica answered. Only a commit is sure to
     * meet the newest state, so this makes one that writes nothing.
     */
    private static Takeover.Result behind(
            Store store, Layout layout, Optional<Entry> found, Takeover.Result.RolledBack back) {
        String leader = layout.keys().leader();
        Batch question = new Batch().expect(leader, found.map(Entry::version).orElse(Batch.ABSENT));
        return switch (store.commit(question)) {
            case CommitResult.Committed _ -> back;
            case CommitResult.Refused _ ->
                new Takeover.Result.Failed("an outdated replica of the store answered; retrying");
            case CommitResult.Failed(String reason) -> new Takeover.Result.Failed(reason);
            case CommitResult.Unknown(String reason) -> new Takeover.Result.Failed(reason);
        };
    }

    /** Whether a takeover ignores this job, because its record is too large for a store with these limits. */
    public static boolean ignores(Job job, Layout layout, Limits limits) {
        return !new SizeLimits(limits).holds(job, layout.jobs());
    }

    /** The leader record of the next term, which is above all terms that were seen of this cluster. */
    public static LeaderRecord succeeding(
            Optional<LeaderRecord> stored, Claim claim, Supplier<String> uids, Instant now) {
        Progress seen = claim.seen();
        String nonce = uids.get();
        LeaderRecord next = stored.map(r ->
                        r.succeeded(claim.node(), nonce, now).with(r.format().takenOver()))
                .orElseGet(() -> new LeaderRecord(
                        seen.clusterId().isEmpty() ? uids.get() : seen.clusterId(), 1, claim.node(), nonce, 0, now));
        LeaderRecord mine = claim.cluster().map(next::in).orElse(next);
        boolean below = claim.accepted() && mine.term() <= seen.term();
        return below
                ? new LeaderRecord(
                        mine.clusterId(), seen.term() + 1, mine.node(), mine.nonce(), 0, mine.beat(), mine.format())
                : mine;
    }
}
