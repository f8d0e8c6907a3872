package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.RetryCauses;
import io.dkron.core.json.Json;
import io.dkron.core.worker.WorkerRunId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Holds what workers did against what the store says (protocol P34). */
final class WorkerChecker implements Checker {

    private final SimulatedCluster cluster;
    private final Map<String, Execution> stored = new HashMap<>(); // by id of the protocol; also those deleted since
    private final Map<RunKey, Execution> byKey = new HashMap<>();
    private final Map<String, Long> settledIn = new HashMap<>(); // the number of that commit
    private final Set<RunKey> started = new HashSet<>();
    private final Map<String, String> ends = new HashMap<>(); // how the methods really ended

    WorkerChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.put().stream().filter(WorkerClaim::isForWorker).forEach(execution -> written(execution, commit));
    }

    @Override
    public void answered(Answer answer) {
        if (answer.outcome() instanceof Outcome.Reply reply && reply.body().containsKey("offers")) {
            Set<String> offered = new HashSet<>();
            for (Map<String, Object> offer : WorkerBench.objects(WorkerBench.body(reply), "offers")) {
                String run = Json.text(offer, "id");
                if (!offered.add(run)) {
                    violation("P34 offered twice in one answer: " + run);
                }
                if (settledIn.getOrDefault(run, Long.MAX_VALUE) <= answer.knownCommits()) {
                    violation("P34 offered after its end: " + stored.get(run));
                }
            }
        }
    }

    private void written(Execution now, ObservedCommit commit) {
        String run = WorkerRunId.of(now);
        Optional<Execution> old = Optional.ofNullable(stored.put(run, now));
        byKey.put(now.key(), now);
        Optional<WorkerClaim> claim = old.flatMap(WorkerClaim::of);
        if (claim.isPresent() && !claim.equals(WorkerClaim.of(now))) {
            violation("P34 a claim moved: " + claim + " to " + now);
        }
        if (old.isEmpty() && now.attempt() > 1) {
            commit.steady(now.job(), now.key().jobUid()).ifPresent(job -> checkRetry(now, job));
        }
        if (now.state().settled() && old.filter(e -> e.state().settled()).isEmpty()) {
            settledIn.put(run, commit.number());
            checkVerdict(run, now);
        }
    }

    private void checkRetry(Execution retry, JobDefinition job) {
        RunKey key = retry.key();
        Execution before = byKey.get(new RunKey(key.jobUid(), key.cause(), key.node(), key.attempt() - 1));
        if (before != null && isUnknown(before) && retry.repeats() == before.repeats() && !RetryCauses.namesLost(job)) {
            violation("P34 retried after an unknown outcome: " + retry);
        }
    }

    private void checkVerdict(String run, Execution ended) {
        if (isUnknown(ended)) {
            cluster.history.saw(Situation.UNKNOWN_WORKER_OUTCOME);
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

    void started(String run, String worker, String payload) {
        cluster.history.saw(Situation.WORKER_RUN);
        Execution execution = stored.get(run);
        if (execution == null) { // a refill can grant a run in the commit that records it
            violation("P34 started without a stored record: " + run);
            return;
        }
        cluster.history.saw(
                Situation.WORKER_FOLLOWER_IN_POOL,
                execution.trigger() == Trigger.DEPENDENT
                        && !execution.input().ticket().pools().isEmpty());
        cluster.history.checkers.forEach(checker -> checker.processStarted(execution.key(), payload));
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
        if (cluster.history.isOpen(stored.get(run))) {
            violation("P19 done, but not stored: " + stored.get(run));
        }
    }

    private void violation(String what) {
        cluster.history.violation(what);
    }
}
