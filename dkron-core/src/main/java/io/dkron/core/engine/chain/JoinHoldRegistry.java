package io.dkron.core.engine.chain;

import io.dkron.core.chain.JoinHold;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The holds of the repairs that are being stored. Each change is written in the present step. */
public final class JoinHoldRegistry implements LeaderTask {
    private final Jobs jobs;
    private final Writes writes;
    private final OpenChainRuns chains;
    private final Map<String, JoinHold> byId = new TreeMap<>();

    JoinHoldRegistry(Collection<JoinHold> stored, Jobs jobs, Writes writes, OpenChainRuns chains) {
        this.jobs = jobs;
        this.writes = writes;
        this.chains = chains;
        stored.forEach(hold -> byId.put(hold.id(), hold));
    }

    /** Holds the joins that share a first job with one of these jobs. */
    public void hold(String id, Collection<JobName> started, Instant now) {
        JoinHold hold = new JoinHold(
                id, started.stream().flatMap(this::rootsOf).distinct().sorted().toList(), now.plus(JoinHold.LENGTH));
        byId.put(id, hold);
        writes.put(StoredKinds.JOIN_HOLDS, id, hold);
    }

    public void release(String id) {
        if (byId.remove(id) != null) {
            writes.delete(StoredKinds.JOIN_HOLDS, id);
            chains.wakeHolding();
        }
    }

    boolean isHeld(JobName join) {
        return byId.values().stream().anyMatch(hold -> rootsOf(join).anyMatch(hold.roots()::contains));
    }

    private Stream<JobName> rootsOf(JobName job) {
        return jobs.graph().roots(job).stream().map(Job::name);
    }

    /** An end that no hold can reach is from before the clock was set back (protocol P17). */
    @Override
    public boolean advance(Instant now) {
        if (byId.isEmpty()) {
            return false;
        }
        Optional<JoinHold> expired = byId.values().stream()
                .filter(hold ->
                        !hold.until().isAfter(now) || hold.until().isAfter(now.plus(JoinHold.LENGTH.multipliedBy(2))))
                .findFirst();
        expired.ifPresent(hold -> release(hold.id()));
        return expired.isPresent();
    }

    @Override
    public Optional<Instant> nextDue() {
        return byId.values().stream().map(JoinHold::until).min(Comparator.naturalOrder());
    }
}
