package io.dkron.core.engine.request;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillDraft;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.engine.BackfillPlanner;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.engine.backfill.BackfillRegistry;
import io.dkron.core.engine.backfill.BackfillRunner;
import io.dkron.core.engine.job.ChangeLog;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.SizeLimits;
import io.dkron.core.history.Change;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Lineage;
import io.dkron.core.problem.Problem;
import io.dkron.core.problem.Validated;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Plans, starts and stops backfills on request. */
public final class BackfillRequests {
    private static final String SUBJECT = "backfill";
    private static final int MAX_INACTIVE = 50;

    private final Jobs jobs;
    private final Placement placement;
    private final SizeLimits sizes;
    private final BackfillRegistry registry;
    private final BackfillRunner runner;
    private final ChangeLog changes;

    public BackfillRequests(
            Jobs jobs,
            Placement placement,
            SizeLimits sizes,
            BackfillRegistry registry,
            BackfillRunner runner,
            ChangeLog changes) {
        this.jobs = jobs;
        this.placement = placement;
        this.sizes = sizes;
        this.registry = registry;
        this.runner = runner;
        this.changes = changes;
    }

    public void register(CommandHandlers handlers) {
        handlers.on(Event.StartBackfill.class, this::start);
        handlers.on(Event.StopBackfill.class, this::stop);
    }

    private Outcome start(Event.StartBackfill event) {
        Optional<JobEntry> found = jobs.find(event.job());
        if (found.isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        JobEntry entry = found.get();
        if (!event.wanted().chain() && entry.definition().isHead()) {
            return new Outcome.Invalid(
                    List.of(new Problem("chain", "is required for a pipeline, which runs only with its steps")));
        }
        String id = Backfill.idOf(entry.state().uid() + " " + event.request().id());
        Optional<Backfill> repeated = registry.find(id).filter(known -> !event.dryRun());
        if (repeated.isPresent()) {
            return new Outcome.BackfillStored(repeated.get());
        }
        BackfillDraft draft = event.draft()
                .filter(given -> given.jobVersion().equals(entry.job().version()))
                .orElseGet(() -> BackfillPlanner.draft(entry.job(), entry.timetable(), event.wanted(), event.now()))
                .without(event.draft().map(BackfillDraft::covered).orElse(Set.of()));
        Validated<BackfillPlan> planned = registry.history(entry.job())
                .plan(draft, event.wanted(), entry.timetable().zone());
        if (!planned.problems().isEmpty()) {
            return new Outcome.Invalid(planned.problems());
        }
        BackfillPlan plan = planned.orThrow();

        Backfill backfill = new Backfill(
                id,
                entry.name(),
                entry.state().uid(),
                event.now(),
                RunRequests.callerOf(event),
                event.wanted().withoutParams(),
                draft.params().orThrow(),
                plan.size(),
                Backfill.Cursor.START,
                event.wanted().chain() ? inactiveFollowers(entry, event.now()) : Optional.empty(),
                event.origin(),
                Backfill.TakenOver.NONE);
        return refusal(entry, plan)
                .or(() -> registry.refusal(backfill, event.request().caller()).map(Outcome.CapacityExceeded::new))
                .orElseGet(() -> event.dryRun() ? new Outcome.BackfillPlanned(plan) : store(event, backfill, plan));
    }

    /** Empty if they are too many for a record that is written with each instant. */
    private Optional<List<JobName>> inactiveFollowers(JobEntry root, Instant now) {
        List<JobName> inactive = Lineage.reachable(jobs.childrenOf(root.name()), jobs::childrenOf).stream()
                .flatMap(name -> jobs.find(name).stream())
                .filter(entry -> !entry.definition().isActiveAt(now))
                .map(JobEntry::name)
                .toList();
        return inactive.size() <= MAX_INACTIVE ? Optional.of(inactive) : Optional.empty();
    }

    private Optional<Outcome> refusal(JobEntry entry, BackfillPlan plan) {
        JobDefinition job = entry.definition();
        if (job.disabled()) {
            return Optional.of(new Outcome.JobDisabled(entry.name()));
        }
        if (jobs.quarantine().contains(entry.name())) {
            return Optional.of(new Outcome.Quarantined(entry.name()));
        }
        if (!placement.canPlace(job) && placement.absence(job).isEmpty()) {
            return Optional.of(new Outcome.NoTarget(entry.name()));
        }
        if (!sizes.holds(StoredKinds.BACKFILL_PLANS.write(plan))) {
            return Optional.of(new Outcome.CapacityExceeded(
                    "So many instants are too large for the store. Choose a shorter time."));
        }
        return Optional.empty();
    }

    private Outcome store(Event.StartBackfill event, Backfill backfill, BackfillPlan plan) {
        JobEntry entry = jobs.find(backfill.job()).orElseThrow();
        registry.add(
                backfill,
                plan.size() == 0 || plan.naming().isPresent()
                        ? plan
                        : plan.namedLike(jobs.namer().ofBackfill(entry.job(), backfill, plan, plan.get(0))));
        String detail = backfill.id() + ": " + plan.size() + " instants from "
                + event.wanted().from() + " to " + event.wanted().to();
        changes.note(event, new Change.Subject(SUBJECT, backfill.job().value()), "started", detail);
        return new Outcome.BackfillStored(backfill);
    }

    private Outcome stop(Event.StopBackfill event) {
        if (jobs.find(event.job()).isEmpty()) {
            return new Outcome.JobNotFound(event.job());
        }
        Optional<Backfill> found =
                registry.find(event.id()).filter(backfill -> backfill.job().equals(event.job()));
        if (found.isEmpty()) {
            return new Outcome.ExecutionNotFound(event.job());
        }
        stop(event, event.id());
        return new Outcome.BackfillStored(registry.find(event.id()).orElseThrow());
    }

    void stop(Event.Command event, String id) {
        Backfill backfill = registry.find(id).orElseThrow();
        if (backfill.state() == Backfill.State.RUNNING) {
            changes.note(event, new Change.Subject(SUBJECT, backfill.job().value()), "stopped", id);
        }
        jobs.quarantine().lift(WorkOwner.of(backfill));
        String caller = RunRequests.callerOf(event);
        runner.stop(id, caller.isEmpty() ? "on request" : "by " + caller, event.now());
    }

    List<String> running(JobName job) {
        return runner.running(job);
    }
}
