package io.dkron.core.engine.chain;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodGaps;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Joins the runs of a job's parents by its {@code join_period}. */
record PeriodJoiner(
        Jobs jobs,
        PeriodRegistry periods,
        EndCollector collector,
        JoinStarter starter,
        OpenChainRuns chains,
        BackfillOutlook backfills) {

    JoinDecision judge(JoinArrival arrival) {
        return rangeOf(arrival.chain(), arrival.job())
                .map(range -> judge(arrival, range))
                .orElseGet(() -> new JoinDecision(StepState.SKIPPED, StepReason.of(StepReason.NO_TIMEZONE)));
    }

    /** Notes how the parents have ended for an earlier instant of the period. The last one's ends are stored whole. */
    void noteGaps(JoinArrival arrival) {
        emptyRecord(arrival.chain(), arrival.job())
                .filter(empty -> !completes(arrival.chain(), arrival.job(), empty.range())
                        && !isOfFormerPeriod(arrival.chain(), arrival.job()))
                .map(empty -> periods.find(empty).orElseGet(() -> empty.withDeadline(deadline(arrival, empty.range()))))
                .ifPresent(join ->
                        putGaps(join, new PeriodGapFinder(jobs).after(arrival.chain(), arrival.job(), join.gaps())));
    }

    /** A parent has succeeded for this work without its followers. */
    void closeGap(JobEntry job, Job parent, WorkUnit unit) {
        periods.all(job).forEach(join -> putGaps(join, join.gaps().with(parent.name(), unit.at(), false)));
    }

    private void putGaps(PeriodJoin join, PeriodGaps gaps) {
        if (!gaps.equals(join.gaps())) {
            periods.put(join.withGaps(gaps));
        }
    }

    /** In the zone that the chain run's work was accepted in. Empty if the job has no zone now. */
    private Optional<JoinPeriod.Range> rangeOf(OpenChainRun chain, JobEntry job) {
        return graphOf(chain, job)
                .periodZone(job.job())
                .map(any -> job.definition()
                        .get(JobFields.JOIN_PERIOD)
                        .around(
                                chains.namerOf(chain.run(), job.job()).instantInPeriod(job.job(), chain.run()),
                                chains.unitOf(chain, job).zone()));
    }

    /** The times of a first job that belong to the job's period. */
    private JoinPeriod.Range timesOf(JobName root, JobEntry job, JoinPeriod.Range period) {
        return jobs.namer().alignersOf(job.job()).apply(root).timesOf(period);
    }

    /** For each first job above this parent, the times that reach the period through it. */
    private Map<JobName, JoinPeriod.Range> timesThrough(JobName parent, JoinPeriod.Range period) {
        return jobs.find(parent)
                .map(entry -> jobs.namer().alignersThrough(entry.job()))
                .map(aligners -> jobs.graph().roots(parent).stream()
                        .map(Job::name)
                        .collect(Collectors.toMap(
                                root -> root, root -> aligners.apply(root).timesOf(period))))
                .orElse(Map.of());
    }

    private PipelineGraph graphOf(OpenChainRun chain, JobEntry job) {
        return chains.namerOf(chain.run(), job.job()).graph();
    }

    /** Whether the chain run stands for the whole period, by the schedule of today or of its time. */
    boolean completes(OpenChainRun chain, JobEntry job, JoinPeriod.Range range) {
        ChainRun run = chain.run();
        return graphOf(chain, job).completes(run.root(), run.at(), timesOf(run.root(), job, range))
                || (run.isRerun()
                        && !isOfFormerPeriod(chain, job)
                        && chains.unitOf(chain, job).at().equals(run.at())
                        && !run.at().equals(range.from()));
    }

    /** The record of the job's period that the chain run belongs to. */
    Optional<PeriodJoin> find(OpenChainRun chain, JobEntry job) {
        return emptyRecord(chain, job).flatMap(periods::find);
    }

    Optional<PeriodJoin> emptyRecord(OpenChainRun chain, JobEntry job) {
        return rangeOf(chain, job).map(range -> PeriodJoin.empty(job.job(), range, chains.dateOfJoin(chain, job)));
    }

    /** Whether the step's work is a day or period of another length, from before an edit of {@code join_period}. */
    static boolean isOfFormerPeriod(OpenChainRun chain, JobEntry job) {
        return chain.step(job.name())
                .flatMap(ChainStep::unit)
                .filter(unit -> unit.differsFrom(job.definition().get(JobFields.JOIN_PERIOD)))
                .isPresent();
    }

    /** Empty unless the parent's unit is the last of the period. */
    Optional<PeriodJoin> recordFor(JobEntry job, Job parent, WorkUnit unit, UnitNamer namer) {
        WorkUnit own = namer.beside(job.job(), parent, unit);
        return own.span()
                .filter(range -> namer.graph().periodZone(job.job()).isPresent()
                        && namer.graph().completes(parent.name(), unit.at(), range))
                .map(range -> PeriodJoin.empty(job.job(), range, jobs.namer().dateOfJoin(job.job(), own)))
                .map(empty -> periods.find(empty).orElse(empty));
    }

    private JoinDecision judge(JoinArrival arrival, JoinPeriod.Range range) {
        ChainRun run = arrival.run();
        PeriodJoin empty =
                PeriodJoin.empty(arrival.job().job(), range, chains.dateOfJoin(arrival.chain(), arrival.job()));
        Optional<PeriodJoin> stored = periods.find(empty);
        if (stored.isPresent() && arrival.chain().held().contains(arrival.job().name())) {
            // Its own ends are stored already, and may have been replaced by newer ones.
            return stored.get().joined()
                    ? JoinStarter.alreadyJoined()
                    : start(arrival, JoinStarter.byStoredEnds(arrival, stored.get()), stored.get());
        }
        PeriodJoin before = stored.orElseGet(() -> empty.withDeadline(deadline(arrival, range)));
        if (!completes(arrival.chain(), arrival.job(), range)) {
            Map<JobName, ParentEnd> last = lastEndsOfOwnPeriods(arrival, range);
            if (!last.isEmpty()) {
                return keepUntilLastInstant(arrival, collector.withOwn(arrival.job(), before, last), last.keySet());
            }
            periods.put(before); // so that it is missed if the last instant never ends
            // A step for an earlier day would get its own date with the period's results.
            boolean mayStart = !isOfFormerPeriod(arrival.chain(), arrival.job())
                    && (before.joined()
                            ? succeeded(arrival)
                            : JoinStarter.byStoredEnds(arrival, before).state() == StepState.READY);
            return mayStart && isLastRerun(arrival, timesOf(run.root(), arrival.job(), range))
                    ? start(arrival, JoinStarter.byStoredEnds(arrival, before), before)
                    : new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.LATER_INSTANT));
        }
        PeriodJoin added = collector.add(
                arrival,
                before,
                (parent, end) -> countsFor(arrival, range, parent, end)
                        || (!empty.date().isEmpty() && arrival.joined().containsValue(end)));
        PeriodJoin after = isFiring(run) ? withoutEarlyRuns(arrival, added) : added;
        periods.put(after);
        return after.joined() && !run.isRerun()
                ? JoinStarter.alreadyJoined()
                : start(
                        arrival,
                        arrival.verdict(arrival.rule().borrowing(after.ends().keySet()), after),
                        after);
    }

    /** The ends of parents with periods of their own that run no more in this one, although their first job does. */
    private Map<JobName, ParentEnd> lastEndsOfOwnPeriods(JoinArrival arrival, JoinPeriod.Range range) {
        Map<JobName, ParentEnd> ends = new TreeMap<>(arrival.own());
        ends.keySet()
                .removeIf(parent -> isOfFormerPeriod(arrival.chain(), arrival.job())
                        || arrival.chain()
                                .step(parent)
                                .flatMap(ChainStep::unit)
                                .filter(unit -> unit.span().isPresent()
                                        && jobs.namer().hasPeriodBeyond(parent, range)
                                        && jobs.namer().isLastIn(parent, unit, range))
                                .isEmpty());
        return ends;
    }

    /** The chain run of the period's last instant starts the job, unless that is past and this is a rerun. */
    private JoinDecision keepUntilLastInstant(JoinArrival arrival, PeriodJoin join, Set<JobName> finished) {
        periods.put(join);
        // The later instants of a backfill matter only if they bring the end of another parent.
        boolean isLast = finished.containsAll(arrival.own().keySet())
                ? arrival.run().isRerun()
                : isLastRerun(arrival, join.range());
        return isLast && !jobs.graph().isStillDue(arrival.job().name(), join.range()) && succeeded(arrival)
                ? start(arrival, JoinStarter.byStoredEnds(arrival, join), join)
                : new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.LATER_INSTANT));
    }

    /** For a chain run in which no parent has ended, since their own periods end later. Empty if it has nothing to start. */
    Optional<JoinDecision> judgeByEarlierEnds(JoinArrival arrival) {
        OpenChainRun chain = arrival.chain();
        JobEntry job = arrival.job();
        return find(chain, job)
                .filter(join -> !join.joined()
                        && !isOfFormerPeriod(chain, job)
                        && job.definition().parents().stream()
                                .filter(parent -> chain.step(parent).isPresent())
                                .allMatch(parent -> jobs.namer().hasPeriodBeyond(parent, join.range()))
                        && join.ends().keySet().containsAll(job.definition().parents())
                        && completes(chain, job, join.range()))
                .map(join -> start(arrival, JoinStarter.byStoredEnds(arrival, join), join));
    }

    /** Of the ends that are taken over from a round or a shorter period, only that of a parent's last instant counts. */
    private boolean countsFor(JoinArrival arrival, JoinPeriod.Range period, JobName parent, ParentEnd end) {
        return end.at().stream()
                .anyMatch(at -> timesThrough(parent, period).values().stream()
                        .filter(times -> times.contains(at))
                        .anyMatch(times -> arrival.joined().containsKey(parent)
                                || graphOf(arrival.chain(), arrival.job()).completes(parent, at, times)));
    }

    private JoinDecision start(JoinArrival arrival, JoinRule.Verdict verdict, PeriodJoin join) {
        Map<JobName, JoinPeriod.Range> times = new HashMap<>();
        Function<JobName, JoinPeriod.Range> timesOf =
                first -> times.computeIfAbsent(first, root -> timesOf(root, arrival.job(), join.range()));
        return starter.start(
                arrival,
                verdict,
                join,
                other -> timesOf.apply(other.root()).contains(other.at())
                        || opensRoundOf(other, arrival.job(), join.range()),
                awaitsBackfill(arrival, join),
                jobs.graph().hasDefaults(arrival.run())
                        ? new PeriodGapFinder(jobs).incompleteParents(arrival.job(), join.gaps(), timesOf)
                        : List.of());
    }

    /** Whether the chain run is from the evening before the period, and leads to a parent's round that ends in it. */
    private boolean opensRoundOf(ChainRun run, JobEntry job, JoinPeriod.Range period) {
        return new JoinPeriod.Range(period.from().minus(JoinPeriod.DAY.length()), period.from()).contains(run.at())
                && job.definition().parents().stream()
                        .flatMap(parent ->
                                Stream.ofNullable(timesThrough(parent, period).get(run.root())))
                        .anyMatch(times -> times.contains(run.at()));
    }

    /**
     * Whether another backfill of missing work has yet to begin an instant of the period. Scheduled runs do not wait for that. Nor
     * do backfills wait for each other in a circle, since each waits only at its last instant of a period.
     */
    private boolean awaitsBackfill(JoinArrival arrival, PeriodJoin join) {
        ChainRun run = arrival.run();
        if (!run.isRerun()) {
            return false;
        }
        Set<JobName> roots =
                jobs.graph().roots(arrival.job().name()).stream().map(Job::name).collect(Collectors.toSet());
        return backfills.repairing(arrival.now()).stream()
                .filter(backfill -> roots.contains(backfill.job()) && !isOwn(backfill, run))
                .anyMatch(backfill -> backfills
                        .remaining(backfill, timesOf(backfill.job(), arrival.job(), join.range()))
                        .anyMatch(at -> !hasChainRun(backfill, at)));
    }

    private static boolean isOwn(Backfill backfill, ChainRun run) {
        return run.backfill().equals(Optional.of(backfill.id()));
    }

    private boolean hasChainRun(Backfill backfill, Instant at) {
        return chains.ofRoot(backfill.jobUid()).stream()
                .anyMatch(chain ->
                        isOwn(backfill, chain.run()) && chain.run().at().equals(at));
    }

    private static boolean succeeded(JoinArrival arrival) {
        return arrival.own().values().stream().allMatch(end -> end.countsAsSuccess() || end.isNotNeeded());
    }

    /** Whether an earlier instant of the period was run again. Of a backfill's, only the last to end counts. */
    private boolean isLastRerun(JoinArrival arrival, JoinPeriod.Range range) {
        ChainRun run = arrival.run();
        if (!run.isRerun()) {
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
                .flatMap(backfills::upcoming)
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
                .removeIf(parent -> !arrival.own().containsKey(parent)
                        && !jobs.namer().hasPeriodBeyond(parent, join.range())
                        && timesThrough(parent, join.range()).entrySet().stream()
                                .anyMatch(root -> jobs.graph().isStillDue(root.getKey(), root.getValue())));
        return PeriodJoin.empty(arrival.job().job(), join.range(), join.date())
                .withEnds(ends)
                .withGaps(join.gaps())
                .withDeadline(join.joined() ? deadline(arrival, join.range()) : join.deadline());
    }

    private Optional<Instant> deadline(JoinArrival arrival, JoinPeriod.Range range) {
        return arrival.deadline(
                range, jobs.graph().period(arrival.job().job(), range.until()).map(JoinPeriod.Range::until));
    }
}
