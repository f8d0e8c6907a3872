package io.dkron.core.engine.leader;

import io.dkron.core.engine.commit.CommitQueue;
import io.dkron.core.engine.firing.ClockRules;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Unreadable;
import io.dkron.core.execution.Execution;
import io.dkron.core.job.JobState;
import io.dkron.core.time.GoDuration;
import java.time.temporal.ChronoUnit;

/** Stores and logs what {@link ClockRules} decide at a takeover. */
final class ClockStepHandler {
    private final ClockRules rules;
    private final Jobs jobs;
    private final CommitQueue commits;
    private int rescheduled;

    ClockStepHandler(ClockRules rules, Jobs jobs, CommitQueue commits) {
        this.rules = rules;
        this.jobs = jobs;
        this.commits = commits;
    }

    /** Call before any timer is set for the job's executions. */
    void adjust(JobEntry entry) {
        JobState state = rules.adjust(entry, jobs);
        if (!state.equals(entry.state())) {
            rescheduled += state.next().equals(entry.state().next()) ? 0 : 1;
            jobs.change(entry, entry.job().with(state));
        }
        for (Execution execution : entry.unsettled()) {
            Execution adjusted = rules.adjust(execution);
            if (!adjusted.equals(execution) && !Unreadable.is(execution.key())) {
                commits.endStep(); // a job may have more of them than fit into a batch
                entry.update(adjusted);
                commits.put(adjusted);
                commits.guard(entry.name());
            }
        }
    }

    /** Call after all jobs. */
    void finish() {
        boolean known = ClockRules.isStep(rules.step());
        if (known || rescheduled > 0) {
            commits.prove(); // the leader record gets the new time, so that the next leader sees no step
            String by = known ? GoDuration.format(rules.step().truncatedTo(ChronoUnit.SECONDS)) : "unknown";
            commits.warn("clock was set back, schedules and waits continue from the new time by=" + by + " rescheduled="
                    + rescheduled);
            commits.endStep();
        }
    }
}
