package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.QueueSaboteur.Rule;
import io.dkron.core.queue.QueuedRun;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Overlap, pools and priorities while everything fails that can (protocol P28). */
class QueueSimulationTest {
    /** A tenth of what the main simulation is asked for; the usual run asks for none. */
    private static final int SEEDS = Math.max(4, Integer.getInteger("dkron.simulation.seeds", 0) / 10);

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

    @Test
    void p28NoLimitIsExceededNoSlotLeaksNothingStarvesAndEachRunGetsOneVerdict() {
        long first = Long.getLong("dkron.simulation.seed", 1);
        List<QueueChecker> runs = LongStream.range(first, first + SEEDS)
                .mapToObj(seed -> {
                    SimulatedCluster cluster = cluster(seed, Rule.NONE);
                    run(cluster);
                    assertThat(cluster.history.violations).as("seed %d", seed).isEmpty();
                    return cluster.history.queue;
                })
                .toList();

        assertThat(runs)
                .allMatch(run -> run.enqueued > 0 && run.startedFromQueue > 0 && run.dropped > 0)
                .anyMatch(run -> run.forcedStarts > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "SLOTS_SURVIVE_LEADER, P28 pool exceeded",
        "NO_SLOT_LEAKS, P28 slots leaked",
        "RUN_IS_STORED, P18",
        "RECORD_LEAVES_WITH_START, 'P28 started, but still queued'",
        "QUEUE_SURVIVES_LEADER, P28 starves",
        "AGE_SURVIVES_LEADER, P28 passed an earlier run",
        "OVERLAP_SURVIVES_LEADER, P28 overlaps"
    })
    void aRuleThatIsNotKeptIsNoticed(Rule rule, String expected) {
        SimulatedCluster cluster = cluster(1, rule);
        List<String> violations = cluster.history.violations;
        BooleanSupplier noticed = () -> violations.stream().anyMatch(each -> each.startsWith(expected));
        QueueWorkload workload = start(cluster);

        for (int i = 0; i < 12 && !noticed.getAsBoolean(); i++) { // most of these rules are about a new leader
            cluster.simulation.runFor(Duration.ofSeconds(10));
            cluster.servers.forEach(SimulatedServer::kill);
            cluster.servers.forEach(SimulatedServer::start);
        }
        if (!noticed.getAsBoolean()) {
            cluster.simulation.runFor(Duration.ofSeconds(10));
            checkQueueDrains(cluster, workload);
        }

        assertThat(violations).anyMatch(each -> each.startsWith(expected));
    }

    private static SimulatedCluster cluster(long seed, Rule broken) {
        boolean small = seed % 4 == 2; // a group on all nodes is written in parts
        SimulatedCluster cluster = new SimulatedCluster(
                seed,
                seed % 3 == 0 ? 1 : 3,
                small ? 5 : 2,
                small ? SimulationTest.SMALLEST : Limits.NONE,
                SimulatedCluster.Sabotage.NONE);
        if (broken != Rule.NONE) {
            cluster.storeFilter = store -> new QueueSaboteur(store, cluster.layout, broken);
        }
        if (seed % 4 == 0) {
            cluster.agents.forEach(agent -> agent.limitTo(2));
        } else {
            cluster.history.queue.checksOrder = true;
        }
        return cluster;
    }

    private static QueueWorkload start(SimulatedCluster cluster) {
        QueueWorkload workload = new QueueWorkload(cluster);
        cluster.simulation.runFor(Duration.ofSeconds(3));
        workload.setUp();
        return workload;
    }

    private static void run(SimulatedCluster cluster) {
        QueueWorkload workload = start(cluster);
        misbehave(cluster, workload);

        workload.setUp();
        QueueChecker checker = cluster.history.queue;
        List<QueuedRun> earlier = checker.waiting();
        runUntil(cluster, () -> Collections.disjoint(earlier, checker.waiting())); // both pools stay overloaded
        checker.checkNoneStarves(earlier);
        checkQueueDrains(cluster, workload);
    }

    private static void checkQueueDrains(SimulatedCluster cluster, QueueWorkload workload) {
        QueueChecker checker = cluster.history.queue;
        workload.expire();
        runUntil(
                cluster,
                () -> cluster.history.jobs().values().stream()
                                .allMatch(job -> job.state().live().isEmpty())
                        && checker.waiting().isEmpty());
        checker.checkNoneStarves(checker.waiting());
        workload.probe();
        if (cluster.executions(QueueWorkload.PROBE.value()).isEmpty()) {
            cluster.history.violation("P28 slots leaked: a run that needs all of them does not start");
        }
    }

    private static void runUntil(SimulatedCluster cluster, BooleanSupplier done) {
        for (long seconds = 0; seconds < LONGEST_WAIT.toSeconds() && !done.getAsBoolean(); seconds++) {
            cluster.simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private static void misbehave(SimulatedCluster cluster, QueueWorkload workload) {
        Simulation simulation = cluster.simulation;
        cluster.network.faulty = true;
        cluster.store.fates(() -> cluster.network.faulty && simulation.oneIn(60)
                ? MemoryStore.Fate.values()[1 + simulation.random.nextInt(3)]
                : MemoryStore.Fate.NORMAL);
        Mischief mischief = new Mischief(cluster);
        long end = simulation.nanos() + Duration.ofMinutes(4).toNanos();
        while (simulation.nanos() < end) {
            workload.meddle();
            simulation.runFor(simulation.millis(1, 5_000));
        }
        mischief.stop();
        cluster.network.faulty = false;
        simulation.runFor(Duration.ofMinutes(1));
    }
}
