package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.dispatch.Reconciliation;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides about executions whose node is out of reach (protocol P12). After a while they are lost. A lost execution counts as
 * failed, but may still run, so a job that forbids concurrent runs waits on: until the node answers, an operator removes it,
 * or the job's own {@code lost_after} has passed.
 */
public final class LostNodes {
    private final Duration lostAfter;
    private final Jobs jobs;
    private final Members members;
    private final Timers timers;
    private final Writes writes;
    private final RunsByNode runs;
    private final Placement placement;
    private final Reconciliation reconciliation;
    private final Reports reports;
    private final ExecutionFinisher finisher;
    private final Map<String, Instant> away = new HashMap<>();

    /** @param lostAfter how long a node may be away before its executions are lost */
    LostNodes(
            Duration lostAfter,
            Jobs jobs,
            Members members,
            Timers timers,
            Writes writes,
            RunsByNode runs,
            Placement placement,
            Reconciliation reconciliation,
            Reports reports,
            ExecutionFinisher finisher) {
        this.lostAfter = lostAfter;
        this.jobs = jobs;
        this.members = members;
        this.timers = timers;
        this.writes = writes;
        this.runs = runs;
        this.placement = placement;
        this.reconciliation = reconciliation;
        this.reports = reports;
        this.finisher = finisher;
    }

    /** An execution of an earlier leader: its node may be away, or it is lost already. */
    public void recover(Execution execution, Instant now) {
        if (members.present(execution.node()).isEmpty()) {
            watch(execution.node(), now);
        }
        expire(execution);
    }

    /** These members came, went, or have another journal: those that went are watched, the others are asked. */
    public void changed(Set<String> nodes, Instant now) {
        for (String node : nodes) {
            if (members.present(node).isPresent()) {
                away.remove(node);
                reconciliation.returned(node, runs.on(node), now);
            } else if (placement.load(node) > 0) {
                watch(node, now);
            }
        }
    }

    /** A question or a cancellation did not reach the agent. */
    public void unreachable(String node, Instant now) {
        for (Execution execution : reconciliation.unreachable(node, now)) {
            jobs.quarantine().guard(execution.job(), () -> lose(execution, now));
            writes.endStep();
        }
    }

    /** If the node stays away for long, its executions are lost. */
    private void watch(String node, Instant now) {
        if (away.putIfAbsent(node, now) != null) {
            return;
        }
        timers.at(now.plus(lostAfter), later -> {
            if (now.equals(away.get(node))) { // it has not been back since
                runs.on(node).forEach(e -> {
                    jobs.quarantine().guard(e.job(), () -> lose(e, later));
                    writes.endStep();
                });
            }
        });
    }

    /** Nothing was heard of the execution for too long: it is lost, unless it is already, or its result is being processed. */
    private void lose(Execution execution, Instant now) {
        if (execution.state() != ExecutionState.RUNNING || reports.processing(execution.key())) {
            return;
        }
        String reason = "node " + execution.node() + " is out of reach, the execution may still run there";
        writes.warn(
                "execution lost job=" + execution.job() + " execution=" + execution.id() + " node=" + execution.node());
        finisher.end(execution, ExecutionState.LOST, Reason.OUTCOME_UNKNOWN, reason, false, now);
        jobs.find(execution.job())
                .ifPresent(entry -> entry.find(execution.id()).ifPresent(lost -> {
                    reconciliation.doubt(entry, lost, now);
                    expire(lost);
                }));
    }

    /** Once the job's {@code lost_after} has passed, a lost execution has failed and holds back nothing any more. */
    public void expire(Execution execution) {
        expiry(execution)
                .ifPresent(at -> timers.at(
                        at,
                        now -> jobs.find(execution.job())
                                .flatMap(entry -> entry.find(execution.id()))
                                .filter(e -> e.key().equals(execution.key()))
                                .filter(e -> expiry(e)
                                        .filter(end -> !now.isBefore(end))
                                        .isPresent())
                                .ifPresent(lost -> release(
                                        lost,
                                        "outcome unknown: node " + lost.node() + " did not come back in time",
                                        now))));
    }

    private Optional<Instant> expiry(Execution execution) {
        return jobs.find(execution.job())
                .filter(e -> execution.state() == ExecutionState.LOST && !WorkerClaim.isForWorker(execution))
                .map(e -> e.definition().lostAfter())
                .filter(text -> !text.isEmpty())
                .flatMap(GoDuration::parse)
                .flatMap(after -> execution.finishedAt().map(lost -> lost.plus(after)));
    }

    /** The node will never answer: what ran on it has failed, and nothing waits for it. */
    public void removed(String node, Instant now) {
        if (members.present(node).isPresent()) {
            return;
        }
        runs.on(node).stream().filter(e -> !reports.processing(e.key())).forEach(e -> {
            release(e, "outcome unknown: node " + node + " was removed", now);
            writes.endStep();
        });
        away.remove(node);
    }

    private void release(Execution execution, String reason, Instant now) {
        if (jobs.quarantine().isFrozen(execution.job())) {
            runs.remove(execution);
            jobs.quarantine().ended(execution);
            return;
        }
        finisher.end(execution, ExecutionState.FAILED, Reason.OUTCOME_UNKNOWN, reason, false, now);
    }
}
