package io.dkron.core.engine.leader;

import io.dkron.core.cluster.LeaderRecord;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.kind.RecordSet;
import io.dkron.core.store.Stored;
import java.util.List;

/**
 * Finds out whether a takeover must treat the store as gone back in time, after a restore or an accepted rollback
 * (protocol P14, P27).
 * It follows from the store alone, so it also holds if the first leader after that ends early.
 */
final class RestoreGap {
    private RestoreGap() {}

    /** Whether a firing that fell due before the last restore has no verdict yet; it may have run since the backup. */
    static boolean isOpen(RecordSet records, List<Stored<Job>> jobs, LeaderRecord mine) {
        return records.of(StoredKinds.RESTORED).values().stream()
                .filter(restored -> !restored.isAfter(mine.beat())) // else the clock was ahead at the restore
                .anyMatch(restored -> jobs.stream()
                        .flatMap(job -> job.value().state().next().stream())
                        .anyMatch(next -> !next.isAfter(restored)));
    }
}
