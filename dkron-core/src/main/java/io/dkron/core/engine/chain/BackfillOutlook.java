package io.dkron.core.engine.chain;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** What backfills are still going to run, as far as joins need to know. */
public interface BackfillOutlook {
    /** The backfill's instants that are under way, and the next one. */
    Stream<Instant> upcoming(String id);

    /** The running backfills of missing work with followers. Not those that cannot go on, or a join would wait for them. */
    List<Backfill> repairing(Instant now);

    /** The backfill's instants in that range that are under way or yet to come. */
    Stream<Instant> remaining(Backfill backfill, JoinPeriod.Range range);
}
