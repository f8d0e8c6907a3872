package io.dkron.core.verdict;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRun;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.problem.Validated;
import io.dkron.core.time.Nanos;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Has a {@link VerdictReader} for each set of parameters, since runs with different ones are different work. For one request. */
public final class VerdictProvider {
    private final VerdictSource source;
    private final Map<Map<String, String>, VerdictReader> readers = new HashMap<>();

    public VerdictProvider(VerdictSource source) {
        this.source = source;
    }

    /** For the parameters that scheduled runs get. */
    public VerdictReader forDefaults() {
        return forParams(Map.of());
    }

    /** For the work that a run of this job does with these values. */
    public VerdictReader forRun(JobName job, Map<String, String> values) {
        boolean usual = source.graph()
                .jobs()
                .apply(job)
                .filter(found -> !source.graph().hasParams(found, values, Map.of())
                        || source.graph().lacksDefault(found, values))
                .isEmpty();
        return usual ? forDefaults() : forParams(values);
    }

    /** For the work that this chain run does. */
    public VerdictReader forChain(ChainRun chain) {
        return chain.origin().trigger() == Trigger.SCHEDULE
                ? forDefaults()
                : forRun(chain.root(), chain.origin().params());
    }

    private VerdictReader forParams(Map<String, String> params) {
        return readers.computeIfAbsent(params, any -> new VerdictReader(source, params));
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
        VerdictReader verdicts = forRun(job.name(), draft.params().orThrow());
        Optional<Backfill> stopped = history.earlier().stream()
                .filter(earlier -> earlier.id().equals(continues) && request.only() == BackfillRequest.Only.ALL)
                .findFirst();
        Optional<Instant> since = stopped.map(Backfill::createdAt);
        // The range of a repair has gaps, which its continuation must keep.
        Set<Instant> wanted = stopped.filter(Backfill::isSelective)
                .flatMap(earlier -> history.plans().apply(earlier.id()))
                .map(plan -> Set.copyOf(plan.instants()))
                .orElse(repairs);
        return draft.without(selected.orThrow().instants().stream()
                .filter(at -> (!wanted.isEmpty() && !wanted.contains(at))
                        || (verdicts.isCovered(job, at, request.chain())
                                && (since.isEmpty() || isNewerThan(verdicts.of(job, at), since.get()))))
                .collect(Collectors.toSet()));
    }

    private static boolean isNewerThan(Verdict verdict, Instant time) {
        return verdict.state().isUnderWay()
                || verdict.run()
                        .filter(run -> Nanos.instant(run.group()).isAfter(time))
                        .isPresent();
    }

    /** The instants that the backfill has left to other runs, and whose work is done. */
    public List<Instant> doneByOthers(Backfill backfill) {
        return backfill.takenOver().first().stream()
                .filter(at -> source.graph()
                        .jobs()
                        .apply(backfill.job())
                        .filter(job -> forRun(backfill.job(), backfill.params())
                                .isDone(job, at, backfill.request().chain()))
                        .isPresent())
                .toList();
    }

    /** The failed instants of the backfill that have been repaired since, in any way. Later backfills outlast the runs' records. */
    public List<Instant> madeUp(Backfill backfill) {
        Optional<Job> job = source.graph()
                .jobs()
                .apply(backfill.job())
                .filter(any -> !backfill.cursor().failed().isEmpty());
        if (job.isEmpty()) {
            return List.of();
        }
        List<Instant> byBackfills = source.backfills().apply(job.get()).madeUp(backfill);
        VerdictReader verdicts = forRun(backfill.job(), backfill.params());
        return backfill.cursor().failed().stream()
                .filter(at -> byBackfills.contains(at)
                        || verdicts.isDone(job.get(), at, backfill.request().chain()))
                .toList();
    }
}
