package io.dkron.core.engine;

import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.OnLost;
import java.util.List;
import java.util.Optional;

/** Lets half of the jobs run their lost attempts again, and settles lost runs with and without a retry (protocol P45). */
record LostRunWorkload(SimulatedCluster cluster) implements Workload {
    @Override
    public void configure(JobDefinition.Builder job) {
        if (cluster.simulation.oneIn(2)) {
            job.set(JobFields.ON_LOST, OnLost.RETRY).lostAfter(cluster.simulation.oneIn(4) ? "30s" : "");
        }
    }

    @Override
    public void act() {
        Simulation simulation = cluster.simulation;
        if (!simulation.oneIn(5)) {
            return;
        }
        boolean onlyLost = !simulation.oneIn(4);
        List<Execution> runs = cluster.history
                .open()
                .filter(run -> !onlyLost || run.state() == ExecutionState.LOST)
                .toList();
        if (!runs.isEmpty()) {
            Execution run = simulation.any(runs);
            Optional<ExecutionId> id = Optional.of(run.id()).filter(any -> simulation.oneIn(2));
            boolean retry = simulation.oneIn(2);
            Request request = Request.system(cluster.uid(), simulation.oneIn(2));
            cluster.sendRepeatedly(now -> new Event.SettleRuns(now, request, run.job(), id, retry));
        }
    }
}
