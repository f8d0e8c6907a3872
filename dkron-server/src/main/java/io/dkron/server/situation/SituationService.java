package io.dkron.server.situation;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.queue.QueueSnapshot;
import io.dkron.core.store.StoreException;
import io.dkron.server.service.CatalogJob;
import io.dkron.server.service.ExecutionService;
import io.dkron.server.service.HistoryService;
import io.dkron.server.service.JobService;
import io.dkron.server.service.PlacementService;
import io.dkron.server.service.QueueService;
import io.dkron.server.service.RecordService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Explains jobs from this server's copy of the store, so asking costs the leader nothing. Thread-safe. */
public record SituationService(
        JobService jobs,
        RecordService records,
        QueueService queue,
        PlacementService placement,
        ExecutionService executions,
        HistoryService history,
        ChainRunCache chains,
        InstantSource clock) {
    /** A list must answer while the store is slow or away. What was read stays cached, so the next request gets further. */
    private static final Duration STORE_BUDGET = Duration.ofSeconds(3);

    public SituationReader reader(Caller caller) {

        long start = System.nanoTime();
        Runnable withinBudget = () -> {
            if (System.nanoTime() - start > STORE_BUDGET.toNanos()) {
                throw new StoreException("reading chain runs took longer than " + STORE_BUDGET.toSeconds() + " s");
            }
        };
        List<QueueSnapshot.Item> queued =
                queue.items(); // first, so that a run which starts meanwhile is in one of the two
        return new SituationReader(
                facts(caller),
                queue.snapshot(),
                queued,
                root -> jobs.find(root.name())
                        .filter(known -> !known.dependents().isEmpty())
                        .flatMap(any -> chains.current(root, withinBudget)));
    }

    /**
     * What became of that instant; never empty.
     *
     * @throws StoreException if the store cannot be read
     */
    public List<Reason> explain(Caller caller, Job job, Instant at) {
        return reader(caller)
                .instants(new JobArchive(name -> executions.list(name).orElse(List.of()), chains, history))
                .explain(job, at);
    }

    /** Gives the next instant of a job that no suspension or quarantine will stop. For one request. */
    public Function<Job, Optional<Instant>> nextFirings() {
        JobFacts facts = facts(Caller.SYSTEM);
        return new NextRunExplainer(facts, new TimeFormatter(facts))::firing;
    }

    private JobFacts facts(Caller caller) {
        Map<List<Object>, List<PlacementService.Verdict>> verdicts = new HashMap<>(); // most jobs want the same nodes
        return new JobFacts(
                clock.instant(),
                caller,
                name -> jobs.find(name).map(CatalogJob::job),
                records.all(StoredKinds.SUSPENSIONS).values(),
                records.all(StoredKinds.CALENDARS),
                records.all(StoredKinds.QUARANTINE),
                job -> verdicts.computeIfAbsent(
                        List.of(job.tags(), job.executor(), job.get(JobFields.WEIGHT)), any -> placement.explain(job)));
    }
}
