package io.dkron.core.engine.request;

import io.dkron.core.access.Caller;
import io.dkron.core.access.Role;
import io.dkron.core.engine.Outcome;
import io.dkron.core.engine.StoredKinds;
import io.dkron.core.engine.admission.QueueDispatcher;
import io.dkron.core.engine.run.OrphanTracker;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobWarning;
import io.dkron.core.kind.RecordChange;
import io.dkron.core.kind.StoredKind;
import io.dkron.core.problem.Problem;
import io.dkron.core.queue.Pool;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps jobs within the size and the scopes of their pools, and lets runs start when a pool grows. */
public record PoolHooks(Jobs jobs, QueueDispatcher queue, OrphanTracker orphans) implements RecordHooks<Pool> {
    @Override
    public StoredKind<Pool> kind() {
        return StoredKinds.POOLS;
    }

    @Override
    public Optional<Outcome> refuse(RecordChange<Pool> change, Optional<Pool> before, List<JobEntry> users) {
        if (before.equals(change.value()) || !change.appliesTo(before)) {
            return Optional.empty();
        }
        if (change.value().isEmpty()) { // a run keeps its slots when its job stops naming the pool
            List<JobEntry> holders = jobs.all().stream()
                    .filter(entry -> holds(entry, change.name()))
                    .sorted(Comparator.comparing(JobEntry::name))
                    .toList();
            return users.isEmpty() && !holders.isEmpty()
                    ? Optional.of(new Outcome.RecordInUse(kind().name(), change.name(), RecordRequests.names(holders)))
                    : orphans.all().stream()
                            .filter(run -> users.isEmpty() && run.pools().containsKey(change.name()))
                            .findFirst()
                            .map(run -> new Outcome.RecordInUse(
                                    kind().name(),
                                    change.name(),
                                    "a run of the deleted job " + run.job().name()));
        }
        List<JobEntry> outside = users.stream()
                .filter(entry -> !change.value().get().serves(entry.definition()))
                .toList();
        return outside.isEmpty()
                ? Optional.empty()
                : Optional.of(new Outcome.AccessRefused(
                        "the pool " + change.name() + " is used by other jobs too: " + RecordRequests.names(outside)));
    }

    private static boolean holds(JobEntry entry, String pool) {
        return entry.unsettled().stream()
                .anyMatch(each -> each.input().ticket().pools().containsKey(pool));
    }

    @Override
    public void apply(RecordChange<Pool> change, Runnable write, List<JobEntry> users, Instant now) {
        write.run();
        queue.capacityChanged();
    }

    @Override
    public List<Problem> problems(JobDefinition job, Caller caller, Map<String, Pool> pools) {
        return job.get(JobFields.POOLS).entrySet().stream()
                .flatMap(need -> fault(need.getKey(), need.getValue(), job, caller, pools)
                        .map(message -> new Problem("pools." + need.getKey(), message))
                        .stream())
                .toList();
    }

    private static Optional<String> fault(
            String name, int slots, JobDefinition job, Caller caller, Map<String, Pool> pools) {
        Pool pool = pools.get(name);
        if (pool == null) {
            return Optional.of("there is no pool " + name + JobWarning.hint(name, pools.keySet()));
        }
        // A caller who may not edit the job only validates it, for somebody else to save.
        boolean unavailable = caller.may(Role.EDIT, job) && !pool.isAvailableTo(caller, job);
        return pool.refuses(job, slots)
                .or(() -> Optional.of("the pool " + name + " is not available to " + caller.name()
                                + ", whose grant does not lie within its scope")
                        .filter(any -> unavailable));
    }
}
