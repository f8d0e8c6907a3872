package io.dkron.server.service.pipeline;

import io.dkron.core.backfill.Backfill;
import io.dkron.core.backfill.BackfillHistory;
import io.dkron.core.backfill.BackfillPlan;
import io.dkron.core.backfill.BackfillRequest;
import io.dkron.core.chain.ChainRunIds;
import io.dkron.core.chain.PendingJoin;
import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.Request;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.kind.RecordCache;
import io.dkron.core.store.Keys;
import io.dkron.core.store.Store;
import io.dkron.server.service.route.LeaderRoute;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads backfills from this server's copy, and lets the leader start and stop them. Thread-safe. */
public record BackfillService(RecordCache cache, Store store, Keys keys, LeaderRoute leader) {
    /** Newest first. */
    public List<Backfill> all() {
        return cache.all(StoredKinds.BACKFILLS).values().stream()
                .sorted(Comparator.comparing(Backfill::createdAt).reversed())
                .toList();
    }

    /** Newest first. */
    public List<Backfill> of(Job job) {
        return all().stream()
                .filter(backfill -> backfill.jobUid().equals(job.state().uid()))
                .toList();
    }

    /** The ids of the job's running backfills. */
    public List<String> running(JobName job) {
        return all().stream()
                .filter(backfill -> backfill.job().equals(job) && backfill.state() == Backfill.State.RUNNING)
                .map(Backfill::id)
                .toList();
    }

    /** How many of these are stopping or stopped. */
    public long countStopped(List<String> ids) {
        return ids.stream()
                .flatMap(id -> cache.find(StoredKinds.BACKFILLS, id).stream())
                .filter(backfill -> backfill.cursor().stopped().isPresent())
                .count();
    }

    public Optional<Backfill> find(Job job, String id) {
        return cache.find(StoredKinds.BACKFILLS, id)
                .filter(backfill -> backfill.jobUid().equals(job.state().uid()));
    }

    /** Reads the store. */
    public List<Instant> instants(Backfill backfill) {
        return plan(backfill.id()).map(BackfillPlan::instants).orElse(List.of());
    }

    /** See {@link Backfill#remainder}. Reads the store. */
    public Optional<BackfillRequest> remainder(Backfill backfill) {
        return plan(backfill.id()).flatMap(backfill::remainder);
    }

    /** The backfills of each job, by its uid. Plans are read from the store on demand, once each. For one request. */
    public Function<String, BackfillHistory> histories() {
        Map<String, List<Backfill>> byJob = all().stream().collect(Collectors.groupingBy(Backfill::jobUid));
        Map<String, Optional<BackfillPlan>> plans = new HashMap<>();
        return uid ->
                new BackfillHistory(byJob.getOrDefault(uid, List.of()), id -> plans.computeIfAbsent(id, this::plan));
    }

    private Optional<BackfillPlan> plan(String id) {
        return StoredKinds.BACKFILL_PLANS.find(store, keys, id);
    }

    /** The root with which 1.0.0 has begun the job's rounds. Reads the store. */
    public Optional<JobName> observedOpener(Job job) {
        return StoredKinds.PENDING_JOINS
                .find(store, keys, ChainRunIds.job(job.name()))
                .filter(join -> join.uid().equals(job.state().uid()))
                .flatMap(PendingJoin::opener);
    }

    /** See {@link Event.StartBackfill}. */
    public CompletionStage<Outcome> start(Request request, JobName job, BackfillRequest wanted, boolean dryRun) {
        return leader.ask(request, now -> new Event.StartBackfill(now, request, job, wanted, dryRun));
    }

    /** Starts the rest of a stopped backfill. The request's id follows from that one, so it is continued only once. */
    public CompletionStage<Outcome> resume(Request request, Backfill stopped, BackfillRequest rest, boolean dryRun) {
        Request once = request.part("continue/" + stopped.id(), request.until());
        return leader.ask(
                once,
                now -> new Event.StartBackfill(
                        now, once, stopped.job(), rest, dryRun, Optional.empty(), stopped.id(), Set.of()));
    }

    /** Starts a backfill of these instants, without those that are done meanwhile. */
    CompletionStage<Outcome> repair(Request request, JobName job, BackfillRequest wanted, Set<Instant> instants) {
        return leader.ask(
                request,
                now -> new Event.StartBackfill(now, request, job, wanted, false, Optional.empty(), "", instants));
    }

    /** See {@link Event.StopBackfill}. */
    public CompletionStage<Outcome> stop(Request request, JobName job, String id) {
        return leader.ask(request, now -> new Event.StopBackfill(now, request, job, id));
    }
}
