package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobName;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.store.Batch;
import io.dkron.core.worker.WorkerRunId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Holds what workers did against what the store says (protocol P34). */
final class WorkerChecker {
    long starts;
    long unknown;

    private final SimulatedCluster cluster;
    private final Map<String, Execution> stored = new HashMap<>(); // by id of the protocol; also those deleted since
    private final Map<RunKey, Execution> byKey = new HashMap<>();
    private final Set<RunKey> started = new HashSet<>();
    private final Map<String, String> ends = new HashMap<>(); // how the methods really ended

    WorkerChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        cluster.history.watchers.add(this::applied);
    }

    private void applied(Batch batch) {
        batch.writes().forEach((key, value) -> {
            if (key.startsWith("dkron/executions/") && value.isPresent()) {
                ExecutionId id = ExecutionId.parse(key.substring(key.lastIndexOf('/') + 1))
                        .orElseThrow();
                written(cluster.layout.executions().read(id, value.get()));
            }
        });
    }

    private void written(Execution now) {
        String run = WorkerRunId.of(now);
        Optional<Execution> old = Optional.ofNullable(stored.put(run, now));
        byKey.put(now.key(), now);
        Optional<WorkerClaim> claim = old.flatMap(WorkerClaim::of);
        if (claim.isPresent() && !claim.equals(WorkerClaim.of(now))) {
            violation("P34 a claim moved: " + claim + " to " + now);
        }
        if (old.isEmpty() && now.attempt() > 1) {
            checkRetry(now);
        }
        if (now.state().settled() && old.filter(e -> e.state().settled()).isEmpty()) {
            checkVerdict(run, now);
        }
    }

    private void checkRetry(Execution retry) {
        RunKey key = retry.key();
        Execution before = byKey.get(new RunKey(key.jobUid(), key.cause(), key.node(), key.attempt() - 1));
        if (before != null && isUnknown(before) && !retriesLost(retry.job())) {
            violation("P34 retried after an unknown outcome: " + retry);
        }
    }

    private boolean retriesLost(JobName job) {
        return RetryCauses.namesLost(cluster.history.jobs().get(job.value()).definition());
    }

    private void checkVerdict(String run, Execution ended) {
        if (isUnknown(ended)) {
            unknown++;
        } else if (WorkerClaim.of(ended).isPresent()
                ? !ended.state().text().equals(ends.get(run))
                : ended.state() == ExecutionState.SUCCESS || started.contains(ended.key())) {
            violation("P34 a wrong verdict, the method ended as " + ends.get(run) + ": " + ended);
        }
    }

    private static boolean isUnknown(Execution execution) {
        return execution.termination().reason().equals(Optional.of(Reason.OUTCOME_UNKNOWN));
    }

    void offered(String method, Map<String, Object> registration) {
        if (WorkerBench.objects(registration, "jobs").stream().noneMatch(job -> method.equals(job.get("name")))) {
            violation("P34 offered to a worker without the method " + method);
        }
    }

    void started(String run, String worker) {
        starts++;
        Execution execution = stored.get(run);
        if (!started.add(execution.key())) {
            violation("P34 started twice: " + execution.key());
        }
        if (WorkerClaim.of(execution)
                .filter(claim -> claim.worker().equals(worker))
                .isEmpty()) {
            violation("P34 started without a stored claim: " + execution.key());
        }
    }

    void ended(String run, String state) {
        ends.put(run, state);
    }

    /** The worker forgets the run. */
    void done(String run) {
        if (!stored.get(run).state().settled()) {
            violation("P19 done, but not stored: " + stored.get(run));
        }
    }

    /** To be asked when all is quiet. */
    void checkEachHasAVerdict() {
        stored.values().stream()
                .filter(execution -> !execution.state().settled())
                .forEach(execution -> violation("P34 no verdict: " + execution));
    }

    private void violation(String what) {
        cluster.history.violation(what);
    }
}
