package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import java.util.Map;

/**
 * Recognises a <em>variant</em>: a run that was requested with other parameters than those of the scheduled runs, or a
 * follower of one. It does other work, so it cannot stand in for them. A job without a schedule above it has no variants.
 */
public record VariantRule(Jobs jobs) {

    public boolean isVariant(JobEntry entry, Trigger trigger, RunInput input) {
        return jobs.findOpenChain(input.chain())
                .map(chain -> !jobs.graph().hasParams(chain, Map.of()) && isScheduled(chain.root()))
                .orElseGet(() -> trigger != Trigger.SCHEDULE // it had the defaults of its time
                        && trigger != Trigger.DEPENDENT
                        && !jobs.graph().hasParams(entry.job(), input.params(), Map.of())
                        && isScheduled(entry.name()));
    }

    /** A variant without a chosen instant sets the status like any run, so its resume must be able to correct that. */
    boolean leavesStatus(JobEntry entry, Trigger trigger, RunInput input) {
        return input.rerun()
                && isVariant(entry, trigger, input)
                && jobs.findOpenChain(input.chain()).map(ChainRun::origin).stream()
                        .allMatch(origin -> origin.rerun() || origin.backfill().isPresent());
    }

    private boolean isScheduled(JobName job) {
        return jobs.graph().roots(job).stream()
                .anyMatch(root -> root.definition().startsByItself());
    }
}
