package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Finds the chain run in which a repair starts a job: a kept one that still fits the pipeline, or else a new one that stands on
 * the stored outcomes. For one plan.
 */
final class ChainRunChooser {
    private static final int MAX_SALT = 1_000_000; // in nanoseconds of a group number

    private final VerdictReader verdicts;
    private final VerdictSource source;
    private final OutcomeIndex index;
    private final Map<String, Boolean> fitting = new HashMap<>();

    ChainRunChooser(VerdictReader verdicts) {
        this.verdicts = verdicts;
        source = verdicts.source();
        index = verdicts.index();
    }

    /**
     * One that began at a first job has all branches, so only it can complete a changed day. A chain run that deferred the job for an earlier instant has old results.
     *
     * @param chosen whether the repair resumes the chain run with this id already
     */
    Optional<ChainRunSteps> kept(Job job, Verdict verdict, Predicate<String> chosen) {
        return source.withAncestors(List.of(job.name())).stream()
                .flatMap(
                        each -> verdicts
                                .lastOfAncestor(each, job, verdict.unit())
                                .flatMap(its -> index.of(each).find(its.unit()))
                                .stream())
                .flatMap(JobOutcomes.UnitRecords::records)
                .map(OutcomeRecord::chain)
                .distinct()
                .flatMap(id -> index.chainRun(id).stream())
                .map(index::withSteps)
                .filter(chain -> chain.stepOf(job)
                                .filter(step -> index.laterPeriod(job, step, chain.run())
                                        .isEmpty())
                                .isPresent()
                        && verdicts.of(job, chain.run()).unit().equals(verdict.unit())
                        && fits(chain))
                .filter(chain -> hasFirstJob(chain)
                        || chain.run().finishedAt().isEmpty()
                        || verdicts.changedDays().of(verdict).findAny().isEmpty())
                .max(Comparator.comparing(
                                (ChainRunSteps chain) -> chosen.test(chain.run().id()))
                        .thenComparing(ChainRunChooser::hasFirstJob)
                        .thenComparing(chain ->
                                !chain.stepOf(job).orElseThrow().reason().code().equals(StepReason.LATER_INSTANT))
                        .thenComparing(chain -> chain.run().startedAt()));
    }

    private static boolean hasFirstJob(ChainRunSteps chain) {
        return chain.steps().values().stream().anyMatch(ChainStep::isEntryPoint);
    }

    private boolean fits(ChainRunSteps chain) {
        return fitting.computeIfAbsent(chain.run().id(), any -> fitsPipeline(chain));
    }

    /** Whether its jobs still exist, follow the same parents, and have no further followers. An open one is never replaced. */
    private boolean fitsPipeline(ChainRunSteps chain) {
        return chain.run().finishedAt().isEmpty()
                || (chain.run().steps() == chain.steps().size()
                        && chain.steps().values().stream()
                                .allMatch(step -> source.graph()
                                        .jobs()
                                        .apply(step.job())
                                        .map(job -> job.state().uid().equals(step.uid())
                                                && !step.wasAddedSince(chain.run())
                                                && Set.copyOf(ChainStep.needsOf(job))
                                                        .equals(Set.copyOf(step.needs()))
                                                && chain.steps()
                                                        .keySet()
                                                        .containsAll(source.dependents()
                                                                .apply(job.name())))
                                        .orElse(false)));
    }

    /** Whether a backfill would give the first job's unit the same name, date, parameters, periods and rounds, and reach its joins. */
    boolean suitsBackfill(Job job, Verdict verdict) {
        WorkUnit unit = verdict.unit();
        JobOutcomes own = index.of(job);
        SortedMap<String, String> defaults = ParameterValues.withDefaults(job.definition(), new TreeMap<>());
        WorkUnit named = index.namer.ofTime(job, own.axis, unit.at());
        return unit.hasDefaults()
                && own.axis.isDue(unit.at())
                && named.isSameWork(unit)
                && named.day().equals(unit.day())
                && source.withDescendants(job.name()).stream()
                        .filter(each -> each.definition().hasParents() && !UnitNamer.inherits(each))
                        .allMatch(join ->
                                index.namerBeforeEdit(index.of(join), job, unit).isEmpty())
                && paramsOf(job, verdict).equals(Optional.of(defaults))
                && !mayCompleteNewestJoin(job, verdict)
                && joinsHaveOtherResults(job, unit);
    }

    /** Whether a join of the newest runs may wait for the repetition of this run. A backfill would not start it. */
    private boolean mayCompleteNewestJoin(Job root, Verdict verdict) {
        return !verdict.runs().isEmpty()
                && root.state().newestInstant().filter(verdict.at()::isBefore).isEmpty()
                && source.withDescendants(root.name()).stream()
                        .anyMatch(job -> index.of(job).axis.joinsNewestRuns(job));
    }

    /**
     * Whether the joins below have the results of their other parents, as far as those have run. A backfill brings none, and a chain
     * run has left its results only for the steps that it deferred.
     */
    private boolean joinsHaveOtherResults(Job root, WorkUnit unit) {
        List<Verdict> below = verdicts.withAllBelow(root, unit).toList();
        Set<JobName> own = below.stream().map(Verdict::job).collect(Collectors.toSet());
        return below.stream().allMatch(join -> {
            if (verdicts.joinEdits().wouldChangeDate(join, unit.at())) {
                return false;
            }
            ParentVerdicts parents = verdicts.parentsOf(verdicts.jobOf(join), join.unit());
            return parents.byParent().keySet().stream()
                    .filter(parent -> !own.contains(parent))
                    .flatMap(parent -> parents.last(parent).stream())
                    .allMatch(parent ->
                            !beginsRoundAnew(join) && (parent.runs().isEmpty() || hasLeftResult(parent, join)));
        });
    }

    /** A backfill does that once the join has run, and so drops the results of the other parents. A period keeps them. */
    private boolean beginsRoundAnew(Verdict join) {
        return !join.runs().isEmpty() && !verdicts.jobOf(join).definition().isSet(JobFields.JOIN_PERIOD);
    }

    /** A backfill finds none from before the job joined by period or round. */
    private boolean hasLeftResult(Verdict parent, Verdict join) {
        return !join.unit().isPlainDate()
                && index.chainRun(parent.runs().get(0).chain())
                        .map(index::withSteps)
                        .filter(this::fits)
                        .filter(chain -> Optional.ofNullable(chain.steps().get(join.job()))
                                .filter(step -> step.state() == StepState.NOT_REACHED
                                        || step.unit()
                                                .filter(unit -> unit.span().isEmpty())
                                                .isPresent())
                                .isEmpty())
                        .isPresent();
    }

    /** Those of its last run, or the defaults if it has had none. Empty if they are not kept. */
    private static Optional<SortedMap<String, String>> paramsOf(Job root, Verdict verdict) {
        List<OutcomeRecord.Run> runs =
                verdict.runs().stream().flatMap(each -> each.run().stream()).toList();
        return runs.isEmpty()
                ? Optional.of(ParameterValues.withDefaults(root.definition(), new TreeMap<>()))
                : runs.stream()
                        .flatMap(run -> run.params().stream())
                        .findFirst()
                        .map(values -> ParameterValues.withDefaults(root.definition(), values));
    }

    /**
     * A chain run that has reached no job yet, if possible for the instant of the job's last run. Empty if no first job above has a
     * record of that work.
     */
    Optional<ChainRunSteps> created(Job job, Verdict verdict) {
        Instant ranFor = verdict.run().map(run -> run.unit().at()).orElse(verdict.at());
        return source.graph().roots(job.name()).stream()
                .flatMap(root -> verdicts.lastOfAncestor(root, job, verdict.unit()).stream())
                .filter(first -> first.job().equals(job.name()) || !first.runs().isEmpty() || first.isAdded())
                .sorted(Comparator.comparing(
                        first -> verdict.runs().isEmpty() || !first.at().equals(ranFor)))
                .flatMap(first -> paramsOf(verdicts.jobOf(first), first)
                        .map(params -> first.isAdded() ? withEarlierParams(params, job, verdict) : params)
                        .map(params -> created(verdicts.jobOf(first), first.unit(), params, verdict))
                        .stream())
                .findFirst();
    }

    /** The jobs below a new first job inherit what the former one had. */
    private SortedMap<String, String> withEarlierParams(SortedMap<String, String> defaults, Job job, Verdict verdict) {
        SortedMap<String, String> all = new TreeMap<>(defaults);
        source.withAncestors(List.of(job.name())).stream()
                .flatMap(each -> verdicts.lastOfAncestor(each, job, verdict.unit()).flatMap(Verdict::run).stream())
                .flatMap(run -> run.run().flatMap(OutcomeRecord.Run::params).stream())
                .findFirst()
                .ifPresent(all::putAll);
        return all;
    }

    /** @param wanted after an edit, its job can have both a day and a period for the first job's unit */
    private ChainRunSteps created(Job root, WorkUnit unit, SortedMap<String, String> params, Verdict wanted) {
        Map<JobName, Verdict> inherited = withInheritingFollowers(wanted);
        List<Verdict> all = verdicts.withAllBelow(root, unit)
                .map(each -> inherited.getOrDefault(each.job(), each))
                .toList();
        Map<JobName, ChainStep> steps =
                all.stream().collect(Collectors.toMap(Verdict::job, each -> unreached(each, unit.at())));
        ChainRun.Origin origin = new ChainRun.Origin(
                Trigger.MANUAL,
                "",
                unit.at(),
                params,
                Optional.empty(),
                true,
                Optional.of(unit),
                Optional.empty(),
                Optional.empty());
        ChainRun run = ChainRun.opened(newId(root, unit, all), root.name(), origin, source.now());
        return new ChainRunSteps(run.ended(steps.values(), source.now()), steps);
    }

    /** This work, and that of the jobs below which have its unit. */
    private Map<JobName, Verdict> withInheritingFollowers(Verdict work) {
        return Lineage.reachable(
                        List.of(work),
                        parent -> verdicts.followers(parent)
                                .filter(follower -> UnitNamer.inherits(verdicts.jobOf(follower)))
                                .toList())
                .stream()
                .collect(Collectors.toMap(Verdict::job, each -> each, (first, again) -> first));
    }

    /** Without a unit, it gets one from the chain run's. A later period is set here, since a join below must not take its end. */
    private ChainStep unreached(Verdict verdict, Instant at) {
        ChainStep step = ChainStep.of(verdicts.jobOf(verdict), StepState.NOT_REACHED, StepReason.NONE);
        return verdict.unitFor(at)
                .or(() -> verdict.unit()
                        .span()
                        .filter(span -> span.from().isAfter(at))
                        .map(any -> verdict.unit()))
                .map(step::withUnit)
                .orElse(step);
    }

    /**
     * The same for two repairs that have not seen each other's runs, so that the leader takes only one. It differs after each
     * run and each restore, since the nodes would refuse the run keys of a chain run that the store has forgotten.
     */
    private String newId(Job root, WorkUnit unit, List<Verdict> all) {
        long salt = index.restored()
                .map(time -> time.getEpochSecond() % MAX_SALT + 1)
                .orElse(0L);
        long offset =
                Math.floorMod(unit.at().getEpochSecond(), MAX_SALT); // several instants can have one day below them
        long newest = all.stream()
                .filter(each -> each.unit().span().isEmpty()) // the units of a period must not share an id
                .flatMapToLong(each -> each.runs().stream()
                        .mapToLong(run -> run.version() + (each.unit().isSameWork(unit) ? 0 : offset)))
                .max()
                .orElse(Nanos.of(unit.at()));
        return LongStream.iterate(newest + salt, number -> number + MAX_SALT)
                .mapToObj(number -> ChainRunIds.late(root.state().uid(), number))
                .filter(id -> index.chainRun(id).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    /** Whether the chain run still has the ends of the parents whose own records are gone. */
    boolean keepsUnknownParents(ChainRunSteps chain, Job job, ParentVerdicts parents) {
        return chain.stepOf(job).flatMap(ChainStep::run).isPresent()
                || job.definition().parents().stream()
                        .flatMap(parent -> parents.last(parent).stream())
                        .filter(parent -> parent.state() == VerdictState.UNKNOWN)
                        .allMatch(parent -> Optional.ofNullable(chain.steps().get(parent.job()))
                                .flatMap(ChainStep::run)
                                .isPresent());
    }

    /** A parent whose newest result the job would not get in this chain run, since that is no longer kept. */
    Optional<Verdict> parentWithoutResult(ChainRunSteps chain, Job job, ParentVerdicts parents) {
        return parents.met()
                .filter(parent -> parent.run()
                        .filter(run -> run.end().isResultOmitted())
                        .filter(run -> Optional.ofNullable(chain.steps().get(parent.job()))
                                .flatMap(ChainStep::run)
                                .filter(own -> own.group() == run.group())
                                .isEmpty())
                        .isPresent())
                // The step of a join keeps the ends from other chain runs.
                .filter(parent -> chain.steps().containsKey(parent.job())
                        || chain.stepOf(job).flatMap(ChainStep::run).isEmpty())
                .findFirst();
    }
}
