package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.MissedRecords;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobHealth;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.RecentGroup;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Notes in a job's record that a success has repaired an instant: its deadline, its miss, and the job's status if that was its
 * failure.
 */
public record RepairRecorder(Jobs jobs, Writes writes) implements RunListener {
    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Succeeded run
                && run.group().runClass().repairsHealth()) {
            succeeded(run.entry(), run.group(), now);
        }
    }

    private void succeeded(JobEntry entry, RunGroup group, Instant now) {
        boolean hasMisses = !entry.state().missed().isEmpty();
        boolean affectsHealth = entry.affectsHealth(group);
        if ((affectsHealth && !hasMisses) || !hasDefaultParams(entry, group.input())) {
            return;
        }
        if (!affectsHealth && !new VariantRule(jobs).hasJoinedVariant(entry, group.input())) {
            new RunWatch(jobs, writes).repaired(entry, group, now);
        }
        // An older run that is still running may yet fail, and must not get the last word.
        boolean mayHideFailure = !entry.countsInTotals(group)
                && (JobHealth.hasLastRunFailed(entry.job()) || entry.state().status() == JobStatus.RUNNING);
        if (hasMisses) {
            makeUp(entry, group);
        }
        if (mayHideFailure && isNewest(entry, group)) {
            showSuccess(entry, group);
        }
        writes.put(entry.job());
    }

    private boolean hasDefaultParams(JobEntry entry, RunInput input) {
        return jobs.graph().hasDefaults(entry.job(), input)
                && jobs.chains().findOpen(input.chain()).stream()
                        .allMatch(chain -> jobs.graph().hasDefaults(chain));
    }

    private void makeUp(JobEntry entry, RunGroup group) {
        Set<Instant> served = served(entry, group);
        served.forEach(at -> entry.set(entry.state()
                .with()
                .missed(MissedRecords.makeUp(entry.state().missed(), at, jobs.timetableAt(entry, at)))));
        JobState state = entry.state();
        // Otherwise job lists would still show it as missed, since it has misses and no result.
        if (!served.isEmpty()
                && state.recent().isEmpty()
                && state.missedCount() > 0
                && JobHealth.lastMiss(state).isEmpty()) {
            showSuccess(entry, group);
        }
    }

    /** The times under which a miss of the run's instant can be recorded. */
    private Set<Instant> served(JobEntry entry, RunGroup group) {
        Set<Instant> served = new TreeSet<>();
        WorkUnit unit = jobs.chains().unitOf(entry, group);
        if (group.input().at().isEmpty()) {
            if (group.executions().iterator().next().trigger() == Trigger.MANUAL
                    && !entry.definition().hasParents()
                    && !unit.isRequested()) {
                served.add(unit.at());
            }
            return served;
        }
        served.add(group.worksFor());
        served.add(jobs.graph().standsFor(entry.name(), group.input(), group.worksFor()));
        for (MissedFirings miss : entry.state().missed()) {
            if (miss.reason() == MissedFirings.Reason.INCOMPLETE_PERIOD
                    && !miss.madeUp()
                    && unit.span().isPresent()) {
                // After an edit of the zone, the run's instant can be the one at which another day's period began.
                if (jobs.chains().isPeriodOf(entry, miss.first(), unit)) {
                    served.add(miss.first());
                } else {
                    served.remove(miss.first());
                }
            }
        }
        return served;
    }

    /** Whether no newer instant has run, and no other run has started since. */
    private boolean isNewest(JobEntry entry, RunGroup group) {
        List<RecentGroup> recent = entry.state().recent();
        return !recent.isEmpty()
                && recent.get(recent.size() - 1).group() < group.number()
                && entry.state()
                        .newestInstant()
                        .filter(newest -> !jobs.graph().isOlder(entry.name(), group.worksFor(), newest))
                        .isPresent();
    }

    private static void showSuccess(JobEntry entry, RunGroup group) {
        JobStatus status = HeadStatusRecorder.statusOf(entry, group);
        entry.set(entry.state()
                .with()
                .status(status)
                .addRecent(new RecentGroup(group.number(), group.at(), status, group.took()), JobState.MAX_RECENT));
    }
}
