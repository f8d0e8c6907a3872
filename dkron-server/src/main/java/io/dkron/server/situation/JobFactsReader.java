package io.dkron.server.situation;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Exclusion;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.situation.JobFacts;
import io.dkron.server.service.job.JobService;
import io.dkron.server.service.job.RecordService;
import io.dkron.server.service.model.CatalogJob;
import io.dkron.server.service.pipeline.BackfillService;
import io.dkron.server.service.queue.PlacementService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Gathers what the explainers know of jobs, from this server's copy of the store. Thread-safe. */
public record JobFactsReader(
        JobService jobs,
        RecordService records,
        PlacementService placement,
        BackfillService backfills,
        InstantSource clock) {
    /** A list must answer while the store is slow or away. What was read stays cached, so the next request gets further. */
    private static final Duration TIME_BUDGET = Duration.ofSeconds(3);

    public JobFacts read(Caller caller) {
        long start = System.nanoTime();
        Map<List<Object>, Map<String, Optional<Exclusion>>> verdicts = new HashMap<>(); // most jobs want the same nodes
        return new JobFacts(
                clock.instant(),
                caller,
                name -> jobs.find(name).map(CatalogJob::job),
                name -> jobs.find(name).map(CatalogJob::dependents).orElse(List.of()),
                records.all(StoredKinds.SUSPENSIONS).values(),
                records.all(StoredKinds.CALENDARS),
                records.all(StoredKinds.QUARANTINE),
                job -> verdicts.computeIfAbsent(
                        List.of(
                                job.tags(),
                                job.executor(),
                                job.get(JobFields.WEIGHT),
                                job.isSet(JobFields.WORKSPACE),
                                job.executorConfig().containsKey("shm_size")),
                        any -> exclusions(job)),
                placement.unreachable(),
                backfills.histories(),
                () -> System.nanoTime() - start < TIME_BUDGET.toNanos());
    }

    private Map<String, Optional<Exclusion>> exclusions(JobDefinition job) {
        return placement.explain(job).stream()
                .collect(Collectors.toMap(
                        node -> node.member().name(), PlacementService.Verdict::exclusion, (first, other) -> first));
    }
}
