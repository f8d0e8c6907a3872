package io.dkron.core.engine.chain;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins the runs of a job's parents by its {@code join_period}.
 *
 * @param upcoming by the id of a backfill, its instants that are under way and the next one
 */
record PeriodJoiner(
        Jobs jobs,
        PeriodRegistry periods,
        EndCollector collector,
        OpenChainRuns chains,
        Function<String, Stream<Instant>> upcoming) {

    JoinDecision judge(JoinArrival arrival) {
        return jobs.graph()
                .period(arrival.job().job(), arrival.run().at())
                .map(range -> judge(arrival, range))
                .orElseGet(() -> new JoinDecision(StepState.SKIPPED, StepReason.of(StepReason.NO_TIMEZONE)));
    }

    /** The record of the job's period that contains the instant. */
    Optional<PeriodJoin> find(JobEntry job, Instant at) {
        return jobs.graph().period(job.job(), at).flatMap(range -> periods.find(PeriodJoin.empty(job.job(), range)));
    }

    private JoinDecision judge(JoinArrival arrival, JoinPeriod.Range range) {
        ChainRun run = arrival.run();
        PeriodJoin empty = PeriodJoin.empty(arrival.job().job(), range);
        Optional<PeriodJoin> stored = periods.find(empty);
        if (stored.isPresent() && arrival.chain().held().contains(arrival.job().name())) {
            // Its own ends are stored already, and may have been replaced by newer ones.
            return stored.get().joined()
                    ? JoinStarter.alreadyJoined()
                    : start(arrival, JoinStarter.byStoredEnds(arrival, stored.get()), stored.get());
        }
        PeriodJoin before = stored.orElseGet(() -> empty.withDeadline(deadline(arrival, range)));
        if (!jobs.graph().completes(run.root(), run.at(), range)) {
            periods.put(before); // so that it is missed if the last instant never ends
            return before.joined() && corrects(arrival, range)
                    ? start(arrival, JoinStarter.byStoredEnds(arrival, before), before)
                    : new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.LATER_INSTANT));
        }
        PeriodJoin added = collector.add(
                arrival, before, end -> end.at().filter(range::contains).isPresent());
        PeriodJoin after = isFiring(run) ? withoutEarlyRuns(arrival, added) : added;
        periods.put(after);
        return after.joined() && !run.isRerun()
                ? JoinStarter.alreadyJoined()
                : start(
                        arrival,
                        arrival.verdict(arrival.rule().borrowing(after.ends().keySet()), after),
                        after);
    }

    private JoinDecision start(JoinArrival arrival, JoinRule.Verdict verdict, PeriodJoin join) {
        return new JoinStarter(jobs, periods, chains)
                .start(arrival, verdict, join, other -> join.range().contains(other.at()));
    }

    /** Whether an earlier instant of the period was run again with success. Of a backfill's, only the last to end counts. */
    private boolean corrects(JoinArrival arrival, JoinPeriod.Range range) {
        ChainRun run = arrival.run();
        if (!run.isRerun() || arrival.own().values().stream().anyMatch(end -> end.state() != StepState.SUCCESS)) {
            return false;
        }
        Set<Instant> judged = chains.all().stream()
                .filter(other -> other.run().backfill().equals(run.backfill()))
                .filter(other -> other.step(arrival.job().name())
                        .filter(step -> step.state() != StepState.WAITING)
                        .isPresent())
                .map(other -> other.run().at())
                .collect(Collectors.toSet());
        return run.backfill().stream()
                .flatMap(upcoming)
                .noneMatch(at -> range.contains(at) && !at.equals(run.at()) && !judged.contains(at));
    }

    private boolean isFiring(ChainRun run) {
        return run.origin().trigger() == Trigger.SCHEDULE
                && !run.isRerun()
                && jobs.find(run.root())
                        .filter(root -> !root.timetable().followsRuns())
                        .isPresent();
    }

    /** A trial by hand ahead of the schedule must not take the place of the scheduled runs, whose data may be newer. */
    private PeriodJoin withoutEarlyRuns(JoinArrival arrival, PeriodJoin join) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(join.ends());
        ends.keySet()
                .removeIf(parent ->
                        !arrival.own().containsKey(parent) && jobs.graph().isStillDue(parent, join.range()));
        return PeriodJoin.empty(arrival.job().job(), join.range())
                .withEnds(ends)
                .withDeadline(join.joined() ? deadline(arrival, join.range()) : join.deadline());
    }

    private Optional<Instant> deadline(JoinArrival arrival, JoinPeriod.Range range) {
        return arrival.deadline(
                range, jobs.graph().period(arrival.job().job(), range.until()).map(JoinPeriod.Range::until));
    }
}
