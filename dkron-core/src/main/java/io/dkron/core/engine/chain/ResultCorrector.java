package io.dkron.core.engine.chain;

import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PendingResult;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.run.RunOutcome;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts a parent's result into the periods and rounds of its followers when it has run without them. That starts nothing, but a
 * join that runs later must not lack it, or get an older one. The step of the result has no room for so many writes, so it
 * stores a {@link PendingResult}, from which this leader or the next one makes them.
 */
final class ResultCorrector {
    private final Jobs jobs;
    private final Writes writes;
    private final PeriodRegistry periods;
    private final EndCollector collector;
    private final InputResolver inputs;
    private final JoinCoordinator joins;
    private final Deque<PendingResult> due = new ArrayDeque<>();

    ResultCorrector(
            Jobs jobs,
            Writes writes,
            PeriodRegistry periods,
            EndCollector collector,
            InputResolver inputs,
            JoinCoordinator joins) {
        this.jobs = jobs;
        this.writes = writes;
        this.periods = periods;
        this.collector = collector;
        this.inputs = inputs;
        this.joins = joins;
    }

    /** Takes over those that an earlier leader has left. */
    void load(Collection<PendingResult> stored) {
        due.addAll(stored);
    }

    void ranAlone(RunOutcome.Succeeded run) {
        JobEntry entry = run.entry();
        if (!joinsOf(entry.name()).isEmpty()) {
            PendingResult result = new PendingResult(
                    entry.name(),
                    entry.state().uid(),
                    jobs.chains().unitOf(entry, run.group()),
                    run.group().input().params(),
                    GroupEnds.of(run).withGroup(run.group().number()));
            writes.put(StoredKinds.PENDING_RESULTS, result.name(), result);
            due.add(result);
        }
    }

    private List<JobEntry> joinsOf(JobName parent) {
        return jobs.childrenOf(parent).stream()
                .flatMap(follower -> jobs.find(follower).stream())
                .filter(follower -> !UnitNamer.inherits(follower.job()))
                .toList();
    }

    /** Returns false if no correction was due. */
    boolean advance() {
        PendingResult result = due.poll();
        if (result == null) {
            return false;
        }
        jobs.find(result.job())
                .filter(parent -> parent.state().uid().equals(result.uid()))
                .ifPresent(parent -> joinsOf(parent.name()).forEach(follower -> {
                    jobs.quarantine().guard(follower.name(), () -> correct(follower, parent.job(), result));
                    writes.endStep();
                }));
        writes.delete(StoredKinds.PENDING_RESULTS, result.name());
        return true;
    }

    private void correct(JobEntry follower, Job parent, PendingResult result) {
        joins.closeGap(follower, parent, result.unit());
        joins.recordFor(follower, parent, result.unit()).ifPresent(join -> {
            Optional<ParentEnd> old = Optional.ofNullable(join.ends().get(parent.name()));
            if (old.filter(end -> end.group() > result.end().group() || end.contradicts(result.params()))
                    .isEmpty()) {
                ParentEnd newer = result.end()
                        .from(
                                result.unit().at(),
                                old.filter(end -> end.variant().isEmpty())
                                        .map(ParentEnd::params)
                                        .orElseGet(() -> inputs.inheritable(follower.name(), result.params())));
                periods.put(join.withEnds(collector.merged(follower, join.ends(), Map.of(parent.name(), newer))));
            }
        });
    }
}
