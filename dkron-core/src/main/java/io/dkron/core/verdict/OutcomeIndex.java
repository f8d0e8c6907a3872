package io.dkron.core.verdict;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.ChainRunSteps;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.InstantAxis;
import io.dkron.core.chain.ParentEnd;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeMarker;
import io.dkron.core.outcome.OutcomeRecord;
import io.dkron.core.outcome.ScheduleChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the records of each job once for a request, and sorts them by unit. */
final class OutcomeIndex {
    final VerdictSource source;
    final UnitNamer namer;

    private final Map<JobName, JobOutcomes> byJob = new HashMap<>();
    private final Map<JobName, List<Execution>> executions = new HashMap<>();
    private final Map<String, Map<String, ChainRun>> chainRuns = new HashMap<>(); // by prefix and id
    private final Map<String, ChainRunSteps> steps = new HashMap<>();
    private final Map<JobName, Set<String>> prefixes = new HashMap<>();
    private Optional<Optional<Instant>> restored = Optional.empty();
    private Optional<OutcomeMarker> marker = Optional.empty();

    OutcomeIndex(VerdictSource source) {
        this.source = source;
        namer = new UnitNamer(source.graph(), source.archive()::observedOpener);
    }

    /** The store's last restore or accepted rollback. */
    Optional<Instant> restored() {
        if (restored.isEmpty()) {
            restored = Optional.of(source.archive().restoredAt());
        }
        return restored.get();
    }

    /** The same, unless the clock was ahead at that time. */
    Optional<Instant> restoredInThePast() {
        return restored().filter(at -> !at.isAfter(source.now()));
    }

    OutcomeMarker marker() {
        if (marker.isEmpty()) {
            marker = Optional.of(source.archive().marker(source.now()));
        }
        return marker.get();
    }

    JobOutcomes of(Job job) {
        if (!byJob.containsKey(job.name())) {
            // Parents first, and without recursion, since a chain can have any depth.
            source.withAncestors(job.definition().parents()).stream()
                    .filter(each -> !byJob.containsKey(each.name()))
                    .forEachOrdered(this::load);
            if (!byJob.containsKey(job.name())) {
                load(job);
            }
        }
        return byJob.get(job.name());
    }

    /** What is under way is read before the outcomes, so that a run which ends in between is in one of the two. */
    private void load(Job job) {
        marker(); // before any outcome, since the leader tells by it what the reader may have missed
        InstantAxis axis = axisOf(job);
        JobOutcomes own = new JobOutcomes(
                job,
                axis,
                axis.joinsInstants() && namer.followsFirstJobs(job, axis),
                new JoinUnitMapper(namer, job, axis, scheduleChanges(axis)));
        byJob.put(job.name(), own);
        List<ChainRunSteps> open = chainRunsOf(job)
                .filter(chain -> chain.finishedAt().isEmpty())
                .map(this::withSteps)
                .toList();
        Map<String, OutcomeRecord> records = new HashMap<>();
        for (OutcomeEntry entry : source.archive().outcomes(job)) {
            switch (entry) {
                case OutcomeRecord record -> records.put(record.key(), record);
                case DayRecord day ->
                    own.days
                            .computeIfAbsent(day.unit().name(), any -> new ArrayList<>())
                            .add(day);
                case ScheduleChange change -> own.changes.add(change);
                case OutcomeEntry.Horizon horizon -> own.horizon = horizon.through();
            }
        }
        own.changes.sort(Comparator.comparing(ScheduleChange::at));
        LegacyRecordConverter legacy = new LegacyRecordConverter(this, own);
        legacy.expireUncertain(records);
        List<List<Execution>> unnamed = addExecutions(own, records);
        own.mapper.read(records.values());
        records.values().stream()
                .sorted(Comparator.comparingLong(OutcomeRecord::version))
                .forEachOrdered(own::add);
        addMissesBeforeEdits(own);
        legacy.convert(unnamed, records);
        addOwners(own, open);
        for (Job parent : source.parentsOf(job)) {
            JobOutcomes above = byJob.getOrDefault(parent.name(), own); // others may have stored a cycle
            own.horizonAbove = Math.max(own.horizonAbove, Math.max(above.horizon, above.horizonAbove));
            above.all().map(JobOutcomes.UnitRecords::unit).toList().forEach(unit -> own.open(below(own, parent, unit)));
        }
    }

    /** When the schedules of these first jobs were edited, as far as their records have been read. */
    NavigableSet<Instant> scheduleChanges(InstantAxis axis) {
        return axis.roots().stream()
                .flatMap(root -> Stream.ofNullable(byJob.get(root.name())))
                .flatMap(root -> root.changes.stream())
                .map(ScheduleChange::at)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Jobs that inherit share their parent's axis, which spares a walk to the roots for each. */
    private InstantAxis axisOf(Job job) {
        return UnitNamer.inherits(job)
                        && byJob.containsKey(job.definition().parents().get(0))
                ? byJob.get(job.definition().parents().get(0)).axis
                : namer.axisOf(job);
    }

    /**
     * Reads executions as the outcomes that are not stored: open runs, and successes outside a pipeline. They also have the
     * values that are too large for an outcome.
     *
     * @return the groups of older versions that have no outcome
     */
    private List<List<Execution>> addExecutions(JobOutcomes own, Map<String, OutcomeRecord> records) {
        List<List<Execution>> unnamed = new ArrayList<>();
        Map<Long, OutcomeRecord> executed = new HashMap<>();
        for (List<Execution> group : groups(own.job).values()) {
            Execution first = Collections.min(group, Comparator.comparing(Execution::id));
            boolean beforeRestore =
                    restoredInThePast().filter(first.startedAt()::isBefore).isPresent();
            OutcomeRecord run = OutcomeRecord.ofRun(
                    group,
                    first.input().unit().orElse(LegacyRecordConverter.UNNAMED),
                    new OutcomeRecord.Stamp(first.startedAt(), beforeRestore ? Optional.empty() : restored(), false));
            executed.put(first.group(), run);
            if (records.containsKey(run.key())) {
                if (!run.state().ended() && records.get(run.key()).isLost()) { // its retry has begun
                    records.compute(
                            run.key(),
                            (key, lost) -> lost.with(run.end(), run.run()).become(run.state(), ""));
                }
            } else if (first.input().unit().isEmpty()) {
                unnamed.add(group);
            } else if (run.version() > own.horizon
                    || !run.state().ended()
                    || run.unit().isBesideSchedule()) {
                records.put(run.key(), run);
            }
        }
        records.replaceAll((key, record) -> completed(record, Optional.ofNullable(executed.get(record.group()))));
        return unnamed;
    }

    /** With the execution only while that is kept. */
    private static OutcomeRecord completed(OutcomeRecord record, Optional<OutcomeRecord> executed) {
        Optional<OutcomeRecord.Run> kept = executed.flatMap(OutcomeRecord::run);
        ParentEnd end = record.end();
        return record.with(
                end.omitted() == ParentEnd.Omitted.TOO_LARGE
                                && executed.filter(run -> !run.end().isResultOmitted())
                                        .isPresent()
                        ? end.withResult(executed.get().end().result())
                        : end,
                record.run()
                        .map(run -> new OutcomeRecord.Run(
                                run.times(),
                                kept.flatMap(OutcomeRecord.Run::execution),
                                run.alone(),
                                run.params().or(() -> kept.flatMap(OutcomeRecord.Run::params)),
                                run.used(),
                                run.backfill())));
    }

    /** Today's schedule does not have them, or has them on other days. */
    private void addMissesBeforeEdits(JobOutcomes own) {
        for (ScheduleChange change : own.changes) {
            Stream<WorkUnit> ends = MissIndex.firingsOf(own.job)
                    .filter(miss -> !miss.madeUp())
                    .flatMap(miss -> Stream.of(miss.first(), miss.last()))
                    .filter(at -> own.axis.isScheduled() || !change.missed().isEmpty())
                    .map(change::unitOf);
            Stream.concat(change.missed().stream(), ends)
                    .filter(unit -> own.changeAfter(unit.at()).orElse(null) == change)
                    .filter(unit -> MissIndex.firingsOf(own.job).anyMatch(miss -> miss.covers(unit.at())))
                    .forEach(own::open);
        }
    }

    private void addOwners(JobOutcomes own, List<ChainRunSteps> open) {
        for (ChainRunSteps chain : open) {
            chain.stepOf(own.job)
                    .filter(step -> !step.state().ended())
                    .ifPresent(step -> own.open(step.unit().orElseGet(() -> unitOf(own, chain.run())))
                            .openSteps
                            .add(chain.run().id()));
        }
        for (PendingRun run : source.queued()) {
            if (run.jobUid().equals(own.job.state().uid())
                    && run.input().runClass().servesSchedule()) {
                WorkUnit unit = run.input()
                        .unit()
                        .or(() -> chainRun(run.input().chain()).map(chain -> unitOf(own, chain)))
                        .orElseGet(() -> namer.ofRun(own.job, UnitNamer.Cause.of(run)));
                own.open(unit).queued.add(run);
            }
        }
    }

    /** The job's unit for a parent's. What is recorded counts before today's definitions. */
    WorkUnit below(JobOutcomes own, Job parent, WorkUnit unit) {
        Optional<JobOutcomes.UnitRecords> period = unit.span().isPresent()
                ? own.find(unit).filter(same -> !own.excludes(same.unit(), of(parent), unit))
                : beforeJoining(own, unit)
                        .or(() -> own.spanning(
                                inPeriod(own, parent, unit),
                                own.followsFirstJobs && !namer.hasOwnZone(parent, own.axis.roots())));
        return period.map(JobOutcomes.UnitRecords::unit)
                .orElseGet(() -> own.recorded(
                        UnitNamer.inherits(own.job)
                                        && own.job.definition().parents().contains(parent.name())
                                ? namer.inherit(own.job, parent, unit, () -> rootOf(own))
                                : namerBeforeEdit(own, parent, unit)
                                        .map(then -> then.beside(own.job, parent, unit))
                                        .orElseGet(() -> namer.beside(own.job, own.axis, parent, unit))));
    }

    /** The unit, moved to the last instant of its round if that is in a later period of the job. */
    private WorkUnit inPeriod(JobOutcomes own, Job above, WorkUnit unit) {
        Instant at = namer.instantInPeriod(own.axis, above.name(), unit);
        return at.equals(unit.at())
                ? unit
                : WorkUnit.of(at, unit.zone(), unit.isDated()).withVariant(unit.variant());
    }

    /** The period that a chain run's work belongs to, if it got the one before while the order of a round above was unknown. */
    Optional<WorkUnit> laterPeriod(JobOutcomes own, WorkUnit stored, String chainId) {
        return stored.span().filter(any -> !own.axis.aligners().isEmpty()).stream()
                .flatMap(period -> own.axis.roots().stream()
                        .flatMap(root -> of(root).unitOfChain(chainId).stream()
                                .filter(first -> period.contains(first.at())
                                        && !period.contains(namer.instantInPeriod(own.axis, root.name(), first)))
                                .map(first -> below(own, root, first))))
                .findFirst();
    }

    /** The same for a step, unless its job was started for the stored period. */
    Optional<WorkUnit> laterPeriod(Job job, ChainStep step, ChainRun chain) {
        return step.unit().filter(any -> step.isUnreached()).flatMap(unit -> laterPeriod(of(job), unit, chain.id()));
    }

    /** The record of that date from before the job became a join. Under another name, a repair would never complete it. */
    private static Optional<JobOutcomes.UnitRecords> beforeJoining(JobOutcomes own, WorkUnit unit) {
        return unit.isPlainDate()
                        && (own.axis.joinsInstants() || own.axis.roots().size() > 1)
                        && own.mapper.overnightRoundOf(unit).isEmpty()
                ? own.find(unit).filter(records -> records.unit().isPlainDate())
                : Optional.empty();
    }

    /** See {@link UnitNamer#beforeEdit}. */
    Optional<UnitNamer> namerBeforeEdit(JobOutcomes own, Job above, WorkUnit unit) {
        return namer.beforeEdit(own.job, own.axis.roots(), above, unit);
    }

    private static JobName rootOf(JobOutcomes own) {
        return own.axis.roots().stream().findFirst().orElse(own.job).name();
    }

    /** The job's work in the chain run. */
    WorkUnit unitOf(JobOutcomes own, ChainRun chain) {
        Job root = source.graph().jobs().apply(chain.root()).orElse(own.job);
        return own.unitOfChain(chain.id()).orElseGet(() -> {
            Optional<JobOutcomes> above = Optional.ofNullable(byJob.get(root.name()));
            UnitNamer.Cause cause = UnitNamer.Cause.of(chain);
            WorkUnit first = chain.unit()
                    .or(() -> above.flatMap(its -> its.unitOfChain(chain.id())))
                    .orElseGet(() -> above.map(its -> unitOf(its, cause)).orElseGet(() -> namer.ofRun(root, cause)));
            return root.name().equals(own.job.name()) ? own.recorded(first) : below(own, root, first);
        });
    }

    /** The work of a run that an older leader accepted. That gave it its date by the zone of the time. */
    WorkUnit unitOf(JobOutcomes own, UnitNamer.Cause cause) {
        WorkUnit named = own.changeAfter(cause.worksFor())
                .filter(edit -> cause.trigger() == Trigger.SCHEDULE
                        && !own.job.definition().hasParents())
                .map(edit -> edit.unitOf(cause.worksFor()))
                .orElseGet(() -> namer.ofRun(own.job, cause));
        return cause.chosen()
                ? own.repeatedBy(cause.worksFor(), cause.params(), named).orElse(named)
                : named;
    }

    /** The job's groups that are no task's, by number. */
    NavigableMap<Long, List<Execution>> groups(Job job) {
        return executions(job).stream()
                .filter(each -> each.runClass().servesSchedule())
                .collect(Collectors.groupingBy(Execution::group, TreeMap::new, Collectors.toList()));
    }

    List<Execution> executions(Job job) {
        return executions.computeIfAbsent(job.name(), source.archive()::executions);
    }

    /** The kept ones that began at or above the job, and those beside it that it has run in. */
    Stream<ChainRun> chainRunsOf(Job job) {
        Set<String> own = new TreeSet<>();
        job.definition().parents().forEach(parent -> own.addAll(prefixes.getOrDefault(parent, Set.of())));
        if (!job.definition().hasParents()
                && !source.dependents().apply(job.name()).isEmpty()) {
            own.add(ChainRunIds.prefixOf(job.state().uid()));
        }
        executions(job).stream()
                .filter(each -> each.input().servedTask().isEmpty())
                .map(each -> each.input().chain())
                .filter(ChainRunIds::isValid)
                .forEach(id -> own.add(ChainRunIds.prefixIn(id)));
        prefixes.put(job.name(), own);
        return own.stream().flatMap(prefix -> chainRuns(prefix).values().stream());
    }

    /** Empty if it is not kept, or the id is empty. */
    Optional<ChainRun> chainRun(String id) {
        return id.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(chainRuns(ChainRunIds.prefixIn(id)).get(id));
    }

    private Map<String, ChainRun> chainRuns(String prefix) {
        return chainRuns.computeIfAbsent(
                prefix,
                any -> source.archive()
                        .chainRuns(prefix)
                        .collect(Collectors.toMap(ChainRun::id, chain -> chain, (open, ended) -> open)));
    }

    ChainRunSteps withSteps(ChainRun run) {
        return steps.computeIfAbsent(run.id(), id -> source.archive().withSteps(run));
    }
}
