package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PendingJoin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** For each job with independent parents, how these ended since it last started. Changes are written in the present step. */
final class PendingJoins {
    private final Writes writes;
    private final Map<JobName, PendingJoin> byJob = new HashMap<>();

    PendingJoins(Collection<PendingJoin> stored, Writes writes) {
        this.writes = writes;
        stored.forEach(join -> byJob.put(join.job(), join));
    }

    Map<JobName, ParentEnd> of(JobEntry entry) {
        PendingJoin join = byJob.get(entry.name());
        return join != null && join.uid().equals(entry.state().uid()) ? join.ends() : Map.of();
    }

    void set(JobEntry entry, Map<JobName, ParentEnd> ends) {
        if (ends.isEmpty()) {
            clear(entry.name());
        } else {
            PendingJoin join = new PendingJoin(entry.name(), entry.state().uid(), new TreeMap<>(ends));
            byJob.put(entry.name(), join);
            writes.put(StoredKinds.PENDING_JOINS, ChainRunIds.job(entry.name()), join);
        }
    }

    void clear(JobName job) {
        if (byJob.remove(job) != null) {
            writes.delete(StoredKinds.PENDING_JOINS, ChainRunIds.job(job));
        }
    }
}
