package io.dkron.server.service.pipeline;

import io.dkron.core.access.Role;
import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.engine.BackfillPlanner;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.ScheduleTimetables;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Timetable;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.problem.Problem;
import io.dkron.core.verdict.VerdictProvider;
import io.dkron.server.service.route.LeaderRoute;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Searches schedules for backfills and dry runs, so that the engine's one thread, which also fires all jobs, need not. It
 * refuses invalid previews of backfills itself, and passes all other commands on. Thread-safe.
 */
public final class PlanningGate {
    private static final System.Logger LOG = System.getLogger(PlanningGate.class.getName());
    private static final int MAX_PER_CALLER = 8;

    /** As from an engine with too many events: the server that asked tries again. */
    private static final Outcome BUSY = new Outcome.NoLeader(Duration.ofSeconds(1));

    /**
     * This server's copy of the store.
     *
     * @param jobs empty unless this server leads
     * @param plans by the id of a backfill
     */
    public record Source(
            Function<JobName, Optional<Job>> jobs,
            RecordCache records,
            Function<String, Optional<BackfillPlan>> plans,
            Supplier<VerdictProvider> verdicts) {}

    private final Source source;
    private final InstantSource clock;
    private final Executor executor;
    private final Timetable.Factory timetables = new ScheduleTimetables(ZoneId.systemDefault());
    private final Map<String, Integer> planning = new ConcurrentHashMap<>(); // by caller

    public PlanningGate(Source source, InstantSource clock, Executor executor) {

        this.source = source;
        this.clock = clock;
        this.executor = executor;
    }

    /** The route to the engine with this gate in front of it. */
    public LeaderRoute before(LeaderRoute engine) {
        return (request, event) -> ask(engine, request, event);
    }

    private CompletionStage<Outcome> ask(
            LeaderRoute engine, Request request, Function<Instant, ? extends Event.Command> event) {
        Event.Command command = event.apply(Instant.EPOCH);
        if (command instanceof Event.Save save
                && save.dryRun()
                && !save.definition().days().calendars().isEmpty()) {
            return engine.ask(request, event)
                    .thenCompose(outcome -> outcome instanceof Outcome.Checked checked
                            ? submit(request, () -> CompletableFuture.completedStage(withNext(checked)))
                            : CompletableFuture.completedStage(outcome));
        }
        if (command instanceof Event.StartBackfill start) {
            Optional<Job> job = source.jobs()
                    .apply(start.job())
                    .filter(found -> request.caller().may(Role.RUN, found.definition()));
            if (job.isPresent()) { // otherwise the engine refuses it before it plans
                return submit(request, () -> plan(engine, start, job.get()));
            }
        }
        return engine.ask(request, event);
    }

    private CompletionStage<Outcome> submit(Request request, Supplier<CompletionStage<Outcome>> work) {
        String caller = request.caller().name();
        CompletionStage<CompletionStage<Outcome>> planned = planning.merge(caller, 1, Integer::sum) > MAX_PER_CALLER
                ? CompletableFuture.completedStage(CompletableFuture.completedStage(BUSY))
                : CompletableFuture.completedStage(work).thenApplyAsync(Supplier::get, executor);
        return planned.whenComplete(
                        (any, failure) -> planning.compute(caller, (name, open) -> open == 1 ? null : open - 1))
                .thenCompose(Function.identity())
                .exceptionally(failure -> {
                    LOG.log(Level.ERROR, "schedule not computed for a request", failure);
                    return new Outcome.Unavailable(
                            request.id(), "the schedule could not be computed; see the leader's log");
                });
    }

    private CompletionStage<Outcome> plan(LeaderRoute engine, Event.StartBackfill start, Job job) {
        BackfillDraft all = BackfillPlanner.draft(job, timetable(job), start.wanted(), clock.instant());
        BackfillDraft draft = start.wanted().only() == BackfillRequest.Only.ALL
                        && start.origin() == Backfill.Origin.REQUEST
                ? all
                : source.verdicts().get().withoutCovered(job, start.wanted(), all, start.continues(), start.repairs());

        if (start.dryRun()) {
            List<Problem> problems = BackfillHistory.of(
                            job, source.records().all(StoredKinds.BACKFILLS).values(), source.plans())
                    .plan(draft, start.wanted(), timetable(job).zone())
                    .problems();
            if (!problems.isEmpty()) {
                return CompletableFuture.completedStage(new Outcome.Invalid(problems));
            }
        }
        // Only the engine knows whether the job can run, and whether there is room for another backfill.
        return engine.ask(start.request(), now -> start.withDraft(now, draft));
    }

    private Outcome withNext(Outcome.Checked checked) {
        Job job = checked.job();
        Timetable timetable = timetable(job);
        if (job.state().next().isPresent()
                || (timetable.followsRuns() && !job.state().live().isEmpty())) {
            return checked;
        }
        Instant now = clock.instant();
        Optional<Instant> next = timetable.nextFiring(
                job.definition(), job.state().lastDue().filter(now::isBefore).orElse(now));
        return new Outcome.Checked(job.with(job.state().with().next(next).build()), checked.creates());
    }

    private Timetable timetable(Job job) {
        return timetables.of(job, source.records().all(StoredKinds.CALENDARS));
    }
}
