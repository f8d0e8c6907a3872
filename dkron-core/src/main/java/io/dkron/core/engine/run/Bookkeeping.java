package io.dkron.core.engine.run;

import io.dkron.core.engine.notice.FailureCounter;
import io.dkron.core.engine.notice.RunWatch;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobState;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.RecentGroup;
import io.dkron.core.job.Tally;
import io.dkron.core.job.Tally.Count;
import io.dkron.core.job.Tally.Times;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;

/** What the start and the end of a group mean for a job's status and tally, its expectations, and a schedule {@code @after}. */
record Bookkeeping(Jobs jobs, RunWatch watch) implements RunListener {

    void started(JobEntry entry, RunGroup group, Instant now) {
        Trigger trigger = triggerOf(group);
        VariantRule variants = new VariantRule(jobs);
        if ((trigger == Trigger.SCHEDULE || trigger == Trigger.DEPENDENT)
                && !entry.definition().isHead()) {
            entry.set(entry.state()
                    .with()
                    .tally(entry.state().tally().sums().add(Count.FIRED, 1).tally()));
        }
        if (trigger == Trigger.DEPENDENT) {
            watch.followerDue(entry, group.input(), variants.isVariant(entry, trigger, group.input()), now);
        }
        RecentGroup begun = new RecentGroup(group.number(), now, JobStatus.RUNNING, Duration.ZERO);
        boolean leavesStatus = variants.leavesStatus(entry, trigger, group.input());
        entry.set(
                leavesStatus || isOutdated(entry, group)
                        ? entry.state().with().addRerun(begun)
                        : entry.state().with().status(JobStatus.RUNNING).addRecent(begun, JobState.MAX_RECENT));
        if (group.input().alone() && group.runClass().servesSchedule()) {
            entry.set(entry.state().with().lastAlone(group.number()));
        }
        if (trigger != Trigger.SCHEDULE && !leavesStatus) {
            Instant newest = entry.state()
                    .lastInstant()
                    .filter(group.worksFor()::isBefore)
                    .orElse(group.worksFor());
            entry.set(entry.state().with().lastInstant(Collections.min(List.of(newest, now))));
        }
        follow(entry, now);
    }

    private static Trigger triggerOf(RunGroup group) {
        return group.executions().iterator().next().trigger();
    }

    /** The success of such a run must not clear the failure of a newer instant. */
    private boolean isOutdated(JobEntry entry, RunGroup group) {
        return !group.runClass().isFresh()
                && entry.state()
                        .newestInstant()
                        .filter(newest -> jobs.graph().isOlder(entry.name(), group.worksFor(), newest))
                        .isPresent();
    }

    @Override
    public void ended(RunOutcome outcome, Instant now) {
        if (outcome instanceof RunOutcome.Started run && run.isFinal()) {
            VariantRule variants = new VariantRule(jobs);
            RunInput input = run.group().input();
            boolean variant = variants.isVariant(run.entry(), triggerOf(run.group()), input)
                    || variants.hasJoinedVariant(run.entry(), input);
            watch.settled(run.entry(), run.group(), variant, now);
            if (run.entry().countsInTotals(run.group())
                    && !run.entry().definition().isHead()) {
                count(run.entry(), run.group(), now);
            }
            if (run.group().runClass().advancesJob()
                    || run.entry().state().next().isEmpty()) {
                follow(run.entry(), now);
            }
            watch.writes().put(run.entry().job());
        }
    }

    private void count(JobEntry entry, RunGroup group, Instant now) {
        JobStatus status = group.status();
        if (!group.runClass().retriesAsNewRun()) { // a task counts once, after its last attempt
            new FailureCounter(watch).count(entry, group, now);
        }
        Tally.Sums sums = entry.state().tally().sums();
        if (status == JobStatus.SUCCESS) {
            Duration took = group.took();
            sums.add(Count.SUCCEEDED, 1)
                    .add(Count.SUCCESS_MILLIS, took.toMillis())
                    .add(Times.DURATION, took);
        } else {
            sums.add(status == JobStatus.CANCELLED ? Count.CANCELLED : Count.FAILED, 1);
        }
        countExtraExecutions(group, sums);
        Execution first = group.executions().iterator().next();
        boolean hadNode = !first.journal().isEmpty();
        first.scheduledAt()
                .filter(due -> hadNode)
                .ifPresent(due -> sums.add(Times.LATENESS, Duration.between(due, first.startedAt())));
        if (entry.definition().expect().any() && entry.affectsHealth(group)) {
            sums.add(kept(entry, first.scheduledAt().orElse(group.at()), status) ? Count.KEPT : Count.BROKEN, 1);
        }
        entry.set(entry.state().with().tally(sums.tally()));
    }

    private static void countExtraExecutions(RunGroup group, Tally.Sums sums) {
        long succeeded = 0;
        long failed = 0;
        for (Execution execution : group.executions()) {
            if (execution.success()) {
                succeeded++;
            } else if (execution.state() != ExecutionState.CANCELLED
                    && execution.replacement().isEmpty()) {
                failed++;
            }
        }
        boolean success = group.status() == JobStatus.SUCCESS;
        sums.add(Count.EXTRA_SUCCEEDED, success ? succeeded - 1 : succeeded)
                .add(Count.EXTRA_FAILED, success ? failed : Math.max(0, failed - 1));
    }

    private static boolean kept(JobEntry entry, Instant due, JobStatus status) {
        JobWatch watch = entry.state().watch();
        return (status == JobStatus.SUCCESS || watch.owed().isEmpty())
                && watch.awaited().filter(awaited -> !awaited.isAfter(due)).isEmpty()
                && watch.alerts().stream()
                        .noneMatch(alert -> alert.isOpen() || alert.opened().isAfter(due));
    }

    /** A firing that is due already keeps its place: it needs a verdict (protocol P18). */
    void follow(JobEntry entry, Instant now) {
        if (entry.timetable().followsRuns()
                && entry.state().next().map(now::isBefore).orElse(true)) {
            entry.set(entry.state()
                    .with()
                    .anchor(now.minusNanos(1).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1)));
            entry.set(entry.state().with().next(entry.nextAfter(entry.undecidedFrom(now))));
            jobs.schedule(entry.name(), entry.state().next());
        }
    }
}
