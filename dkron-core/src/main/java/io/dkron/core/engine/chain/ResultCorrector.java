package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;

/**
 * Puts a parent's result into the periods and rounds of its followers when it has run without them. That starts nothing, but a
 * join that runs later must not lack it, or get an older one. It is done after the step of the result, which has no room for so
 * many writes. If a change of leader loses it, that join's verdict shows it, and a further repair runs it.
 */
final class ResultCorrector {
    private record Correction(JobName follower, Job parent, WorkUnit unit, Map<String, String> params, ParentEnd end) {}

    private final Jobs jobs;
    private final PeriodRegistry periods;
    private final EndCollector collector;
    private final InputResolver inputs;
    private final JoinCoordinator joins;
    private final Deque<Correction> due = new ArrayDeque<>();

    ResultCorrector(
            Jobs jobs, PeriodRegistry periods, EndCollector collector, InputResolver inputs, JoinCoordinator joins) {
        this.jobs = jobs;
        this.periods = periods;
        this.collector = collector;
        this.inputs = inputs;
        this.joins = joins;
    }

    void ranAlone(RunOutcome.Succeeded run) {
        for (JobName follower : jobs.childrenOf(run.entry().name())) {
            if (jobs.find(follower)
                    .filter(entry -> !UnitNamer.inherits(entry.job()))
                    .isPresent()) {
                due.add(new Correction(
                        follower,
                        run.entry().job(),
                        jobs.chains().unitOf(run.entry(), run.group()),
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
                    .filter(entry ->
                            entry.definition().parents().contains(next.parent().name()))
                    .ifPresent(entry -> jobs.quarantine().guard(entry.name(), () -> correct(entry, next)));
        }
        return next != null;
    }

    private void correct(JobEntry follower, Correction correction) {
        JobName parent = correction.parent().name();
        joins.recordFor(follower, correction.parent(), correction.unit()).ifPresent(join -> {
            Optional<ParentEnd> old = Optional.ofNullable(join.ends().get(parent));
            if (old.filter(end -> end.group() > correction.end().group() || end.contradicts(correction.params()))
                    .isEmpty()) {
                ParentEnd newer = correction
                        .end()
                        .from(
                                correction.unit().at(),
                                old.filter(end -> end.variant().isEmpty())
                                        .map(ParentEnd::params)
                                        .orElseGet(() -> inputs.inheritable(follower.name(), correction.params())));
                periods.put(join.withEnds(collector.merged(follower, join.ends(), Map.of(parent, newer))));
            }
        });
    }
}
