package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.StepReason;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.history.Change;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.job.Need;
import io.dkron.core.job.ParameterValues;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.time.Nanos;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads verdicts from the stored outcomes. For one request. Methods throw {@link io.dkron.core.store.StoreException}. */
public final class VerdictReader {
    private static final int MAX_DEPTH = 100; // bounds the recursion

    private final VerdictSource source;
    private final OutcomeIndex index;
    private final UnitFinder units;
    private final JoinEditRule joinEdits = new JoinEditRule(this);
    private final ChangedDayRule changedDays = new ChangedDayRule(this);
    private final Map<JobName, Map<String, Verdict>> known = new HashMap<>();
    private final Map<JobName, List<Change>> revisions = new HashMap<>();
    private final Map<JobName, MissIndex> misses = new HashMap<>();
    private final Map<JobName, Map<Backfill, BackfillPlan>> running = new HashMap<>();

    /** The jobs whose verdicts wait for those above. After an edit, a job can have used one that now follows it. */
    private final Set<JobName> deciding = new HashSet<>();

    VerdictReader(VerdictSource source) {
        this.source = source;
        index = new OutcomeIndex(source);
        units = new UnitFinder(index);
    }

    /** When the store last went back in time. */
    public Optional<Instant> restoredAt() {
        return index.restored();
    }

    /** The job's kept revisions that were made after this time, oldest first. */
    Stream<Change> changesAfter(JobName job, Instant since) {
        return revisions.computeIfAbsent(job, source.archive()::changes).stream()
                .filter(change -> change.at().isAfter(since));
    }

    VerdictSource source() {
        return source;
    }

    JoinEditRule joinEdits() {
        return joinEdits;
    }

    ChangedDayRule changedDays() {
        return changedDays;
    }

    /** The changed days that concern a reader of these verdicts, oldest first. */
    public List<ChangedDay> changedDays(Stream<Verdict> work) {
        return changedDays
                .among(work)
                .sorted(Comparator.comparing(day -> day.first().at()))
                .toList();
    }

    OutcomeIndex index() {
        return index;
    }

    /** The job's units in this time, both ends included: those with records, and the scheduled ones. */
    public List<WorkUnit> units(Job job, Instant from, Instant to, int limit) {
        return units(job, any -> from, any -> to, limit);
    }

    /** The same between two dates, which each unit has in its own zone. */
    public List<WorkUnit> units(Job job, Function<ZoneId, Instant> from, Function<ZoneId, Instant> to, int limit) {
        return units.between(job, from, to, limit).stream().limit(limit).toList();
    }

    /** The present time, or the job's instant for it if that is later: the last one of a period or round that has begun. */
    public Instant latest(Job job) {
        WorkUnit current = units.named(job, source.now(), "");
        return current.at().isAfter(source.now()) && index.of(job).find(current).isPresent()
                ? current.at()
                : source.now();
    }

    /** The job's first instant that was run or missed, or else its creation. Empty if older records have expired. */
    public Optional<Instant> firstRecorded(Job job) {
        JobOutcomes own = index.of(job);
        Instant first = Stream.concat(
                        own.all()
                                .filter(records -> records.records().findAny().isPresent())
                                .limit(1)
                                .map(records -> records.unit().at()),
                        job.state().missed().stream().map(MissedFirings::first))
                .min(Comparator.naturalOrder())
                .orElse(job.state().anchor());
        return own.horizon == Long.MIN_VALUE ? Optional.of(first) : Optional.empty();
    }

    /** The first of the job's last so many instants up to that time, but none from before its first record. */
    public Instant startOfLast(Job job, int count, Instant to) {
        JobOutcomes own = index.of(job);
        List<Instant> next = own.axis.instants(to).limit(count + 1L).toList();
        Duration span = next.size() < 2 ? Duration.ZERO : Duration.between(next.get(0), next.get(next.size() - 1));
        NavigableSet<Instant> last = own.between(Instant.MIN, to)
                .map(JobOutcomes.UnitRecords::unit)
                .filter(UnitFinder::isListed)
                .map(WorkUnit::at)
                .collect(Collectors.toCollection(TreeSet::new));
        Instant recorded = last.isEmpty() || !running(job).isEmpty() ? Instant.MIN : last.first();
        units.between(job, any -> to.minus(span.multipliedBy(2)), any -> to, 4 * count)
                .forEach(unit -> last.add(unit.at()));
        Instant first = last.descendingSet().stream()
                .limit(count)
                .reduce((later, earlier) -> earlier)
                .orElse(to);
        Instant missed = job.state().missed().stream()
                .map(MissedFirings::first)
                .min(Comparator.naturalOrder())
                .orElse(recorded);
        return Collections.max(List.of(
                first, Collections.min(List.of(recorded, missed, job.state().anchor()))));
    }

    /**
     * The verdicts of the job's work since that time that has a record or was missed. It does not go through the schedule.
     *
     * @param maxMissed of each first job; the newest ranges come first
     */
    public List<Verdict> recordedSince(Job job, Instant since, int maxMissed) {
        JobOutcomes own = index.of(job);
        Set<WorkUnit> found = own.between(since, Instant.MAX)
                .map(JobOutcomes.UnitRecords::unit)
                .filter(UnitFinder::isListed)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        for (Job root : own.axis.roots()) {
            List<MissedFirings> misses = MissIndex.firingsOf(root)
                    .filter(miss -> !miss.madeUp() && !miss.last().isBefore(since))
                    .sorted(Comparator.comparing(MissedFirings::last).reversed())
                    .toList();
            int left = maxMissed;
            for (MissedFirings miss : misses) {
                Instant from = miss.first().isBefore(since) ? since : miss.first();
                List<WorkUnit> missed = new ArrayList<>(units(root, from, miss.last(), left));
                left -= missed.size();
                missed.add(units.at(root, miss.last(), ""));
                missed.forEach(unit -> found.add(below(job, root, unit).unit()));
            }
        }
        return found.stream().map(unit -> of(job, unit)).toList();
    }

    /** The verdicts of the job's parents that belong to this one. */
    public List<Verdict> above(Verdict verdict) {
        return parentsOf(jobOf(verdict), verdict.unit()).all().toList();
    }

    /** The verdicts of the job's followers that belong to this one. */
    Stream<Verdict> followers(Verdict parent) {
        Job above = jobOf(parent);
        return source.dependents().apply(parent.job()).stream()
                .flatMap(name -> source.graph().jobs().apply(name).stream())
                .map(follower -> below(follower, above, parent.unit()));
    }

    /** The verdicts of the pipeline's first jobs that belong to this one. */
    Stream<Verdict> firstJobs(Verdict verdict) {
        Job job = jobOf(verdict);
        return source.graph().roots(job.name()).stream()
                .flatMap(root -> lastOfAncestor(root, job, verdict.unit()).stream());
    }

    /** The parameters of the work's day. Its own run knows them if those above are forgotten. */
    Map<String, String> storedParams(Verdict work) {
        Map<String, String> params = new HashMap<>();
        Stream.concat(firstJobs(work), Stream.of(work))
                .flatMap(each -> each.run().flatMap(OutcomeRecord::run).flatMap(OutcomeRecord.Run::params).stream())
                .forEach(params::putAll);
        return params;
    }

    /** The zone in which the job's new work gets its dates. */
    public ZoneId zoneOf(Job job) {
        return units.zoneOf(index.of(job));
    }

    /** The input of a manual run. If its time names recorded work, it does that work again, with that work's date. */
    public RunInput withRecordedUnit(Job job, RunInput input) {
        SortedMap<String, String> values = ParameterValues.withDefaults(job.definition(), input.params());
        return input.at()
                .flatMap(at -> index.of(job)
                        .repeatedBy(
                                at,
                                values,
                                index.namer.ofRun(job, new UnitNamer.Cause(at, Trigger.MANUAL, true, values, ""))))
                .map(input::withUnit)
                .orElse(input);
    }

    /** The verdict of the work with the default parameters that this time stands for. */
    public Verdict of(Job job, Instant time) {
        return of(job, units.at(job, time, ""));
    }

    /** The same for a firing by today's schedule. After an edit of the zone, another date can have had that very time. */
    public Verdict ofFiring(Job job, Instant time) {
        return of(job, units.named(job, time, ""));
    }

    /** The verdict of the job's work in this chain run, whichever run has decided it since. */
    public Verdict of(Job job, ChainRun chain) {
        JobOutcomes own = index.of(job);
        source.graph().jobs().apply(chain.root()).ifPresent(index::of);
        return of(job, index.unitOf(own, chain));
    }

    /** The verdict of the work of this run group; empty if it has other parameters, is a task's, or is forgotten. */
    public Optional<Verdict> ofGroup(Job job, long group) {
        return index.of(job)
                .unitOfGroup(group)
                .filter(unit -> unit.variant().isEmpty())
                .map(unit -> of(job, unit));
    }

    /** Whether the chain run's root has begun another one for the same work since. */
    public boolean hasSuccessor(Job root, ChainRun chain) {
        String prefix = ChainRunIds.prefixIn(chain.id());
        return of(root, chain).runs().stream()
                .filter(run -> run.chain().startsWith(prefix) && !run.chain().equals(chain.id()))
                .anyMatch(run -> index.chainRun(run.chain())
                        .map(ChainRun::startedAt)
                        .orElse(Nanos.instant(run.group()))
                        .isAfter(chain.startedAt()));
    }

    /** Whether this work is undone in a follower that is not among the shown jobs, or in a job below such a follower. */
    public boolean isUndoneBeyond(Set<JobName> shown, Job job, WorkUnit unit) {
        return !shown.containsAll(source.dependents().apply(job.name()))
                && withAllBelow(job, unit).anyMatch(step -> !shown.contains(step.job()) && step.isUndone());
    }

    /** The verdicts of all jobs below this one for its unit, and its own. */
    Stream<Verdict> withAllBelow(Job job, WorkUnit unit) {
        return source.withDescendants(job.name()).stream().map(each -> below(each, job, unit));
    }

    /** The job's verdict for a unit of a job above it, or for its own. */
    Verdict below(Job job, Job above, WorkUnit unit) {
        return of(job, job.name().equals(above.name()) ? unit : index.below(index.of(job), above, unit));
    }

    public Verdict of(Job job, WorkUnit wanted) {
        JobOutcomes own = index.of(job);
        JobOutcomes.UnitRecords records = own.find(wanted).orElseGet(() -> new JobOutcomes.UnitRecords(wanted));
        WorkUnit unit = records.unit();
        Map<String, Verdict> decided = known.computeIfAbsent(job.name(), name -> new HashMap<>());
        if (decided.containsKey(unit.name())) {
            return decided.get(unit.name());
        } else if (deciding.size() > MAX_DEPTH || !deciding.add(job.name())) {
            return new Verdict(
                    job.name(), unit, VerdictState.UNKNOWN, Verdict.NO_RECORD, records.runs, Optional.empty());
        }
        try {
            ParentVerdicts parents = parentsOf(job, unit);
            VerdictRule.Facts facts = new VerdictRule.Facts(
                    parents,
                    name -> parents.byParent().containsKey(name)
                            ? parents.byParent().get(name)
                            : source.graph().jobs().apply(name).stream()
                                    .flatMap(former -> above(former, job, unit).stream())
                                    .toList(),
                    this::above,
                    () -> enablers(parents),
                    this::decisionOf,
                    missOf(job, unit),
                    backfillsOf(job, unit),
                    index::chainRun,
                    () -> followersRanWithout(job, unit),
                    () -> anyDay(job, unit, changedDays::hasLostUndoneStep),
                    since -> anyDay(job, unit, (first, day) -> changedDays.hasLeftUndone(first, day, job, since)),
                    () -> joinEdits.isCutOff(job, unit),
                    decision -> index.laterPeriod(own, decision.unit(), decision.chain())
                            .isPresent(),
                    own.horizon,
                    own.horizonAbove,
                    index.restored());
            Verdict verdict = new VerdictRule(job, records, source.now(), facts).decide();
            decided.put(unit.name(), verdict);
            return verdict;
        } finally {
            deciding.remove(job.name());
        }
    }

    /** Tests each day of a first job that this work belongs to. */
    private boolean anyDay(Job job, WorkUnit unit, BiPredicate<Job, WorkUnit> test) {
        return index.of(job).axis.roots().stream()
                .anyMatch(root -> units.above(root, job, unit).stream().anyMatch(day -> test.test(root, day)));
    }

    ParentVerdicts parentsOf(Job job, WorkUnit unit) {
        Map<JobName, List<Verdict>> byParent = byParent(job, unit);
        ParentVerdicts all = new ParentVerdicts(job, byParent, Set.of(), gaps(job, byParent));
        Set<JobName> waived = job.definition().needs().stream()
                .filter(need -> need.optional()
                        && all.last(need.job()).filter(this::isExcused).isPresent())
                .map(Need::job)
                .collect(Collectors.toSet());
        return waived.isEmpty() ? all : new ParentVerdicts(job, byParent, waived, all.gaps());
    }

    /** The earlier instants of its parents that hold this period back. Each parent's last one decides the condition instead. */
    public List<Verdict> gapsOf(Verdict period) {
        return parentsOf(jobOf(period), period.unit()).gaps();
    }

    private List<Verdict> gaps(Job job, Map<JobName, List<Verdict>> byParent) {
        if (!job.definition().isSet(JobFields.JOIN_PERIOD)) {
            return List.of();
        }
        return job.definition().requiredParents().stream()
                .flatMap(parent -> byParent.getOrDefault(parent, List.of()).reversed().stream()
                        .skip(1))
                .filter(this::isGap)
                .toList();
    }

    /** Whether it is undone for another cause than {@code overlap}. A stale success has met the join's condition. */
    private boolean isGap(Verdict instant) {
        return instant.unit().hasDefaults()
                && instant.isUndone()
                && instant.state() != VerdictState.STALE
                && !isSkippedByOverlap(instant);
    }

    boolean isSkippedByOverlap(Verdict work) {
        List<Verdict> causes = Lineage.reachable(
                        List.of(work), each -> each.state() == VerdictState.NOT_REACHED ? above(each) : List.of())
                .stream()
                .filter(each -> each.isUndone() && each.state() != VerdictState.NOT_REACHED)
                .toList();
        return !causes.isEmpty() && causes.stream().allMatch(cause -> StepReason.isOverlap(cause.reason()));
    }

    /** Whether it was not needed by its conditions. A handler is also not needed while a failure above keeps it from being judged. */
    boolean isExcused(Verdict verdict) {
        if (verdict.isUntaken()) {
            return true;
        }
        Predicate<Verdict> isLeftOut =
                each -> each.state() == VerdictState.NOT_NEEDED && each.reason().equals(StepReason.CONDITION);
        return isLeftOut.test(verdict)
                && Lineage.reachable(List.of(verdict), each -> isLeftOut.test(each) ? unmetParents(each) : List.of())
                        .stream()
                        .allMatch(each -> each.state() == VerdictState.STALE
                                || (each.state().isDone() && !each.reason().equals(StepReason.INACTIVE)));
    }

    private List<Verdict> unmetParents(Verdict verdict) {
        Job job = jobOf(verdict);
        ParentVerdicts parents = new ParentVerdicts(job, byParent(job, verdict.unit()), Set.of(), List.of());
        Set<Verdict> met = parents.met().collect(Collectors.toSet());
        return parents.all().filter(parent -> !met.contains(parent)).toList();
    }

    private Map<JobName, List<Verdict>> byParent(Job job, WorkUnit unit) {
        Map<JobName, List<Verdict>> byParent = new HashMap<>();
        for (Job parent : source.parentsOf(job)) {
            List<Verdict> verdicts = above(parent, job, unit);
            boolean mayHaveRun = verdicts.isEmpty()
                    && unit.span().isPresent()
                    && !index.of(parent).axis.isScheduled();
            byParent.put(
                    parent.name(),
                    mayHaveRun
                            ? List.of(new Verdict(
                                    parent.name(),
                                    unit,
                                    VerdictState.UNKNOWN,
                                    Verdict.NO_RECORD,
                                    List.of(),
                                    Optional.empty()))
                            : verdicts);
        }
        return byParent;
    }

    /** The verdicts of the jobs that its run has used, and that an edit has taken from its parents. */
    Stream<Verdict> formerParents(Verdict verdict) {
        Job job = jobOf(verdict);
        return verdict.run().stream()
                .flatMap(run -> run.used().stream())
                .filter(used -> !job.definition().parents().contains(used.parent()))
                .flatMap(used -> source.graph().jobs().apply(used.parent()).stream())
                .flatMap(former -> above(former, job, verdict.unit()).stream());
    }

    private List<Verdict> above(Job ancestor, Job job, WorkUnit unit) {
        return units.above(ancestor, job, unit).stream()
                .map(its -> of(ancestor, its))
                .toList();
    }

    /** The last of an ancestor's verdicts that belong to this unit of the job. */
    Optional<Verdict> lastOfAncestor(Job ancestor, Job job, WorkUnit unit) {
        return units.above(ancestor, job, unit).stream()
                .reduce((earlier, later) -> later)
                .map(its -> of(ancestor, its));
    }

    /** By the topmost jobs below that have a run, since several may have been put above them. */
    private boolean followersRanWithout(Job root, WorkUnit unit) {
        Set<JobName> without = new HashSet<>(Set.of(root.name()));
        List<Job> below = new ArrayList<>(source.withDescendants(root.name()));
        Collections.reverse(below); // each after its parents
        for (Job job : below) {
            JobOutcomes own = index.of(job);
            boolean needsIt = !ParentVerdicts.needsAny(job)
                    && job.definition().needs().stream()
                            .anyMatch(need -> without.contains(need.job())
                                    && need.on() == Need.Outcome.SUCCESS
                                    && !need.optional());
            Optional<OutcomeRecord> run = Optional.of(job)
                    .filter(any -> needsIt)
                    .flatMap(any -> own.find(index.below(own, root, unit)))
                    .flatMap(records -> records.runs.stream().findFirst());
            if (run.isPresent()) {
                return run.get().run().isPresent()
                        && run.get().used().stream().map(UsedRun::parent).noneMatch(without::contains);
            } else if (needsIt) {
                without.add(job.name());
            }
        }
        return false;
    }

    private List<OutcomeRecord> enablers(ParentVerdicts parents) {
        Set<OutcomeRecord> runs = new LinkedHashSet<>();
        Set<JobName> visited = new HashSet<>();
        Deque<ParentVerdicts> open = new ArrayDeque<>(List.of(parents));
        while (!open.isEmpty()) {
            open.pop().met().filter(parent -> visited.add(parent.job())).forEach(parent -> {
                parent.run().ifPresent(runs::add);
                if (parent.isAdded()) {
                    open.push(parentsOf(jobOf(parent), parent.unit()));
                }
            });
        }
        return List.copyOf(runs);
    }

    /** The last decision not to run that work. */
    Optional<OutcomeRecord> decisionOf(Verdict verdict) {
        return index.of(jobOf(verdict)).find(verdict.unit()).flatMap(JobOutcomes.UnitRecords::decision);
    }

    Job jobOf(Verdict verdict) {
        return source.graph().jobs().apply(verdict.job()).orElseThrow();
    }

    Optional<MissedFirings> missOf(Job job, WorkUnit unit) {
        return misses.computeIfAbsent(job.name(), any -> new MissIndex(index.of(job), at -> units.at(job, at, "")))
                .of(unit);
    }

    /** The job's backfills that may still start instants. */
    private Map<Backfill, BackfillPlan> running(Job job) {
        return running.computeIfAbsent(job.name(), any -> {
            BackfillHistory history = source.backfills().apply(job);
            Map<Backfill, BackfillPlan> plans = new HashMap<>();
            history.earlier().stream()
                    .filter(backfill -> backfill.state() == Backfill.State.RUNNING)
                    .forEach(backfill ->
                            history.plans().apply(backfill.id()).ifPresent(plan -> plans.put(backfill, plan)));
            return plans;
        });
    }

    private List<Boolean> backfillsOf(Job job, WorkUnit unit) {
        List<Boolean> startsFollowers = new ArrayList<>();
        running(job)
                .forEach((backfill, plan) -> index.namer
                        .instantsFor(job, backfill, plan, unit)
                        .filter(at -> plan.indexOf(at) >= backfill.passed(plan.size()))
                        .forEach(at -> startsFollowers.add(backfill.request().chain())));
        return startsFollowers;
    }

    /** Whether the verdict's run is the job's last one, and no other is queued. */
    boolean isLastRun(Job job, Verdict verdict) {
        long newest = LongStream.concat(
                        index.executions(job).stream().mapToLong(Execution::group),
                        index.of(job).all().flatMap(unit -> unit.runs.stream()).mapToLong(OutcomeRecord::group))
                .max()
                .orElse(0);
        return verdict.run().filter(run -> run.group() >= newest).isPresent()
                && source.queued().stream().noneMatch(run -> run.job().equals(job.name()));
    }
}
