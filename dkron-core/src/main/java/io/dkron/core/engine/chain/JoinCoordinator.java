package io.dkron.core.engine.chain;

import io.dkron.core.chain.BranchRule;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.JoinRule;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.PeriodJoin;
import io.dkron.core.chain.PipelineGraph;
import io.dkron.core.chain.RoundRule;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Join;
import io.dkron.core.job.JoinPeriod;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses the ends from other chain runs by which a job is judged, and keeps those of this one for them (protocol P39): by the
 * job's {@code join_period}, else by round if its roots have equal intervals, else the newest of each parent.
 */
final class JoinCoordinator {
    private final Jobs jobs;
    private final PendingJoins pending;
    private final PeriodRegistry periods;
    private final InputResolver inputs;
    private final OpenChainRuns chains;
    private final EndCollector collector;
    private final JoinStarter starter;
    private final PeriodJoiner byPeriod;

    JoinCoordinator(
            Jobs jobs,
            PendingJoins pending,
            PeriodRegistry periods,
            InputResolver inputs,
            OpenChainRuns chains,
            JoinHoldRegistry holds,
            BackfillOutlook backfills) {
        this.jobs = jobs;
        this.pending = pending;
        this.periods = periods;
        this.inputs = inputs;
        this.chains = chains;
        collector = new EndCollector(pending, periods, inputs);
        starter = new JoinStarter(jobs, periods, chains, holds);
        byPeriod = new PeriodJoiner(jobs, periods, collector, starter, chains, backfills);
    }

    ResultCorrector newCorrector(Writes writes) {
        return new ResultCorrector(jobs, writes, periods, collector, inputs, this);
    }

    Optional<JobName> observedOpener(JobEntry job) {
        return pending.opener(job);
    }

    /** Whether the job's period or round that began at this time is the one of this unit. */
    boolean isPeriodOf(JobEntry job, Instant from, WorkUnit unit) {
        String date = jobs.namer().dateOfJoin(job.job(), unit);
        return periods.all(job).stream()
                .filter(join -> join.range().from().equals(from))
                .findFirst()
                .map(join -> join.belongsTo(unit, date, job.definition().get(JobFields.JOIN_PERIOD)))
                .orElseGet(() -> unit.span().filter(span -> span.contains(from)).isPresent());
    }

    /** The record, perhaps a new one, whose join is to get the result of a parent's run for this unit. */
    Optional<PeriodJoin> recordFor(JobEntry job, Job parent, WorkUnit unit) {
        boolean awaitsOtherRoots = jobs.graph().roots(parent.name()).size()
                < jobs.graph().roots(job.name()).size();
        return awaitsOtherRoots || job.definition().isSet(JobFields.JOIN_PERIOD)
                ? recordOfUnit(job, parent, unit)
                : Optional.empty();
    }

    private Optional<PeriodJoin> recordOfUnit(JobEntry job, Job parent, WorkUnit unit) {
        UnitNamer namer = jobs.namer()
                .beforeEdit(job.job(), jobs.graph().roots(job.name()), parent, unit)
                .orElseGet(jobs::namer);
        if (job.definition().isSet(JobFields.JOIN_PERIOD)) {
            return byPeriod.recordFor(job, parent, unit, namer);
        }
        return roundsOf(job, namer)
                .filter(rounds -> job.definition().get(JobFields.JOIN) == Join.ALL)
                .map(rounds -> byRound(job, rounds))
                .map(joiner -> joiner.recordFor(job, unit, namer.beside(job.job(), parent, unit)));
    }

    /** A parent has succeeded for this work without its followers. */
    void closeGap(JobEntry job, Job parent, WorkUnit unit) {
        byPeriod.closeGap(job, parent, unit);
    }

    /** Writes in the present step, which must also store the verdict. */
    JoinDecision judge(
            OpenChainRun chain, JobEntry job, JoinRule bySteps, Map<JobName, ParentEnd> joined, Instant now) {
        Set<JobName> elsewhere = new HashSet<>(reachedElsewhere(chain, job));
        elsewhere.addAll(keepForLaterPeriod(chain, job));
        JoinRule rule = bySteps.deferring(elsewhere);
        JoinRule.Verdict alone = rule.judge(job.definition().get(JobFields.JOIN), joined);
        boolean hasPeriod = job.definition().isSet(JobFields.JOIN_PERIOD)
                && alone.state() != StepState.WAITING
                && !alone.ends().isEmpty()
                && !alone.reason().code().equals(StepReason.CANCELLED);
        if (job.definition().isSet(JobFields.JOIN_PERIOD)
                && alone.state() != StepState.WAITING
                && !chain.held().contains(job.name())) {
            byPeriod.noteGaps(new JoinArrival(chain, job, rule, Map.of(), joined, now));
        }
        if (bringsEarlierInstant(chain, job, alone)) {
            return new JoinDecision(StepState.DEFERRED, StepReason.of(StepReason.LATER_INSTANT));
        } else if (job.definition().isSet(JobFields.JOIN_PERIOD)
                && alone.state() == StepState.DEFERRED
                && alone.ends().isEmpty()) {
            return byPeriod.judgeByEarlierEnds(new JoinArrival(chain, job, rule, Map.of(), joined, now))
                    .orElseGet(() -> new JoinDecision(alone));
        } else if (!hasPeriod && !alone.spansChainRuns()) {
            keepForRound(chain, job, alone);
            return new JoinDecision(alone);
        }
        Map<JobName, ParentEnd> own = inputs.exported(chain, job);
        own.keySet().removeAll(elsewhere);
        JoinArrival arrival = new JoinArrival(chain, job, rule, own, joined, now);
        if (hasPeriod) {
            return byPeriod.judge(arrival);
        }
        Optional<RoundRule> rounds = roundsOf(job, chains.namerOf(chain.run(), job.job()));
        return rounds.map(found -> byRound(job, found).judge(arrival))
                .orElseGet(() -> new LatestJoiner(jobs, pending, collector).judge(arrival, alone));
    }

    /** Below a join by period, a job's work is that period. It must not complete it with another parent's result for an earlier instant. */
    private boolean bringsEarlierInstant(OpenChainRun chain, JobEntry job, JoinRule.Verdict alone) {
        ChainRun run = chain.run();
        if (!(alone.state() == StepState.READY || alone.spansChainRuns())
                || !needsAllOfSeveral(job)
                || job.definition().isSet(JobFields.JOIN_PERIOD)
                || !jobs.namer().hasPeriods(job.job())
                || (alone.spansChainRuns() && roundsOf(job, jobs.namer()).isEmpty())) {
            return false;
        }
        // Runs by hand ahead of the schedule join each other.
        return chains.unitOf(chain, job)
                .span()
                .filter(period -> (run.origin().trigger() == Trigger.SCHEDULE
                                || (run.isRerun() && !jobs.graph().isStillDue(job.name(), period)))
                        && !byPeriod.completes(chain, job, period)
                        && alone.ends().keySet().stream()
                                .flatMap(parent -> chain.step(parent).flatMap(ChainStep::unit).stream())
                                .anyMatch(unit -> unit.span().isEmpty()))
                .isPresent();
    }

    /** Stores the ends that are too late for the job's work in this chain run where they belong, and returns their parents. */
    Set<JobName> keepForLaterPeriod(OpenChainRun chain, JobEntry job) {
        List<ChainStep> ended = job.definition().parents().stream()
                .flatMap(parent -> chain.step(parent).stream())
                .filter(step -> step.state().ended() && step.state() != StepState.DEFERRED)
                .filter(step -> step.unit().flatMap(WorkUnit::span).isPresent())
                .toList();
        Set<JobName> later = new HashSet<>();
        for (ChainStep step : ended) {
            if (step.isTooLateFor(chains.unitOf(chain, job))) {
                Optional<PeriodJoin> target = jobs.find(step)
                        .flatMap(parent ->
                                recordOfUnit(job, parent.job(), step.unit().orElseThrow()));
                ParentEnd end = inputs.exportedOfAnyPeriod(chain, job).get(step.job());
                target.ifPresent(join -> periods.put(collector.withOwn(job, join, Map.of(step.job(), end))));
                // A join of the newest runs has no later period, so it uses the end in this chain run.
                if (target.isPresent() || job.definition().isSet(JobFields.JOIN_PERIOD)) {
                    later.add(step.job());
                }
            }
        }
        return later;
    }

    /** The parents that a failure in another chain run kept from running here, and that have succeeded there since. */
    private Set<JobName> reachedElsewhere(OpenChainRun chain, JobEntry job) {
        if (!periods.hasRecords(job.name())) {
            return Set.of();
        }
        ParentLocator locator = new ParentLocator(jobs);
        return job.definition().parents().stream()
                .filter(parent -> chain.step(parent)
                        .filter(ChainStep::isBlockedByFailure)
                        .flatMap(any -> recordOf(chain, job))
                        .map(join -> join.ends().get(parent))
                        .filter(end -> end.countsAsSuccess() && locator.followsAllAbove(chain, parent, end.group()))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /**
     * A job below a join of two first jobs can have all its ends in one chain run. Its round needs them all the same, since the
     * other chain run may judge the job again, and since a start takes its results from there.
     */
    private void keepForRound(OpenChainRun chain, JobEntry job, JoinRule.Verdict verdict) {
        boolean isBlocked = verdict.reason().code().equals(StepReason.CONDITION) && !verdict.isNotNeeded();
        if (needsAllOfSeveral(job)
                && (isBlocked || (verdict.state() == StepState.READY && periods.hasRecords(job.name())))) {
            roundsOf(job, chains.namerOf(chain.run(), job.job()))
                    .map(rounds -> byRound(job, rounds))
                    .ifPresent(joiner -> joiner.keep(chain, job, inputs.exported(chain, job), !isBlocked));
        }
    }

    /** Only such a job keeps the record of its round up to date. */
    private static boolean needsAllOfSeveral(JobEntry job) {
        return job.definition().needs().size() > 1 && job.definition().get(JobFields.JOIN) == Join.ALL;
    }

    private Optional<RoundRule> roundsOf(JobEntry job, UnitNamer namer) {
        PipelineGraph graph = namer.graph();
        return RoundRule.of(graph, graph.roots(job.name()));
    }

    /** A job that gets all its ends from one chain run has the rounds of the join above. */
    private RoundJoiner byRound(JobEntry job, RoundRule rounds) {
        UnitNamer namer = new UnitNamer(rounds.graph(), jobs.namer().observedOpener());
        Job opener = namer.openerOf(job.job(), rounds);
        return new RoundJoiner(jobs, periods, collector, starter, rounds, opener, chains);
    }

    /** The record of the period or round in which the job joins this chain run with others. */
    private Optional<PeriodJoin> recordOf(OpenChainRun chain, JobEntry job) {
        if (job.definition().isSet(JobFields.JOIN_PERIOD)) {
            return PeriodJoiner.isOfFormerPeriod(chain, job) ? Optional.empty() : byPeriod.find(chain, job);
        }
        return periods.hasRecords(job.name())
                ? roundsOf(job, chains.namerOf(chain.run(), job.job()))
                        .map(rounds -> byRound(job, rounds))
                        .flatMap(joiner -> joiner.find(chain, job))
                : Optional.empty();
    }

    /** A resume starts the job, with the ends that are still kept for it. Newer ones stay. */
    void restarted(OpenChainRun chain, JobEntry job, ChainStep step) {
        Map<JobName, ParentEnd> left = new TreeMap<>(pending.of(job));
        if (!left.isEmpty()) {
            step.joined().forEach(left::remove);
            inputs.exported(chain, job).forEach(left::remove);
            pending.set(job, left);
        }
        recordOf(chain, job)
                .or(() -> firstRecord(chain, job, step))
                .filter(join ->
                        join.ends().keySet().containsAll(job.definition().parents()))
                .ifPresent(join -> periods.put(join.asJoined()));
    }

    /** A repair can start a join that no parent has reached in this period or round. A later rerun of one needs the others' ends. */
    private Optional<PeriodJoin> firstRecord(OpenChainRun chain, JobEntry job, ChainStep step) {
        if (step.joined().isEmpty()
                || PeriodJoiner.isOfFormerPeriod(chain, job)
                || step.unit()
                        .filter(unit -> unit.span().isPresent() && unit.hasDefaults())
                        .isEmpty()) {
            return Optional.empty();
        }
        Optional<PeriodJoin> empty = job.definition().isSet(JobFields.JOIN_PERIOD)
                ? byPeriod.emptyRecord(chain, job).filter(join -> byPeriod.completes(chain, job, join.range()))
                : roundsOf(job, chains.namerOf(chain.run(), job.job()))
                        .filter(any -> needsAllOfSeveral(job))
                        .map(rounds -> byRound(job, rounds))
                        .map(joiner -> joiner.emptyRecord(chain, job));
        return empty.map(join -> join.withEnds(collector.merged(job, inputs.exported(chain, job), step.joined())));
    }

    /**
     * A resume has taken over newer runs. Those that started no followers have not reached the job's period or round yet.
     *
     * @param updated the jobs whose steps the resume has changed
     */
    void refresh(OpenChainRun chain, JobEntry job, ChainStep step, Set<JobName> updated) {
        recordOf(chain, job).ifPresent(join -> {
            Map<JobName, ParentEnd> newer = new TreeMap<>(inputs.exported(chain, job));
            boolean isLast = join.period() == JoinPeriod.NONE || byPeriod.completes(chain, job, join.range());
            newer.entrySet()
                    .removeIf(end -> !isLast
                            || !updated.contains(end.getKey())
                            || !(end.getValue().countsAsSuccess()
                                    || end.getValue().isNotNeeded()));
            if (updated.contains(job.name())) {
                newer.putAll(step.joined());
            }
            periods.put(join.withEnds(collector.merged(job, join.ends(), newer)));
        });
    }

    /**
     * The input with which a job starts. A parent may have run again for the period or round while it was queued, or before
     * its resume, and outdated results must not be written last.
     */
    RunInput withNewestResults(OpenChainRun chain, JobEntry job, RunInput input) {
        Map<String, String> values = new TreeMap<>(input.params());
        values.putAll(chain.run().origin().params()); // only a job below may inherit them
        return recordOf(chain, job)
                .filter(any -> input.unit().filter(WorkUnit::isPlainDate).isEmpty()) // a day from before the job joined
                .map(join -> newestEnds(chain, job, join))
                .map(ends -> JoinRule.elsewhere(job.definition().needs(), ends).judge(Join.ALL, Map.of()))
                .filter(verdict -> verdict.state() == StepState.READY)
                .map(JoinRule.Verdict::ends)
                .filter(ends ->
                        ends.values().stream().noneMatch(end -> end.isResultOmitted() || end.contradicts(values)))
                .filter(ends -> new BranchRule(job.definition(), ends)
                        .whyNot(input.params())
                        .isEmpty())
                .map(ends -> InputResolver.withParents(input, job, ends, List.of())
                        .withUsed(new UsedRunFinder(jobs).of(job, input.unit().orElseThrow(), ends)))
                .orElse(input);
    }

    /** A parent's run with other parameters is other work, and does not replace the one that the job follows. */
    private Map<JobName, ParentEnd> newestEnds(OpenChainRun chain, JobEntry job, PeriodJoin join) {
        Map<JobName, ParentEnd> own = inputs.exported(chain, job);
        chain.step(job.name()).ifPresent(step -> own.putAll(step.joined()));
        Map<JobName, ParentEnd> newer = new TreeMap<>(join.ends());
        own.forEach((parent, end) ->
                newer.computeIfPresent(parent, (any, stored) -> stored.variant().equals(end.variant()) ? stored : end));
        return collector.merged(job, own, newer);
    }

    /** A run that no parent started counts as the job's last start. */
    void startedAlone(JobEntry job) {
        pending.set(job, Map.of());
    }

    void jobDeleted(JobName job) {
        pending.delete(job);
        periods.review(job);
    }
}
