package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/**
 * Replaces a parent's result in the periods and rounds of its followers when it has run again without them. That starts nothing,
 * but a join that runs again later must not get the older result. It is done after the step of the result, which has no room for
 * so many writes. If a change of leader loses it, that join's verdict is {@code stale}.
 */
final class ResultCorrector {
    private record Correction(
            JobName follower, JobName parent, Instant at, Map<String, String> params, ParentEnd end) {}

    private final Jobs jobs;
    private final PeriodRegistry periods;
    private final EndCollector collector;
    private final Deque<Correction> due = new ArrayDeque<>();

    ResultCorrector(Jobs jobs, PeriodRegistry periods, EndCollector collector) {
        this.jobs = jobs;
        this.periods = periods;
        this.collector = collector;
    }

    void ranAlone(RunOutcome.Succeeded run) {
        JobName parent = run.entry().name();
        for (JobName follower : jobs.childrenOf(parent)) {
            if (periods.hasRecords(follower)) {
                due.add(new Correction(
                        follower,
                        parent,
                        run.group().worksFor(),
                        run.group().input().params(),
                        GroupEnds.of(run).withGroup(run.group().number())));
            }
        }
    }

    /** Returns false if no correction was due. */
    boolean advance() {
        Correction next = due.poll();
        if (next != null) {
            jobs.find(next.follower())
                    .ifPresent(entry -> jobs.quarantine().guard(entry.name(), () -> correct(entry, next)));
        }
        return next != null;
    }

    private void correct(JobEntry follower, Correction correction) {
        Instant instant = jobs.graph().scheduledFor(correction.parent(), correction.at());
        for (PeriodJoin join : periods.all(follower)) {
            ParentEnd old = join.ends().get(correction.parent());
            if (old != null
                    && old.state() == StepState.SUCCESS
                    && old.group() <= correction.end().group()
                    && !old.contradicts(correction.params())
                    && old.at()
                            .filter(at -> jobs.graph()
                                    .scheduledFor(correction.parent(), at)
                                    .equals(instant))
                            .isPresent()) {
                ParentEnd newer = correction.end().from(old.at().orElseThrow(), old.params());
                periods.put(join.withEnds(collector.merged(follower, join.ends(), Map.of(correction.parent(), newer))));
            }
        }
    }
}
