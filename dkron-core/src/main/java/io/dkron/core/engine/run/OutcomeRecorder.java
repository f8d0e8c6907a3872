package io.dkron.core.engine.run;

import io.dkron.core.chain.ChainRun;
import io.dkron.core.chain.ChainStep;
import io.dkron.core.chain.OutcomePosition;
import io.dkron.core.chain.StepState;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.Takeover;
import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderTask;
import io.dkron.core.engine.state.RunGroup;
import io.dkron.core.engine.state.RunNumbers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.PendingRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.UsedRun;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.job.MissedFirings;
import io.dkron.core.outcome.DayRecord;
import io.dkron.core.outcome.OutcomeEntry;
import io.dkron.core.outcome.OutcomeRecord;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stores the outcome of each run, mark and decision not to run, in the step that decides it (protocol P51). It reads nothing.
 * It remembers the latest successes only to refuse a resume or mark that was planned before them.
 */
public final class OutcomeRecorder implements RunListener, LeaderTask {
    private static final int REMEMBERED = 10_000;

    private record UnitKey(String jobUid, String unit) {}

    private final Jobs jobs;
    private final Writes writes;
    private final RunNumbers numbers;
    private final OutcomeMaintenanceWriter maintenance;
    private final Optional<Instant> restored;
    private final Map<UnitKey, Long> successes = new LinkedHashMap<>(); // versions, the oldest first
    private Instant now;

    public OutcomeRecorder(
            Takeover takeover, Jobs jobs, Writes writes, RunNumbers numbers, OutcomeMaintenanceWriter maintenance) {
        this.maintenance = maintenance;
        this.jobs = jobs;
        this.writes = writes;
        this.numbers = numbers;
        now = takeover.record().beat();
        restored = takeover.single(StoredKinds.RESTORED);
    }

    /** It only notes the time, which the code that decides steps does not pass on. */
    @Override
    public boolean advance(Instant time) {
        now = time;
        return false;
    }

    @Override
    public void ended(RunOutcome outcome, Instant time) {
        now = time;
        if (outcome instanceof RunOutcome.Started run && run.group().runClass().servesSchedule()) {
            ended(run);
        } else if (outcome instanceof RunOutcome.NotStarted dropped && isSkippedInstant(dropped)) {
            PendingRun run = dropped.run();
            jobs.find(run.job())
                    .ifPresent(entry -> put(
                            entry,
                            OutcomeRecord.of(
                                            run.job(),
                                            OutcomeRecord.Kind.SKIP,
                                            run.input().unit().orElseThrow(),
                                            entry.state().lastNumber(),
                                            StepState.SKIPPED,
                                            stamp())
                                    .become(StepState.SKIPPED, dropped.reason().text())));
        }
    }

    /** A firing has its miss, and a follower its step. What a backfill drops as it stops goes back to its plan. */
    private static boolean isSkippedInstant(RunOutcome.NotStarted dropped) {
        return dropped.run().trigger() == Trigger.BACKFILL
                && dropped.run().input().unit().isPresent()
                && dropped.reason()
                        .missedAs()
                        .filter(why -> why != MissedFirings.Reason.CANCELLED && why != MissedFirings.Reason.ROLLBACK)
                        .isPresent();
    }

    private void ended(RunOutcome.Started run) {
        JobEntry entry = run.entry();
        RunGroup group = run.group();
        Execution first = group.executions().iterator().next();
        WorkUnit unit = jobs.chains().unitOf(entry, group);
        if (needsNoRecord(run, first, unit)) {
            return;
        }
        OutcomeRecord outcome = OutcomeRecord.ofRun(group.executions(), unit, stamp());
        if (!first.input().chain().isEmpty() && run.isCancelled() && !outcome.isLost()) {
            outcome = outcome.become(StepState.CANCELLED, "");
        } else if (run.isTolerated()) {
            outcome = outcome.with(outcome.end().asExcused(), outcome.run());
        }
        // An older leader started it, and noted nothing of its parents.
        put(entry, first.input().unit().isPresent() ? outcome : outcome.withUsed(earlierRuns(entry, group.number())));
        if (first.input().chain().isEmpty()
                && (unit.hasDefaults() || !first.runClass().isFresh())) {
            ranAlone(entry, unit, run instanceof RunOutcome.Succeeded);
        }
    }

    /** So that a healthy job outside a pipeline writes no further key. No record may claim otherwise once the execution is gone. */
    private boolean needsNoRecord(RunOutcome.Started run, Execution first, WorkUnit unit) {
        JobEntry entry = run.entry();
        if (entry.definition().hasParents()
                || !jobs.childrenOf(entry.name()).isEmpty()
                || !first.input().chain().isEmpty()
                || !first.runClass().isFresh()) {
            return false;
        }
        boolean success = run instanceof RunOutcome.Succeeded;
        if (unit.isBesideSchedule() || !success) {
            return unit.isBesideSchedule();
        }
        boolean mayHaveRecord = isSince(entry.state().lastOutcome(), unit)
                || (unit.isDated()
                        && entry.state().missed().stream()
                                .anyMatch(miss -> miss.last().isAfter(earliest(unit))));
        return !mayHaveRecord && (unit.isRequested() || first.trigger() == Trigger.SCHEDULE);
    }

    private static List<UsedRun> earlierRuns(JobEntry entry, long number) {
        return entry.definition().needs().stream()
                .filter(need -> need.on().isMetBySuccess())
                .map(need -> new UsedRun(need.job(), UsedRun.Kind.RESULT, number, number))
                .toList();
    }

    /** A step has ended without a run. */
    public void skipped(JobEntry entry, ChainRun chain, ChainStep step) {
        put(
                entry,
                OutcomeRecord.ofStep(
                        chain, step, step.unit().orElseThrow(), entry.state().lastNumber(), stamp()));
    }

    /** Stores what the chain run has left undone of its day. */
    public void chainEnded(JobEntry root, ChainRun run, WorkUnit unit, Collection<ChainStep> steps) {
        JobEntry first = firstJobOf(root);
        String start = first == root ? "" : DayRecord.digestOf(root.state().uid());
        putDay(
                first,
                DayRecord.of(
                        first.name(),
                        dayOf(first, unit),
                        start,
                        run.finishedAt().orElseThrow(),
                        steps),
                run.isRerun());
    }

    /** The jobs below it are stale now. It is listed with them, since they no longer read as stale once it is deleted. */
    private void ranAlone(JobEntry entry, WorkUnit unit, boolean success) {
        Set<JobName> steps = Lineage.reachable(List.of(entry.name()), jobs::childrenOf);
        if (steps.size() > 1 || entry.definition().hasParents()) {
            JobEntry first = firstJobOf(entry);
            String start = DayRecord.digestOf(entry.state().uid());
            Stream<String> undone = success && steps.size() == 1
                    ? Stream.empty()
                    : steps.stream()
                            .flatMap(name -> jobs.find(name).stream())
                            .map(each -> each.state().uid());
            putDay(first, DayRecord.of(first.name(), dayOf(first, unit), start, now, undone), false);
        }
    }

    private JobEntry firstJobOf(JobEntry step) {
        return jobs.graph().roots(step.name()).stream()
                .findFirst()
                .flatMap(job -> jobs.find(job.name()))
                .orElse(step);
    }

    /** A join of a period is a step of the last day in that period. */
    private WorkUnit dayOf(JobEntry first, WorkUnit unit) {
        UnitNamer namer = jobs.namer();
        return unit.span().isEmpty()
                ? unit
                : namer.ofTime(first.job(), namer.axisOf(first.job()), unit.at())
                        .withVariant(unit.variant());
    }

    /** @param isRerun its day may have a record from the migration, which the first job does not know of */
    private void putDay(JobEntry first, DayRecord day, boolean isRerun) {
        String name = OutcomeEntry.prefixOf(first.state().uid()) + day.key();
        boolean mayHaveRecords =
                isSince(first.state().lastUndone(), day.unit()); // so a healthy pipeline writes no further key
        if (!day.undone().isEmpty() || (mayHaveRecords && day.start().isEmpty())) {
            writes.put(StoredKinds.OUTCOMES, name, day);
            maintenance.written(name);
        } else if (mayHaveRecords || isRerun) {
            writes.delete(StoredKinds.OUTCOMES, name);
        }
        if (!day.undone().isEmpty()) {
            noteUndone(first, day.unit().at());
        }
    }

    /** Whether a record of that time can be one of this unit. */
    private static boolean isSince(Optional<Instant> time, WorkUnit unit) {
        return time.filter(last -> !last.isBefore(earliest(unit))).isPresent();
    }

    private static Instant earliest(WorkUnit unit) {
        return unit.isDated() ? unit.at().minus(WorkUnit.DATE_MARGIN) : unit.at();
    }

    /** A mark gets a new number, so it counts before all runs so far, through whichever chain run it came. */
    public void marked(JobEntry entry, ChainRun chain, ChainStep step, List<UsedRun> used) {
        long version = numbers.next(entry, now);
        put(
                entry,
                OutcomeRecord.ofStep(chain, step, step.unit().orElseThrow(), version, stamp())
                        .withUsed(used));
        writes.put(entry.job());
    }

    /** Whether the unit is known to have succeeded, or to have been marked, in a later version than this. */
    public boolean hasSucceededSince(String jobUid, WorkUnit unit, long version) {
        return successes.getOrDefault(new UnitKey(jobUid, unit.name()), version) > version;
    }

    /** Whether {@link #hasSucceededSince} knows all that was stored after a reader found this position. */
    public boolean remembersAllSince(OutcomePosition read) {
        OutcomePosition own = maintenance.position();
        return read.term() == own.term() && own.written() - read.written() <= REMEMBERED;
    }

    private OutcomeRecord.Stamp stamp() {
        return new OutcomeRecord.Stamp(now, restored, false);
    }

    private void put(JobEntry entry, OutcomeRecord outcome) {
        String uid = entry.state().uid();
        String name = OutcomeEntry.prefixOf(uid) + outcome.key();
        writes.put(StoredKinds.OUTCOMES, name, outcome.storable());
        maintenance.written(name);
        if (outcome.run().isPresent() || !entry.definition().hasParents()) { // spares a follower a write of its job
            noteInJob(entry, outcome);
        }
        if (outcome.end().countsAsSuccess()) {
            remember(new UnitKey(uid, outcome.unit().name()), outcome.version());
        }
    }

    private void remember(UnitKey unit, long version) {
        Long before = successes.remove(unit); // so that it becomes the newest
        successes.put(unit, before == null ? version : Math.max(before, version));
        if (successes.size() > REMEMBERED) {
            successes.remove(successes.keySet().iterator().next());
        }
    }

    private void noteInJob(JobEntry entry, OutcomeRecord outcome) {
        Instant at = outcome.unit().at();
        if (entry.state().lastOutcome().map(at::isAfter).orElse(true)) {
            entry.set(entry.state().with().lastOutcome(at));
            writes.put(entry.job());
        }
        if (!outcome.end().countsAsSuccess()) {
            noteUndone(entry, at);
        }
    }

    private void noteUndone(JobEntry entry, Instant at) {
        if (entry.state().lastUndone().map(at::isAfter).orElse(true)) {
            entry.set(entry.state().with().lastUndone(at));
            writes.put(entry.job());
        }
    }
}
