package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PendingJoin;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.job.JobName;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
        return find(entry).map(PendingJoin::ends).orElse(Collections.emptySortedMap());
    }

    Optional<JobName> opener(JobEntry entry) {
        return find(entry).flatMap(PendingJoin::opener);
    }

    private Optional<PendingJoin> find(JobEntry entry) {
        return Optional.ofNullable(byJob.get(entry.name()))
                .filter(join -> join.uid().equals(entry.state().uid()));
    }

    void set(JobEntry entry, Map<JobName, ParentEnd> ends) {
        Optional<JobName> opener = opener(entry);
        if (ends.isEmpty() && opener.isEmpty()) {
            delete(entry.name());
            return;
        }
        PendingJoin join = new PendingJoin(entry.name(), entry.state().uid(), new TreeMap<>(ends), opener);
        if (!join.equals(byJob.put(entry.name(), join))) {
            writes.put(StoredKinds.PENDING_JOINS, ChainRunIds.job(entry.name()), join);
        }
    }

    void delete(JobName job) {
        if (byJob.remove(job) != null) {
            writes.delete(StoredKinds.PENDING_JOINS, ChainRunIds.job(job));
        }
    }
}
