package io.dkron.core.engine.run;

import io.dkron.core.engine.commit.Writes;
import io.dkron.core.engine.dispatch.ExecutionFinisher;
import io.dkron.core.engine.dispatch.Reconciliation;
import io.dkron.core.engine.placement.Placement;
import io.dkron.core.engine.placement.RunsByNode;
import io.dkron.core.engine.state.JobEntry;
import io.dkron.core.engine.state.Jobs;
import io.dkron.core.engine.state.LeaderContext;
import io.dkron.core.engine.state.Members;
import io.dkron.core.engine.state.Timers;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.KubernetesJobNames;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination.Reason;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.time.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides about executions whose node is out of reach (protocol P12). After a while they are lost. A lost execution counts as
 * failed, but may still run, so a job that forbids concurrent runs waits on: until the node answers, an operator removes it,
 * or the job's own {@code lost_after} or {@code on_lost} gives the execution up. A run that another node can take over is sought first
 * (protocol P48).
 */
public final class LostNodes {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** No removal of a node ends a released run, so it is given up when a failed node would be forgotten. */
    private static final Duration KEEP_RELEASED = Duration.ofHours(24);

    private final LeaderContext context;
    private final OnLostRule onLost;
    private final Jobs jobs;
    private final Members members;
    private final Timers timers;
    private final Writes writes;
    private final RunsByNode runs;
    private final Placement placement;
    private final Reconciliation reconciliation;
    private final Reports reports;
    private final ExecutionFinisher finisher;
    private final RunTransferHandler transfers;
    private final Set<RunKey> postponed = new HashSet<>(); // due to be lost, but a transfer may come first
    private final Map<String, Instant> away = new HashMap<>();
    private final Set<String> unresponsive = new HashSet<>(); // members that do not answer
    private final Map<RunKey, Execution> expiring = new LinkedHashMap<>(); // due to be given up, but not yet

    LostNodes(
            LeaderContext context,
            Jobs jobs,
            Members members,
            Timers timers,
            Writes writes,
            RunsByNode runs,
            Placement placement,
            Reconciliation reconciliation,
            Reports reports,
            ExecutionFinisher finisher,
            RunTransferHandler transfers) {
        this.context = context;
        this.onLost = new OnLostRule(context);
        this.jobs = jobs;
        this.members = members;
        this.timers = timers;
        this.writes = writes;
        this.runs = runs;
        this.placement = placement;
        this.reconciliation = reconciliation;
        this.reports = reports;
        this.finisher = finisher;
        this.transfers = transfers;
    }

    /** An execution of an earlier leader: its node may be away, or it is lost already. */
    public void recover(Execution execution, Instant now) {
        if (members.present(execution.node()).isEmpty()) {
            watch(execution.node(), now);
            transfers.seek(execution, now);
        }
        if (execution.isReleased()) {
            awaitOwner(execution, now);
        }
        expire(execution);
    }

    /** These members came, went, or have another journal: those that went are watched, the others are asked. */
    public void changed(Set<String> nodes, Instant now) {
        for (String node : nodes) {
            unresponsive.remove(node);
            if (members.present(node).isPresent()) {
                away.remove(node);
                reconciliation.returned(node, runs.on(node), now);
            } else if (placement.load(node) > 0) {
                watch(node, now);
                runs.on(node).forEach(execution -> transfers.seek(execution, now));
            }
        }
    }

    /** A question or a cancellation did not reach the agent. */
    public void unreachable(String node, Instant now) {
        for (Execution execution : reconciliation.unreachable(node, now)) {
            unresponsive.add(node);
            jobs.quarantine().guard(execution.job(), () -> lose(execution, now));
            writes.endStep();
        }
    }

    public void responded(String node) {
        unresponsive.remove(node);
    }

    /** Whether no node is known to follow the execution, and its result is not in. */
    boolean lacksOwner(Execution execution) {
        return !reports.processing(execution.key())
                && (execution.isReleased()
                        || members.present(execution.node()).isEmpty()
                        || unresponsive.contains(execution.node()));
    }

    /** Its node no longer follows the execution. Returns false, and does nothing, if no other node could take it over. */
    boolean release(Execution execution, Instant now) {
        boolean transferable = transfers.isTransferable(execution);
        if (transferable && !execution.isReleased()) {
            storeReleased(execution, now);
        }
        return transferable;
    }

    /** The owner has tried for long enough, so the execution is lost at once. */
    void releasedByOwner(Execution execution, RunReport report, Instant now) {
        if (!execution.isReleased()) {
            storeReleased(execution, now);
            if (execution.state() == ExecutionState.RUNNING) {
                storeLost(
                        execution
                                .released()
                                .with()
                                .details(report.details().with(RunDetails.RELEASED, ""))
                                .build(),
                        report.error() + "; its pod may still run",
                        now);
            }
        }
    }

    private void storeReleased(Execution execution, Instant now) {
        Execution released = transfers.withJobName(execution.released());
        jobs.find(execution.job()).orElseThrow().update(released);
        writes.put(released);
        writes.guard(execution.job());
        awaitOwner(released, now);
        expire(released);
    }

    private void awaitOwner(Execution released, Instant now) {
        transfers.seek(released, now);
        loseAt(now.plus(context.settings().lostAfter()), released);
    }

    private void loseAt(Instant time, Execution execution) {
        if (postponed.add(execution.key())) {
            timers.at(time, now -> {
                postponed.remove(execution.key());
                jobs.find(execution.job())
                        .flatMap(entry -> entry.find(execution.id()))
                        .filter(run -> run.key().equals(execution.key()) && lacksOwner(run))
                        .ifPresent(run -> jobs.quarantine().guard(run.job(), () -> lose(run, now)));
            });
        }
    }

    /** If the node stays away for long, its executions are lost. */
    private void watch(String node, Instant now) {
        if (away.putIfAbsent(node, now) != null) {
            return;
        }
        timers.at(now.plus(context.settings().lostAfter()), later -> {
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
        transfers.seek(execution, now);
        if (execution.state() != ExecutionState.RUNNING || reports.processing(execution.key())) {
            return;
        }
        if (transfers.awaitsResponse(execution, now)) {
            loseAt(now.plus(CHECK_INTERVAL), execution);
        } else if (transfers.isTransferable(execution)) {
            storeLost(
                    transfers.withJobName(execution),
                    "node " + execution.node() + " no longer reports on the Job, and no other node has found it"
                            + "; look for it with: kubectl get jobs -A -l dkron.io/run="
                            + KubernetesJobNames.runId(execution.key()),
                    now);
        } else {
            storeLost(
                    execution, "node " + execution.node() + " is out of reach, the execution may still run there", now);
        }
    }

    private void storeLost(Execution execution, String reason, Instant now) {
        writes.warn(
                "execution lost job=" + execution.job() + " execution=" + execution.id() + " node=" + execution.node());
        JobEntry job = jobs.find(execution.job()).orElseThrow();
        if (onLost.appliesAtOnce(job, execution) && canMoveOn(job, execution) && !awaitsTransfer(job, execution, now)) {
            giveUp(execution, now);
            return;
        }
        finisher.end(execution, ExecutionState.LOST, Reason.OUTCOME_UNKNOWN, reason, false, now);
        jobs.find(execution.job())
                .ifPresent(entry -> entry.find(execution.id()).ifPresent(lost -> {
                    reconciliation.doubt(entry, lost, now);
                    expire(lost);
                }));
    }

    /** Has a lost execution given up when its job says so. Call it again after the job has changed. */
    public void expire(Execution execution) {
        jobs.find(execution.job())
                .filter(any -> execution.state() == ExecutionState.LOST)
                .ifPresent(entry -> {
                    jobs.lookNow(entry);
                    expiry(entry, execution).ifPresent(at -> timers.at(at, now -> checkExpiry(execution, now)));
                });
    }

    private Optional<Instant> expiry(JobEntry entry, Execution execution) {
        Optional<Duration> wait = onLost.appliesAtOnce(entry, execution)
                ? Optional.of(Duration.ZERO)
                : Optional.of(entry.definition().lostAfter())
                        .filter(text -> !text.isEmpty())
                        .flatMap(GoDuration::parse)
                        .or(() -> Optional.of(KEEP_RELEASED).filter(any -> execution.isReleased()));
        return wait.filter(any -> execution.state() == ExecutionState.LOST && !WorkerClaim.isForWorker(execution))
                .flatMap(after -> execution.finishedAt().map(lost -> lost.plus(after)));
    }

    private void checkExpiry(Execution execution, Instant now) {
        jobs.find(execution.job())
                .ifPresent(entry -> entry.find(execution.id())
                        .filter(lost -> lost.key().equals(execution.key()))
                        .filter(lost -> expiry(entry, lost)
                                .filter(end -> !now.isBefore(end))
                                .isPresent())
                        .ifPresent(lost -> {
                            if (isOutOfReach(lost, now)
                                    && !awaitsTransfer(entry, lost, now)
                                    && (!onLost.appliesAtOnce(entry, lost) || canMoveOn(entry, lost))) {
                                giveUp(lost, now);
                            } else {
                                checkAgain(lost, now);
                            }
                        }));
    }

    private void checkAgain(Execution lost, Instant now) {
        if (expiring.isEmpty()) {
            timers.at(now.plus(CHECK_INTERVAL), later -> {
                List<Execution> due = List.copyOf(expiring.values());
                expiring.clear();
                for (Execution each : due) {
                    checkExpiry(each, later);
                    writes.endStep();
                }
            });
        }
        expiring.put(lost.key(), lost);
    }

    /** A repeat also waits until some node has looked for the run. It could not start before that anyway. */
    private boolean awaitsTransfer(JobEntry entry, Execution lost, Instant now) {
        return transfers.awaitsResponse(lost, now)
                || (OnLostRule.hasRepeatLeft(entry, lost) && transfers.isUnchecked(lost));
    }

    /** Not while its node is back and has yet to respond, or may not have been heard of by a new leader. */
    private boolean isOutOfReach(Execution lost, Instant now) {
        return lacksOwner(lost)
                && (members.present(lost.node()).isPresent() || !now.isBefore(context.membersKnownAt()));
    }

    /** If a repeat could only wait for the same node, it is better to ask that node first: the run may be alive. */
    private boolean canMoveOn(JobEntry entry, Execution lost) {
        return !OnLostRule.hasRepeatLeft(entry, lost)
                || lost.isReleased()
                || lost.runClass().retriesAsNewRun()
                || placement.hasNodeForRepeat(entry, lost)
                || members.find(lost.node())
                        .filter(node -> node.present() || (node.away() && !node.isReplaceable()))
                        .isEmpty();
    }

    private void giveUp(Execution lost, Instant now) {
        fail(
                lost,
                "outcome unknown: "
                        + (lost.isReleased()
                                ? "no node has found its Job"
                                : "node " + lost.node() + " did not come back in time"),
                now);
    }

    /** The node will never answer: what ran on it has failed, and nothing waits for it. */
    public void removed(String node, Instant now) {
        if (members.present(node).isPresent()) {
            return;
        }
        runs.on(node).stream().filter(e -> !reports.processing(e.key())).forEach(e -> {
            if (transfers.awaitsResponse(e, now) || transfers.isUnchecked(e)) {
                jobs.quarantine().guard(e.job(), () -> release(e, now)); // its Job does not end with the node
            } else {
                fail(e, "outcome unknown: node " + node + " was removed", now);
            }
            writes.endStep();
        });
        away.remove(node);
    }

    private void fail(Execution execution, String reason, Instant now) {
        if (jobs.quarantine().isFrozen(execution.job())) {
            runs.remove(execution);
            jobs.quarantine().ended(execution);
            return;
        }
        finisher.end(
                transfers.withJobName(execution), ExecutionState.FAILED, Reason.OUTCOME_UNKNOWN, reason, false, now);
    }
}
