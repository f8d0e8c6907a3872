package io.dkron.core.engine;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.Place;
import java.time.Duration;
import java.util.List;

/** Jobs with weights and rules of placement, on nodes with slots (protocol P29). */
final class NodeSlotWorkload implements Workload {
    static final int SLOTS = 4;

    private final SimulatedCluster cluster;
    private final Simulation simulation;

    NodeSlotWorkload(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
    }

    @Override
    public void setUp() {
        cluster.agents.forEach(
                agent -> agent.limitTo(cluster.sabotage == SimulatedCluster.Sabotage.NODE_SLOTS ? 0 : SLOTS));
        simulation.runFor(Duration.ofSeconds(2)); // until gossip has spread it
    }

    @Override
    public void configure(JobDefinition.Builder job) {
        job.set(JobFields.WEIGHT, simulation.any(List.of(1, 1, 2, SLOTS)))
                .set(JobFields.PLACE, simulation.any(List.of(Place.values())));
    }

    @Override
    public void verify() {
        long free = cluster.probe(
                Bench.manual("slot-probe").set(JobFields.WEIGHT, SLOTS).build());
        if (free != cluster.agents.stream().filter(agent -> !agent.node.gone).count()) {
            cluster.history.violation("P29 slots leaked: only " + free + " nodes are free");
        }
    }
}
