package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobName;
import io.dkron.core.job.WorkerTarget;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Workers under the faults of {@link SimulationTest}, while they are killed, paused, deployed and rolled back. It takes the
 * same properties for seeds.
 */
class WorkerSimulationTest {
    private static final int USUAL = 6;
    private static final String COMMON = """
            {'name':'alone','schedule':'@every 7s','concurrency':'forbid','lost_after':'30s','retries':1},
            {'name':'again','schedule':'@every 11s','retries':2,'retry_on':['lost'],'lost_after':'10s'},
            {'name':'follower','parent_job':'shop-changed','lost_after':'1m'},
            """;
    private static final List<Map<String, Object>> DEPLOYMENTS = List.of(
            deployment("1", "{'name':'changed','schedule':'@every 5s'},{'name':'removed','schedule':'@every 9s'}"),
            deployment("2", "{'name':'changed','schedule':'@every 6s'},{'name':'added','schedule':'@every 8s'}"));

    private static Map<String, Object> deployment(String version, String jobs) {
        return WorkerBench.json("{'version':'" + version + "','jobs':[" + COMMON + jobs + "]}");
    }

    @Test
    void whateverFailsNoRunStartsTwiceAndEachHasATrueVerdict() {
        long first = Long.getLong("dkron.simulation.seed", 1);
        int asked = Integer.getInteger("dkron.simulation.seeds", 0);
        int count = asked > 0 ? asked : first == 1 ? USUAL : 1;
        List<Course> courses = LongStream.range(first, first + count)
                .parallel()
                .mapToObj(seed -> new World(seed, Sabotage.NONE).live())
                .toList();
        long starts = courses.stream().mapToLong(Course::starts).sum();
        System.out.printf(
                "workers: %d seeds from %d: %d methods started, %d outcomes unknown%n",
                count,
                first,
                starts,
                courses.stream().mapToLong(Course::unknown).sum());
        assertThat(courses.stream()
                        .flatMap(course -> course.violations().stream().limit(2)))
                .isEmpty();
        assertThat(starts).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLAIM", "OFFER"})
    void withoutAStoredClaimARunStartsTwice(Sabotage rule) {
        assertThat(LongStream.rangeClosed(1, 50)
                        .anyMatch(seed -> new World(seed, rule)
                                .live().violations().stream().anyMatch(v -> v.contains("P34 started twice"))))
                .isTrue();
    }

    private record Course(List<String> violations, long starts, long unknown) {}

    /** A cluster and three pods. */
    private static final class World {
        private final long seed;
        private final SimulatedCluster cluster;
        private final Simulation simulation;
        private final WorkerChecker checker;
        private final List<SimulatedWorker> pods;

        World(long seed, Sabotage sabotage) {
            this.seed = seed;
            Limits limits = seed % 3 == 0 ? SimulationTest.SMALLEST : Limits.NONE;
            cluster = new SimulatedCluster(seed, seed % 4 == 0 ? 1 : 3, 2, limits, sabotage);
            simulation = cluster.simulation;
            checker = new WorkerChecker(cluster);
            pods = IntStream.range(0, 3)
                    .mapToObj(i -> new SimulatedWorker(cluster, checker, "pod" + i))
                    .toList();
        }

        Course live() {
            simulation.runFor(Duration.ofSeconds(3));
            pods.forEach(pod -> pod.restart(DEPLOYMENTS.get(0), Duration.ZERO));
            simulation.runFor(Duration.ofSeconds(10));
            cluster.network.faulty = true;
            cluster.store.fates(() -> cluster.network.faulty && simulation.oneIn(100)
                    ? MemoryStore.Fate.values()[1 + simulation.random.nextInt(3)]
                    : MemoryStore.Fate.NORMAL);
            Mischief mischief = new Mischief(cluster);
            for (int i = 0; i < 40; i++) {
                simulation.runFor(simulation.millis(500, 25_000));
                disturb(pods.get(simulation.random.nextInt(pods.size())));
            }
            mischief.stop();
            cluster.network.faulty = false;
            settle(simulation.random.nextInt(DEPLOYMENTS.size()));
            List<String> violations = cluster.history.violations.stream()
                    .map(violation -> "seed " + seed + ": " + violation)
                    .toList();
            return new Course(violations, checker.starts, checker.unknown);
        }

        private void disturb(SimulatedWorker pod) {
            Map<String, Object> any = DEPLOYMENTS.get(simulation.random.nextInt(DEPLOYMENTS.size()));
            switch (simulation.random.nextInt(5)) {
                case 0 -> pod.restart(any, simulation.millis(0, 60_000));
                case 1 -> pod.replace(any);
                case 2 -> {
                    pod.process.paused = pod.process.up;
                    simulation.after(
                            simulation.millis(100, simulation.oneIn(3) ? 150_000 : 5_000), pod.process::resume);
                }
                case 3 -> {
                    Request request = Request.system(cluster.uid(), false);
                    JobName job = new JobName(simulation.oneIn(2) ? "shop-changed" : "shop-alone");
                    cluster.ask(now -> new Event.CancelExecutions(now, request, job, Optional.empty()), outcome -> {});
                }
                default -> {}
            }
        }

        /** All pods get one deployment, which must come to rule; then all that was begun ends. */
        private void settle(int deployment) {
            pods.forEach(pod -> pod.restart(DEPLOYMENTS.get(deployment), Duration.ZERO));
            simulation.runFor(Duration.ofMinutes(3));
            String schedule =
                    cluster.stored("shop-changed").orElseThrow().definition().schedule();
            if (!schedule.equals(deployment == 0 ? "@every 5s" : "@every 6s")
                    || isActive("shop-removed") != (deployment == 0)
                    || isActive("shop-added") != (deployment == 1)) {
                cluster.history.violation("the only live deployment does not rule: " + cluster.history.jobs());
            }
            for (Job job : List.copyOf(cluster.history.jobs().values())) {
                cluster.disable(Request.system(cluster.uid(), false), job.name(), outcome -> {});
            }
            simulation.runFor(Duration.ofMinutes(15));
            checker.checkEachHasAVerdict();
            cluster.history.checkDelivered();
            cluster.history.pendingRuns.checkNoneLeft();
        }

        private boolean isActive(String job) {
            return cluster.stored(job)
                    .filter(found -> !WorkerTarget.isRetired(found.definition()))
                    .isPresent();
        }
    }
}
