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
import io.dkron.core.job.JobFields;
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
                    ? alreadyJoined()
                    : start(arrival, byStoredEnds(arrival, stored.get()), stored.get());
        }
        PeriodJoin before = stored.orElseGet(() -> empty.withDeadline(deadline(arrival, range)));
        if (!jobs.graph().completes(run.root(), run.at(), range)) {
            periods.put(before); // so that it is missed if the last instant never ends
            return before.joined() && corrects(arrival, range)
                    ? start(arrival, byStoredEnds(arrival, before), before)
                    : new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.LATER_INSTANT));
        }
        PeriodJoin added = collector.add(
                arrival, before, end -> end.at().filter(range::contains).isPresent());
        PeriodJoin after = isFiring(run) ? withoutEarlyRuns(arrival, added) : added;
        periods.put(after);
        return after.joined() && !run.isRerun()
                ? alreadyJoined()
                : start(
                        arrival,
                        arrival.verdict(arrival.rule().borrowing(after.ends().keySet()), after),
                        after);
    }

    private static JoinDecision alreadyJoined() {
        return new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.PERIOD_JOINED));
    }

    private static JoinRule.Verdict byStoredEnds(JoinArrival arrival, PeriodJoin join) {
        return arrival.verdict(JoinRule.elsewhere(arrival.job().definition().needs(), join.ends()), join);
    }

    private JoinDecision start(JoinArrival arrival, JoinRule.Verdict verdict, PeriodJoin join) {
        if (verdict.state() != StepState.READY) {
            return new JoinDecision(verdict);
        }
        if (chains.all().stream().anyMatch(other -> isAwaited(other, arrival, join.range()))) {
            periods.put(join.reopened()); // so that only one of the chain runs starts the job
            return new JoinDecision(StepState.WAITING, StepReason.of(StepReason.RUNS_UNDER_WAY));
        }
        periods.put(join.asJoined());
        return new JoinDecision(
                verdict, () -> periods.put(join.withDeadline(Optional.empty()))); // the skip is its miss
    }

    /** Whether a parent has yet to end in the other chain run. Not if that waits for the {@code overlap_scope} of this one. */
    private boolean isAwaited(OpenChainRun other, JoinArrival arrival, JoinPeriod.Range range) {
        ChainRun run = other.run();
        return range.contains(run.at())
                && run.finishedAt().isEmpty()
                && !run.id().equals(arrival.run().id())
                && !(isScoped(arrival.chain().firstJob())
                        && waitsForScope(other, arrival.chain().firstJob()))
                && !new ParentLocator(jobs)
                        .rule(other, arrival.job().definition().needs(), false)
                        .at(JoinRule.Position.PENDING)
                        .isEmpty();
    }

    private boolean isScoped(JobName job) {
        return jobs.find(job)
                .filter(entry -> entry.definition().isSet(JobFields.OVERLAP_SCOPE))
                .isPresent();
    }

    private static boolean waitsForScope(OpenChainRun chain, JobName holder) {
        return chain.run().resume().waiting()
                || chain.step(holder)
                        .filter(step -> step.state() == StepState.QUEUED)
                        .isPresent();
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
