package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.Place;
import io.dkron.core.job.RetryNode;
import io.dkron.core.job.RetryPolicy;
import io.dkron.core.job.Wave;
import io.dkron.core.store.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with weights, waves and moving retries on nodes with slots, while everything fails that can (protocol P29). */
class PlacementSimulationTest {
    /** A tenth of what the main simulation is asked for; the usual run asks for none. */
    private static final int SEEDS = Math.max(6, Integer.getInteger("dkron.simulation.seeds", 0) / 10);

    private static final int SLOTS = 4;
    private static final JobName PROBE = new JobName("probe");

    /** What the leader is not told, so that it breaks a rule. */
    enum Omitted {
        NOTHING,
        SLOTS,
        WEIGHTS,
        WAVE_SIZE,
        MAX_FAILURES,
        JITTER
    }

    @Test
    void p29NoNodeIsOverfullNoSlotLeaksAndWavesKeepTheirLimits() {
        List<PlacementChecker> runs = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedCluster cluster = cluster(seed);
            runs.add(run(cluster, Omitted.NOTHING));
            assertThat(cluster.history.violations).as("seed %d", seed).isEmpty();
        }
        assertThat(runs)
                .anyMatch(run -> run.waitedForSlots > 0)
                .anyMatch(run -> run.laterWaves > 0)
                .anyMatch(run -> run.leftOut > 0)
                .anyMatch(run -> run.moved > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "SLOTS, P29 overfull",
        "WEIGHTS, P29 overfull",
        "WAVE_SIZE, P29 wave too large",
        "MAX_FAILURES, P29 started beyond max_failures",
        "JITTER, P18 started before its jitter"
    })
    void aRuleThatIsNotKeptIsNoticed(Omitted rule, String expected) {
        SimulatedCluster cluster = cluster(1);
        cluster.history.failFast = true;

        assertThatThrownBy(() -> run(cluster, rule)).hasMessageStartingWith(expected);
    }

    private static SimulatedCluster cluster(long seed) {
        Limits limits = seed % 2 == 0 ? SimulationTest.SMALLEST : Limits.NONE;
        return new SimulatedCluster(seed, seed % 3 == 0 ? 1 : 3, 4, limits, SimulatedCluster.Sabotage.NONE);
    }

    private static List<JobDefinition> jobs() {
        RetryPolicy twice = new RetryPolicy(2, "2s", "10s", 2, 0.2);
        return Stream.of(
                        every("light", 3, "dkron:1").set(JobFields.PLACE, Place.LEAST_BUSY),
                        every("heavy", 13, "dkron:1")
                                .set(JobFields.WEIGHT, SLOTS)
                                .retry(twice),
                        every("sticky", 11, "dkron:1")
                                .set(JobFields.PLACE, Place.SAME)
                                .set(JobFields.WEIGHT, 2),
                        every("moving", 9, "dkron:2").retry(twice).set(JobFields.RETRY_NODE, RetryNode.OTHER),
                        every("everywhere", 37, "dkron").set(JobFields.WEIGHT, 2),
                        every("rollout", 41, "dkron").set(JobFields.WAVE, Optional.of(new Wave("2", "3s", 1))),
                        every("canary", 31, "dkron:3")
                                .retry(new RetryPolicy(1, "", "60s", 2, 0))
                                .set(JobFields.RETRY_NODE, RetryNode.OTHER)
                                .set(JobFields.WAVE, Optional.of(Wave.DEFAULT)),
                        every("delayed", 7, "dkron:1").set(JobFields.JITTER, "2m"),
                        Bench.manual(PROBE.value()).set(JobFields.WEIGHT, SLOTS))
                .map(JobDefinition.Builder::build)
                .toList();
    }

    private static JobDefinition.Builder every(String name, int seconds, String role) {
        return Bench.every(name, seconds).tags(Map.of("role", role));
    }

    private static JobDefinition without(Omitted rule, JobDefinition job) {
        Optional<Wave> wave = job.get(JobFields.WAVE);
        return switch (rule) {
            case NOTHING, SLOTS -> job;
            case JITTER -> job.with().set(JobFields.JITTER, "").build();
            case WEIGHTS -> job.with().set(JobFields.WEIGHT, 1).build();
            case WAVE_SIZE ->
                job.with()
                        .set(JobFields.WAVE, wave.map(w -> new Wave("100%", w.pause(), w.maxFailures())))
                        .build();
            case MAX_FAILURES ->
                job.with()
                        .set(JobFields.WAVE, wave.map(w -> new Wave(w.size(), w.pause(), 100)))
                        .build();
        };
    }

    private static PlacementChecker run(SimulatedCluster cluster, Omitted rule) {
        Simulation simulation = cluster.simulation;
        List<JobDefinition> jobs = jobs();
        PlacementChecker checker = new PlacementChecker(
                cluster.layout,
                SLOTS,
                jobs.stream().collect(Collectors.toMap(JobDefinition::name, job -> job)),
                cluster.history::violation);
        cluster.history.watchers.add(checker::applied);
        cluster.agents.forEach(agent -> agent.limitTo(rule == Omitted.SLOTS ? 0 : SLOTS));
        simulation.runFor(Duration.ofSeconds(3));
        SimulatedClient client = new SimulatedClient(cluster);
        jobs.forEach(job -> client.save(without(rule, job)));
        simulation.runFor(Duration.ofSeconds(1));

        cluster.network.faulty = true;
        Mischief mischief = new Mischief(cluster);
        for (int i = 0; i < 30; i++) {
            Request request = Request.system("user" + i, false);
            JobName job = jobs.get(simulation.random.nextInt(jobs.size() - 1)).name();
            boolean cancels = simulation.oneIn(3);
            cluster.ask(
                    now -> cancels
                            ? new Event.CancelExecutions(now, request, job, Optional.empty())
                            : new Event.Run(now, request, job, false),
                    outcome -> {});
            simulation.runFor(Duration.ofSeconds(10));
        }
        mischief.stop();
        cluster.network.faulty = false;
        simulation.runFor(Duration.ofMinutes(6));
        checker.checkNothingStarves(cluster.engineTime(), Duration.ofMinutes(3));

        checkAllSlotsAreFree(cluster, jobs);
        return checker;
    }

    /** Once the other jobs have ended, one that needs a whole node starts on all nodes at once. */
    private static void checkAllSlotsAreFree(SimulatedCluster cluster, List<JobDefinition> jobs) {
        jobs.stream()
                .map(JobDefinition::name)
                .filter(name -> !name.equals(PROBE))
                .forEach(name -> cluster.disable(Request.system("end-" + name, false), name, outcome -> {}));
        cluster.simulation.runFor(Duration.ofMinutes(1));
        cluster.runsTake = Duration.ofMinutes(1);
        cluster.ask(now -> new Event.Run(now, Request.system("probe", false), PROBE, false), outcome -> {});
        cluster.simulation.runFor(Duration.ofSeconds(5));
        long running = cluster.executions(PROBE.value()).stream()
                .filter(e -> e.state() == ExecutionState.RUNNING)
                .count();
        if (running != cluster.agents.size()) {
            cluster.history.violation("P29 slots leaked: only " + running + " nodes are free");
        }
    }
}
