package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import java.util.List;
import java.util.Set;

/**
 * Recognises a <em>variant</em>: a run that was requested with other parameters than those of the scheduled runs, or a
 * follower of one. It does other work, so it cannot stand in for them. A job without a schedule above it has no variants.
 */
public record VariantRule(Jobs jobs) {

    public boolean isVariant(JobEntry entry, Trigger trigger, RunInput input) {
        return jobs.chains()
                .findOpen(input.chain())
                .map(chain -> !jobs.graph().hasDefaults(chain) && isScheduled(chain.root()))
                .orElseGet(() -> trigger != Trigger.SCHEDULE // it had the defaults of its time
                        && trigger != Trigger.DEPENDENT
                        && !jobs.graph().hasDefaults(entry.job(), input)
                        && isScheduled(entry.name()));
    }

    /** Whether the job, or one above it, has joined a variant from another chain run. Its success then meets no deadline. */
    boolean hasJoinedVariant(JobEntry entry, RunInput input) {
        if (!entry.definition().expect().has(Alert.Kind.DONE_BY)) {
            return false; // spares each run a pass over the steps
        }
        Set<JobName> lineage = Lineage.reachable(List.of(entry.name()), jobs::parentsOf);
        return jobs.chains().openSteps(input.chain()).stream()
                .filter(step -> lineage.contains(step.job()))
                .flatMap(step -> step.joined().values().stream())
                .anyMatch(end -> lineage.stream().anyMatch(root -> end.isVariantOf(root) && isScheduled(root)));
    }

    /** A variant without a chosen instant sets the status like any run, so its resume must be able to correct that. */
    boolean leavesStatus(JobEntry entry, Trigger trigger, RunInput input) {
        return !input.runClass().isFresh()
                && isVariant(entry, trigger, input)
                && jobs.chains().findOpen(input.chain()).map(ChainRun::origin).stream()
                        .allMatch(origin -> origin.rerun() || origin.backfill().isPresent());
    }

    private boolean isScheduled(JobName job) {
        return jobs.graph().roots(job).stream()
                .anyMatch(root -> root.definition().startsByItself());
    }
}
