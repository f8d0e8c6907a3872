package io.dkron.core.engine.admission;

import io.dkron.core.execution.PendingRun;
import io.dkron.core.job.JobName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The runs that wait. */
public final class PendingRuns {
    private final Map<JobName, List<PendingRun>> byJob = new HashMap<>();

    /** Adds the run, unless it waits already. */
    void add(PendingRun run) {
        List<PendingRun> runs = byJob.computeIfAbsent(run.job(), job -> new ArrayList<>(1));
        if (!runs.contains(run)) {
            runs.add(run);
        }
    }

    /** Whether a run of the job waits. */
    public boolean any(JobName job) {
        return byJob.containsKey(job);
    }

    /** Removes the job's runs. */
    public void remove(JobName job) {
        byJob.remove(job);
    }

    List<PendingRun> all() {
        return byJob.values().stream().flatMap(List::stream).toList();
    }
}
