package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.UnitNamer;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.job.Job;
import io.dkron.core.problem.Validated;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Gives the {@link VerdictReader} of one request, and applies its verdicts to backfills. */
public final class VerdictProvider {
    private final VerdictSource source;
    private final VerdictReader verdicts;

    public VerdictProvider(VerdictSource source) {
        this.source = source;
        verdicts = new VerdictReader(source);
    }

    public VerdictReader reader() {
        return verdicts;
    }

    /**
     * The draft of a retry or continuation, without the instants that have been repaired or are under way.
     *
     * @param continues the id of a backfill, or empty text. If that was to repeat all instants, older successes do not count
     * @param repairs the only instants that a repair wants; empty for another backfill
     */
    public BackfillDraft withoutCovered(
            Job job, BackfillRequest request, BackfillDraft draft, String continues, Set<Instant> repairs) {
        ZoneId zone = source.graph().timetables().apply(job).zone();
        BackfillHistory history = source.backfills().apply(job);
        Validated<BackfillPlan> selected = history.plan(draft, request, zone);
        if (!selected.problems().isEmpty()) {
            return draft;
        }
        Optional<Backfill> stopped = history.earlier().stream()
                .filter(earlier -> earlier.id().equals(continues) && request.only() == BackfillRequest.Only.ALL)
                .findFirst();
        Optional<Instant> since = stopped.map(Backfill::createdAt);
        // The range of a repair has gaps, which its continuation must keep.
        Set<Instant> wanted = stopped.filter(Backfill::isSelective)
                .flatMap(earlier -> history.plans().apply(earlier.id()))
                .map(plan -> Set.copyOf(plan.instants()))
                .orElse(repairs);
        BackfillPlan plan = selected.orThrow();
        Function<Instant, WorkUnit> unitOf = at -> plan.unitOf(at)
                .orElseGet(() -> verdicts.index()
                        .namer
                        .ofRun(
                                job,
                                new UnitNamer.Cause(
                                        at,
                                        Trigger.BACKFILL,
                                        true,
                                        draft.params().orThrow(),
                                        "")));
        boolean hasMoved = request.only() == BackfillRequest.Only.MISSED
                ? plan.instants().stream()
                        .flatMap(at -> verdicts.index().of(job).changeAfter(at).stream()
                                .filter(change -> !change.unitOf(at)
                                        .day()
                                        .equals(unitOf.apply(at).day())))
                        .findAny()
                        .isPresent()
                : stopped.flatMap(earlier -> history.plans().apply(earlier.id()))
                        .flatMap(BackfillPlan::naming)
                        .filter(unit -> !unit.hasZone(zone))
                        .isPresent();
        if (hasMoved) {
            return draft.refused(
                    "",
                    "The job's time zone has changed, so these instants would get other dates. Repair those days instead");
        }
        Predicate<Instant> isCovered = at -> isCovered(job, unitOf.apply(at), request.chain())
                && (since.isEmpty() || isNewerThan(verdicts.of(job, unitOf.apply(at)), since.get()));
        return draft.without(plan.instants().stream()
                .filter(at -> (!wanted.isEmpty() && !wanted.contains(at)) || isCovered.test(at))
                .collect(Collectors.toSet()));
    }

    /**
     * Whether nothing is left to start for the unit: the job has succeeded or is under way.
     *
     * @param chain the same must hold for all jobs below it that are needed
     */
    private boolean isCovered(Job job, WorkUnit unit, boolean chain) {
        VerdictState own = verdicts.of(job, unit).state();
        return own.isUnderWay()
                || (own == VerdictState.SUCCESS
                        && (!chain || areFollowersDone(job, unit, state -> state.isDone() || state.isUnderWay())));
    }

    /** A follower that was removed can have left work undone too. */
    private boolean areFollowersDone(Job job, WorkUnit unit, Predicate<VerdictState> isDone) {
        return verdicts.withAllBelow(job, unit).map(Verdict::state).allMatch(isDone)
                && !verdicts.changedDays().hasLostUndoneStep(job, unit);
    }

    private static boolean isNewerThan(Verdict verdict, Instant time) {
        return verdict.state().isUnderWay()
                || verdict.run()
                        .filter(run -> Nanos.instant(run.group()).isAfter(time))
                        .isPresent();
    }

    /** Whether the job has succeeded for an instant of the backfill, and with {@code chain} all jobs below it that are needed. */
    private Predicate<Instant> isDone(Job job, Backfill backfill) {
        BackfillPlan plan =
                source.backfills().apply(job).plans().apply(backfill.id()).orElseGet(() -> BackfillPlan.of(List.of()));
        return at -> {
            WorkUnit unit = verdicts.index().namer.ofBackfill(job, backfill, plan, at);
            return verdicts.of(job, unit).state() == VerdictState.SUCCESS
                    && (!backfill.request().chain() || areFollowersDone(job, unit, VerdictState::isDone));
        };
    }

    /** A unit with the zone in which the backfill's instants have their dates; empty if an older version accepted it. */
    public Optional<WorkUnit> namingOf(Backfill backfill) {
        return source.graph()
                .jobs()
                .apply(backfill.job())
                .flatMap(job -> source.backfills().apply(job).plans().apply(backfill.id()))
                .flatMap(BackfillPlan::naming);
    }

    /** The instants that the backfill has left to other runs, and whose work is done. */
    public List<Instant> doneByOthers(Backfill backfill) {
        return source.graph().jobs().apply(backfill.job()).stream()
                .filter(any -> !backfill.takenOver().first().isEmpty())
                .flatMap(job -> backfill.takenOver().first().stream().filter(isDone(job, backfill)))
                .toList();
    }

    /** The failed instants of the backfill that have been repaired since, in any way. */
    public List<Instant> madeUp(Backfill backfill) {
        Optional<Job> job = source.graph()
                .jobs()
                .apply(backfill.job())
                .filter(any -> !backfill.cursor().failed().isEmpty());
        if (job.isEmpty()) {
            return List.of();
        }
        List<Instant> byBackfills = source.backfills().apply(job.get()).madeUp(backfill);
        return backfill.cursor().failed().stream()
                .filter(isDone(job.get(), backfill).or(byBackfills::contains))
                .toList();
    }
}
