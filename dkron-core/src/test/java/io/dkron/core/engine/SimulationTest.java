package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobStatus;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.store.Limits;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Minutes of a cluster's life with everything failing that can, many times over. Every seed is one course of events;
 * {@code -Ddkron.simulation.seed=N} repeats one, {@code -Ddkron.simulation.seeds=N} says how many are tried.
 * Both together repeat a whole run.
 */
class SimulationTest {
    /** Of histories without a rule, of which one in twenty or so is bad enough to show that. */
    private static final int MOST_TRIED = 600;

    static final Limits SMALLEST = new Limits(32, 256 << 10, 128 << 10);

    /** Courses of the usual run: each size of cluster, and the smallest store under two, three and five servers. */
    private static final int USUAL = 13;

    private static final int QUICK = 10;
    private static final int WHOLE = 600;

    @Test
    void whateverFailsNoFiringIsLostOrDoubledAndEveryPromiseIsKept() {
        Optional<Long> one = Optional.ofNullable(Long.getLong("dkron.simulation.seed"));
        int asked = Integer.getInteger("dkron.simulation.seeds", 0);
        // The usual run tries the same courses each time; new ones are for the runs that ask for a number of them.
        long first = one.orElseGet(() -> asked > 0 ? System.nanoTime() & 0xffffffL : 1);
        int count = asked > 0 ? asked : one.isPresent() ? 1 : courses();
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        long[] sums = LongStream.range(first, first + count)
                .parallel()
                .mapToObj(seed -> whatHappened(seed, violations))
                .reduce(new long[14], SimulationTest::sum);
        System.out.printf(
                "simulation: %d seeds from %d: %d fired, %d missed or skipped, %d executions ended, %d dependent, "
                        + "%d processes, %d lost, %d given to another node, %d elections, "
                        + "%d batches with a part of a step, %d foreign writes, %d messages, "
                        + "%d firings that ran late, %d times that went back, %d pending runs%n",
                count, first, sums[0], sums[1], sums[2], sums[3], sums[4], sums[5], sums[6], sums[7], sums[8], sums[9],
                sums[10], sums[11], sums[12], sums[13]);
        assertThat(violations).isEmpty();
        assertThat(sums[0]).isPositive();
    }

    private static int courses() {
        if (ServerProcess.longRuns()) {
            return WHOLE;
        }
        return ServerProcess.quickRun() ? QUICK : USUAL;
    }

    /** Lives through one seed, tells what went wrong, and counts. */
    private static long[] whatHappened(long seed, Queue<String> violations) {
        SimulatedCluster cluster = run(seed, cluster(seed, Sabotage.NONE));
        HistoryChecker seen = cluster.history;
        seen.violations.forEach(violation -> violations.add("seed " + seed + ": " + violation));
        // At once: thousands of seeds take long, and the first bad one can be studied meanwhile.
        seen.violations.stream().limit(1).forEach(first -> System.out.printf("seed %d fails: %s%n", seed, first));
        return new long[] {
            seen.fired,
            seen.missed,
            seen.ended,
            seen.dependents,
            seen.starts,
            seen.lost,
            seen.replaced,
            cluster.elections,
            seen.parts,
            seen.foreign,
            seen.told,
            seen.waited,
            seen.stepsBack,
            seen.pendingRuns.stored
        };
    }

    private static long[] sum(long[] some, long[] others) {
        return IntStream.range(0, some.length)
                .mapToLong(i -> some[i] + others[i])
                .toArray();
    }

    /**
     * @param first where the search begins: a seed that shows the fault, since most do not
     * @param expected the start of the violation that the checker must report
     */
    @ParameterizedTest
    @CsvSource({
        "FENCE, 2, P4 a batch of",
        "BINDING, 14, P11 runs though another took its place",
        "JOURNAL_NAMES, 46, P2 started twice",
        "RESULT_ONCE, 1, counters are not the results",
        "TODO, 1, P5 a target is lost",
        "OUTBOX, 1, P24 nobody will be told",
        "PENDING, 2, P18 started",
        "MEMORY, 2, P18 given up though its nodes may come back"
    })
    void aRuleThatIsNotKeptIsNoticed(Sabotage rule, long first, String expected) {
        OptionalLong noticed = LongStream.range(first, first + MOST_TRIED)
                .filter(seed -> firstViolation(seed, rule)
                        .filter(v -> v.startsWith(expected))
                        .isPresent())
                .findFirst();
        assertThat(noticed)
                .as("without %s, none of %d seeds from %d showed \"%s\"", rule, MOST_TRIED, first, expected)
                .isPresent();
        System.out.printf("without %s: noticed at seed %d%n", rule, noticed.orElseThrow());
    }

    /** Stops at the first violation: what follows on a damaged store proves nothing. Any other exception fails the test. */
    private static Optional<String> firstViolation(long seed, Sabotage rule) {
        SimulatedCluster cluster = cluster(seed, rule);
        cluster.history.failFast = true;
        try {
            run(seed, cluster);
            return Optional.empty();
        } catch (HistoryChecker.Violation violation) {
            return Optional.of(violation.getMessage());
        }
    }

    /** P1: a leader is stopped between the record and the order, and goes on when another has decided on the record. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "AGENT_FENCE"})
    void aStoppedLeadersOrderIsRefusedAndWouldBeNoticedIfItWereNot(Sabotage rule) {
        SimulatedCluster cluster = new SimulatedCluster(7, 3, 2, rule);
        cluster.simulation.runFor(Duration.ofSeconds(3));
        JobDefinition job = Bench.every("a", 5)
                .tags(Map.of("role", "dkron:1"))
                .misfire(new MisfirePolicy(Misfire.ONCE, 1, "1s"))
                .build();
        Request request = Request.system("r", false);
        cluster.raftLeader.ask(
                now -> new Event.Save(now, request, job, List.of(), Condition.NONE, false, false), outcome -> {});
        cluster.simulation.runFor(Duration.ofSeconds(7));
        long before = cluster.history.starts;
        cluster.stopAtDispatch = true;
        cluster.simulation.runFor(Duration.ofMinutes(2));
        assertThat(before).isPositive();
        assertThat(cluster.elections).isEqualTo(2);
        if (rule == Sabotage.NONE) {
            assertThat(cluster.history.violations).isEmpty();
            assertThat(cluster.history.starts).isGreaterThan(before);
        } else {
            assertThat(cluster.history.violations).anyMatch(v -> v.startsWith("P1 started though recorded as ended"));
        }
    }

    /** P12: an agent takes nothing new for longer than a lost run is waited for, and another leader comes meanwhile. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "DRAINING"})
    void whatRunsOnAnAgentThatDrainsIsNotLostAndWouldBeNoticedIfItWere(Sabotage rule) {
        SimulatedCluster cluster = new SimulatedCluster(7, 3, 2, rule);
        cluster.jobsFail = false;
        cluster.runsTake = Duration.ofMinutes(4);
        cluster.simulation.runFor(Duration.ofMinutes(3));
        SimulatedNode agent = cluster.agent("agent5").node;
        JobDefinition job = Bench.manual("a").tags(Map.of("n", agent.name)).build();
        cluster.raftLeader.ask(
                now -> new Event.Save(now, Request.system("r", false), job, List.of(), Condition.NONE, true, false),
                outcome -> {});
        cluster.simulation.runFor(Duration.ofSeconds(5));
        agent.draining = true;
        cluster.simulation.runFor(Duration.ofSeconds(90));
        cluster.raftLeader.kill();
        cluster.simulation.runFor(Duration.ofSeconds(90));
        assertThat(cluster.elections).isEqualTo(2);
        if (rule == Sabotage.NONE) {
            assertThat(cluster.executions("a")).extracting(Execution::state).containsExactly(ExecutionState.RUNNING);
            cluster.simulation.runFor(Duration.ofMinutes(1));
            assertThat(cluster.executions("a")).extracting(Execution::state).containsExactly(ExecutionState.SUCCESS);
            assertThat(cluster.history.violations).isEmpty();
        } else {
            assertThat(cluster.history.violations).anyMatch(v -> v.startsWith("P12 called lost though its node was"));
        }
    }

    static SimulatedCluster cluster(long seed, Sabotage sabotage) {
        int servers = seed % 5 == 0 ? 1 : seed % 5 == 1 ? 2 : seed % 5 == 2 ? 5 : 3;
        boolean small = seed % 6 == 1 || sabotage == Sabotage.TODO; // more targets than fit into a batch
        return new SimulatedCluster(seed, servers, small ? 28 : 2, small ? SMALLEST : Limits.NONE, sabotage);
    }

    static SimulatedCluster run(long seed, SimulatedCluster cluster) {
        boolean small = cluster.store.limits().equals(SMALLEST);
        cluster.simulation.runFor(Duration.ofSeconds(3));
        SimulatedClient client = new SimulatedClient(cluster).start();
        cluster.network.faulty = true;
        cluster.store.fates(() -> fate(cluster));
        Mischief mischief = new Mischief(cluster);
        Optional<ForeignWriter> foreign =
                seed % 4 == 1 ? Optional.of(new ForeignWriter(cluster, client).start()) : Optional.empty();
        cluster.simulation.runFor(Duration.ofMinutes(small ? 3 : 8)); // with many targets more happens in less time
        client.stopped = true;
        foreign.ifPresent(f -> f.stopped = true);
        mischief.stop();
        if (foreign.isPresent()) { // a takeover reads what no commit met
            cluster.servers.forEach(SimulatedServer::kill);
            cluster.servers.forEach(SimulatedServer::start);
        }
        quiet(cluster);
        check(cluster, client);
        return cluster;
    }

    private static MemoryStore.Fate fate(SimulatedCluster cluster) {
        if (!cluster.network.faulty || !cluster.simulation.oneIn(60)) {
            return MemoryStore.Fate.NORMAL;
        }
        return MemoryStore.Fate.values()[1 + cluster.simulation.random.nextInt(3)];
    }

    /** Everything works again, nothing new is started, and all that was begun ends. */
    private static void quiet(SimulatedCluster cluster) {
        cluster.network.faulty = false;
        cluster.simulation.runFor(Duration.ofMinutes(3));
        cluster.history.checkNothingStandsStill(cluster.engineTime());
        cluster.jobsFail = false;
        int id = 0;
        for (Job job : List.copyOf(cluster.history.jobs().values())) {
            cluster.disable(Request.system("end" + id++, false), job.name(), outcome -> {});
        }
        cluster.simulation.runFor(Duration.ofMinutes(6)); // less than clocks were set back: no wait may grow by that
    }

    private static void check(SimulatedCluster cluster, SimulatedClient client) {
        HistoryChecker history = cluster.history;
        client.acknowledged.replaceAll(
                (n, d) -> d.map(j -> j.with().disabled(true).build()));
        client.check();
        history.checkDelivered();
        history.pendingRuns.checkNoneLeft();
        cluster.agents.stream()
                .filter(agent -> cluster.raftLeader.load(agent.node.name) != 0)
                .forEach(agent -> history.violation("load is left on " + agent.node.name));
        history.jobs().values().forEach(job -> {
            if (job.state().status() == JobStatus.RUNNING || !job.state().live().isEmpty()) {
                history.violation("still running: " + job.state());
            }
            int kept = cluster.executions(job.name().value()).size();
            int late = cluster.store.limits().equals(SMALLEST) ? 60 : 0; // two groups' worth may wait for the next run
            if (kept > cluster.settings.executionsKept() + late) {
                history.violation("keeps " + kept + " executions: " + job.name());
            }
        });
        if (!List.copyOf(cluster.raftLeader.readModel.values())
                .equals(List.copyOf(history.jobs().values()))) {
            history.violation("read model " + cluster.raftLeader.readModel.values() + " but stored "
                    + history.jobs().values());
        }
        history.executions().forEach((key, e) -> {
            if (!history.jobs().containsKey(e.job().value())) {
                history.violation("left over: " + key);
            }
        });
    }
}
