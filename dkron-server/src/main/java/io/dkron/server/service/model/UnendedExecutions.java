package io.dkron.server.service.model;

import io.dkron.core.execution.Execution;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

/** Executions that run or wait, of all jobs. Safe for many threads. */
final class UnendedExecutions {
    private final ConcurrentMap<JobName, ConcurrentMap<ExecutionId, Execution>> byJob = new ConcurrentHashMap<>();

    Stream<Execution> all() {
        return byJob.values().stream().flatMap(ofJob -> ofJob.values().stream());
    }

    Collection<Execution> of(JobName job) {
        ConcurrentMap<ExecutionId, Execution> all = byJob.get(job);
        return all == null ? List.of() : all.values();
    }

    Optional<Execution> find(JobName job, ExecutionId id) {
        return Optional.ofNullable(byJob.get(job)).map(ofJob -> ofJob.get(id));
    }

    void add(Execution execution) {
        byJob.computeIfAbsent(execution.job(), name -> new ConcurrentHashMap<>())
                .put(execution.id(), execution);
    }

    void remove(JobName job, ExecutionId id) {
        byJob.computeIfPresent(job, (name, ofJob) -> {
            ofJob.remove(id);
            return ofJob.isEmpty() ? null : ofJob;
        });
    }

    void clear() {
        byJob.clear();
    }
}
