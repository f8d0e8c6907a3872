package io.dkron.core.engine;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.Alert;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobWatch;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.maintenance.Suspension;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that work whose only machine has died or left has an alert, also if nothing ran there, and that no such alert stays
 * open beside a working machine. It compares the store with the simulated machines, once {@link MachineReplacement} is the only fault.
 */
final class StallChecker implements Checker {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration NOTICED = Duration.ofSeconds(20);

    /** When another alert closes, P50 gives the leader 5 s to open this one. Alerts keep whole seconds. */
    private static final Duration HANDOVER = Duration.ofSeconds(6);

    private final SimulatedCluster cluster;
    private final HistoryChecker history;
    private final BackfillChecker backfills;
    private final Map<String, Long> stuckSince = new HashMap<>();
    private final Set<String> boundToGoneAgent = new HashSet<>(); // a successor does not take their retries

    StallChecker(SimulatedCluster cluster, BackfillChecker backfills) {
        this.cluster = cluster;
        this.history = cluster.history;
        this.backfills = backfills;
    }

    /** Checks from now until this time of the simulation. */
    void watchUntil(long nanos) {
        history.jobs().values().stream()
                .filter(job -> job.definition().tags().containsKey("n")
                        && WorkerTarget.of(job.definition()).isEmpty())
                .forEach(this::check);
        if (cluster.simulation.nanos() < nanos) {
            cluster.simulation.after(INTERVAL, () -> watchUntil(nanos));
        }
    }

    private void check(Job job) {
        List<SimulatedAgent> agents = cluster.agents.stream()
                .filter(agent -> agent.place.equals(job.definition().tags().get("n")))
                .toList();
        JobWatch watch = job.state().watch();
        if (history.open()
                .anyMatch(run -> run.job().equals(job.name())
                        && run.state() == ExecutionState.WAITING
                        && agents.stream().anyMatch(agent -> agent.node.gone && agent.node.name.equals(run.node())))) {
            boundToGoneAgent.add(job.state().uid());
        }
        if (watch.isOpen(Alert.Kind.WORK_STALLED)
                && !boundToGoneAgent.contains(job.state().uid())
                && agents.stream()
                        .anyMatch(agent -> agent.node.works()
                                && !agent.node.draining
                                && agent.node.unchanged().compareTo(NOTICED) > 0)) {
            history.violation("P50 stalled though its machine works: " + job.name());
        }
        if (!agents.stream().allMatch(agent -> agent.node.gone && !history.isCordoned(agent.node.name))
                || !hasDueWork(job)) {
            stuckSince.remove(job.state().uid());
            return;
        }
        long now = cluster.simulation.nanos();
        long since = stuckSince.computeIfAbsent(job.state().uid(), uid -> now);
        if (now - since > cluster.settings.lostAfter().plus(NOTICED).toNanos()) {
            history.saw(Situation.STALL_ALERT, watch.isOpen(Alert.Kind.WORK_STALLED));
            Instant handedOver = cluster.engineTime().minus(HANDOVER);
            if (watch.alerts().stream()
                    .allMatch(
                            alert -> alert.closed().filter(handedOver::isAfter).isPresent())) {
                history.violation("P50 no alert though its machine is gone: " + job.name());
            }
        }
    }

    private boolean hasDueWork(Job job) {
        if (job.definition().disabled()
                || Suspension.isSuspended(
                        job, history.maintenance().of(StoredKinds.SUSPENSIONS).values())) {
            return false;
        }
        return job.state()
                        .next()
                        .filter(due -> due.isBefore(cluster.engineTime())
                                && !job.definition().isSet(JobFields.JITTER))
                        .isPresent()
                || history.queue.waiting().stream()
                        .anyMatch(run -> run.run().job().equals(job.name()))
                || backfills.active().stream()
                        .anyMatch(
                                backfill -> backfill.jobUid().equals(job.state().uid())
                                        && backfill.cursor().open().isEmpty());
    }

    @Override
    public void applied(ObservedCommit commit) {
        commit.put().stream()
                .filter(run -> run.details().overdue().isPresent() && !WorkerClaim.isForWorker(run))
                .forEach(run -> history.violation("P50 overdue though agents obey each cancellation: " + run));
    }

    @Override
    public void finish() {
        history.jobs().values().stream()
                .filter(job -> job.state().watch().isOpen(Alert.Kind.WORK_STALLED))
                .forEach(job -> history.violation("P50 the alert stays open: " + job.name() + " "
                        + job.state().watch().alerts()));
    }
}
