package io.dkron.core.engine;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.LocatedRuns;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.ResultValues;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import io.dkron.core.execution.RunReport;
import io.dkron.core.execution.Termination;
import io.dkron.core.job.KubernetesConfig;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Jobs that run outside of all nodes. Agents only look at them, and their results are the truth that executions must show. */
final class SimulatedKubernetes {
    static final class Work {
        final RunOrder order;
        final Instant started;
        Optional<ExecutionState> end = Optional.empty();
        int transfers;
        boolean removed;

        Work(RunOrder order, Instant started) {
            this.order = order;
            this.started = started;
        }
    }

    final Map<RunKey, Work> jobs = new LinkedHashMap<>();
    boolean apiDown;

    /** A sabotage: agents look for Jobs in another cluster. */
    boolean hidden;

    private final SimulatedCluster cluster;

    SimulatedKubernetes(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    static boolean runs(RunOrder order) {
        return order.executor().equals(KubernetesConfig.EXECUTOR);
    }

    void accept(RunOrder order) {
        if (order.key().isTransferred()) {
            if (!cluster.history.wasRecorded(order.key()) && !cluster.history.isSuperseded(order.key())) {
                cluster.history.violation("P48 an owner that is not stored: " + order.key());
            }
            return;
        }
        Simulation simulation = cluster.simulation;
        Work work = new Work(order, simulation.now());
        jobs.put(order.key(), work);
        cluster.history.processStarted(order.key());
        simulation.after(
                simulation.millis(500, simulation.oneIn(3) ? 150_000 : 20_000),
                () -> end(work, simulation.oneIn(3) ? ExecutionState.FAILED : ExecutionState.SUCCESS));
    }

    private void end(Work work, ExecutionState state) {
        if (work.end.isEmpty()) {
            work.end = Optional.of(state);
            cluster.history.processEnded(work.order.key());
        }
    }

    /** What the agent with this order reports after a look at the Job, if anything. */
    Optional<RunReport> look(RunOrder order, boolean cancelled) {
        Work work = jobs.get(order.key().original());
        if (apiDown && !cluster.simulation.oneIn(20)) {
            return Optional.empty();
        }
        if (apiDown || work.removed || work.transfers > order.key().transfers()) {
            return Optional.of(report(order, work.started, ExecutionState.FAILED, true));
        }
        work.transfers = order.key().transfers();
        if (cancelled) {
            end(work, ExecutionState.CANCELLED);
        }
        return work.end.map(state -> report(order, work.started, state, false));
    }

    static RunReport report(RunOrder order, Instant started, ExecutionState state, boolean released) {
        return new RunReport(
                order.id(),
                order.key(),
                order.job(),
                state,
                started,
                started,
                released ? "no contact" : state == ExecutionState.FAILED ? "exit status 1" : "",
                OutputTail.EMPTY,
                "",
                released ? Termination.of(Termination.Reason.OUTCOME_UNKNOWN) : Termination.impliedBy(state),
                ResultValues.NONE,
                RunDetails.NONE.with(RunDetails.RELEASED, released ? "true" : ""));
    }

    LocatedRuns locate(List<RunKey> keys) {
        Map<Boolean, List<RunKey>> found = keys.stream()
                .collect(Collectors.partitioningBy(
                        key -> !hidden && jobs.containsKey(key.original()) && !jobs.get(key.original()).removed));
        return apiDown ? LocatedRuns.UNKNOWN : new LocatedRuns(found.get(true), found.get(false));
    }

    void acknowledged(RunReport report) {
        if (!report.details().isReleased()) {
            jobs.get(report.key().original()).removed = true;
        }
    }
}
