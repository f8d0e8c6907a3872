package io.dkron.core.chain;

import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A chain run with its steps by job. */
public record ChainRunSteps(ChainRun run, Map<JobName, ChainStep> steps) {
    /** By instant, so that a rerun or backfill of an earlier day does not hide what happened last night. */
    public static final Comparator<ChainRun> CURRENT_LAST = Comparator.comparing(
                    (ChainRun run) -> Collections.min(List.of(run.at(), run.startedAt())))
            .thenComparing(ChainRun::startedAt);

    /** Empty also if the step is that of a deleted job with the same name. */
    public Optional<ChainStep> stepOf(Job job) {
        return Optional.ofNullable(steps.get(job.name()))
                .filter(step -> step.uid().equals(job.state().uid()));
    }
}
