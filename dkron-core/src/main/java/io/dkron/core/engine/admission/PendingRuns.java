package io.dkron.core.engine.admission;

import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import io.dkron.core.time.Nanos;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The runs that wait. Each has a record of its own, which is written and deleted in the step that changes this set. */
public final class PendingRuns {
    private final Writes writes;
    private final Map<JobName, Map<String, PendingRun>> byJob = new HashMap<>(); // then by the name of the record

    public PendingRuns(Writes writes) {
        this.writes = writes;
    }

    /** Stores the run, unless it waits already. */
    void add(PendingRun run) {
        String name = run.jobUid() + "-" + Nanos.of(run.dueAt());
        if (!run.equals(of(run.job()).put(name, run))) {
            writes.put(StoredKinds.PENDING_RUNS, name, run);
        }
    }

    /** Takes over a run that an earlier leader stored under this name. */
    void adopt(String name, PendingRun run) {
        of(run.job()).put(name, run);
    }

    /** Deletes a record of an earlier leader. */
    void discard(String name) {
        writes.delete(StoredKinds.PENDING_RUNS, name);
    }

    private Map<String, PendingRun> of(JobName job) {
        return byJob.computeIfAbsent(job, name -> new TreeMap<>());
    }

    /** Whether a run of the job waits. */
    public boolean any(JobName job) {
        return byJob.containsKey(job);
    }

    /** Deletes the job's runs. Call it in the step that gives them their verdict, or deletes the job. */
    public void remove(JobName job) {
        Map<String, PendingRun> removed = byJob.remove(job);
        if (removed != null) {
            removed.keySet().forEach(this::discard);
        }
    }

    Set<JobName> jobs() {
        return byJob.keySet();
    }

    List<PendingRun> all() {
        return byJob.values().stream().flatMap(runs -> runs.values().stream()).toList();
    }
}
