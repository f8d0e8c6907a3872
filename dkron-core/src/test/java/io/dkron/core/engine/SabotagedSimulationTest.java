package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.Scenario.Option;
import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JoinPeriod;
import io.dkron.core.job.Misfire;
import io.dkron.core.job.MisfirePolicy;
import io.dkron.core.job.OnLost;
import io.dkron.core.job.OverlapScope;
import io.dkron.core.job.TaskPolicy;
import io.dkron.core.job.Wave;
import io.dkron.core.store.Limits;
import io.dkron.core.testing.WholeRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Switches one rule off at a time, and expects the simulation to report it. A row has the rule, the scenario's options, the
 * seed that shows it, and the start of the violation. A change of the engine can give a seed another course. The following
 * seeds are then searched, which is slow, so {@code ./test all} prints the one to record.
 */
@WholeRun
class SabotagedSimulationTest {
    private static final int MAX_SEEDS = 600;

    @ParameterizedTest
    @CsvSource({
        "FENCE, EDITS RESTARTS, 3, P4 a batch of",
        "BINDING, RETRIES, 16, P11 runs though another took its place",
        "JOURNAL_NAMES, RETRIES, 8, P2 started twice",
        "RESULT_ONCE, EDITS, 1, counters are not the results",
        "TODO, EDITS NOTIFICATIONS, 1, P5 a target is lost",
        "OUTBOX, NOTIFICATIONS, 1, P24 nobody will be told",
        "PENDING, EDITS, 1, P18 started",
        "MEMORY, EDITS, 1, P18 given up though its nodes may come back",
        "NODE_SLOTS, NODE_SLOTS, 1, P29 overfull",
        "FOUND, RETRIES, 3, P12 still lost though it runs in reach",
        "CANCEL, ON_LOST, 25, 'P45 superseded, but not stopped'",
        "CLAIM, WORKERS RESTARTS, 1, P34 started twice",
        "OFFER, WORKERS RESTARTS, 1, P34 started twice"
    })
    void aBrokenRuleOfTheClusterIsNoticed(Sabotage rule, String options, long first, String expected) {
        assertNoticed(
                rule,
                first,
                expected,
                seed -> new SimulationRunner(
                        rule == Sabotage.TODO
                                ? new Scenario(seed, 3, Scenario.MANY_AGENTS, SimulationTest.SMALLEST, parse(options))
                                : new Scenario(seed, 3, 2, Limits.NONE, parse(options)),
                        rule));
    }

    @ParameterizedTest
    @CsvSource({
        "SLOTS_SURVIVE_LEADER, POOLS RESTARTS, 2, P28 pool exceeded",
        "NO_SLOT_LEAKS, POOLS RESTARTS, 1, P28 slots leaked",
        "RUN_IS_STORED, POOLS, 3, P18 root:",
        "RUN_IS_STORED, POOLS WEBHOOKS, 1, 'P28 accepted, but not stored'",
        "RECORD_LEAVES_WITH_START, POOLS, 1, 'P28 started, but still queued'",
        "QUEUE_SURVIVES_LEADER, POOLS RESTARTS, 1, P28 starves",
        "AGE_SURVIVES_LEADER, POOLS RESTARTS, 7, P28 passed an earlier run",
        "OVERLAP_SURVIVES_LEADER, OVERLAP RESTARTS, 2, P28 overlaps",
        "RERUNS_WAIT, OVERLAP PIPELINES RESTARTS, 3, P40 a resume ignores overlap"
    })
    void aBrokenRuleOfTheQueueIsNoticed(QueueSaboteur.Rule rule, String options, long first, String expected) {
        assertNoticed(rule, first, expected, seed -> {
            SimulationRunner runner = runner(seed, Limits.NONE, options);
            runner.cluster.storeFilter = store -> new QueueSaboteur(store, runner.cluster.layout, rule);
            return runner;
        });
    }

    @ParameterizedTest
    @CsvSource({
        "VERDICTS_ARE_STORED, PIPELINES, 1, P31 started twice",
        "JOINS_WAIT, PIPELINES, 1, P31 started early",
        "FOLLOWERS_ARE_OWED, PIPELINES, 3, P31 did not follow",
        "ENDS_ARE_KEPT, PIPELINES, 5, P31 independent parents did not join",
        "ENDS_ARE_USED_ONCE, PIPELINES, 9, P31 started before each independent parent",
        "GAPS_ARE_STORED, PIPELINES OVERLAP, 3, P31 success without a due step",
        "ROUNDS, PERIODS, 5, 'P39 parents succeeded, but did not join'",
        "INSTANTS_OF_ENDS, PERIODS, 4, P39 inputs of different rounds",
        "INSTANTS_OF_ENDS, PERIODS RERUNS, 13, P39 inputs of different periods",
        "ALERTS_ARE_STORED, POOLS, 2, P46 no alert though it holds",
        "ALERTS_ARE_STORED, EDITS, 32, P50 no alert though its machine is gone",
        "CURSOR, BACKFILLS, 1, P32 an instant ran twice",
        "OPEN_INSTANTS, BACKFILLS, 1, P32 more than parallel",
        "PLAN, BACKFILLS, 1, P32 not an instant of the plan",
        "CORDONS, MAINTENANCE, 1, P30 started on a cordoned node",
        "SUSPENSIONS, MAINTENANCE, 1, P30 started though suspended",
        "EXPIRED_SUSPENSIONS, MAINTENANCE, 15, P30 replayed",
        "FAILED_RUNS, MAINTENANCE, 3, P30 not suspended after its failures",
        "REQUESTS, WEBHOOKS, 1, P2 a second group for one run",
        "RUNNING_TASKS, TASKS, 1, P41 no outcome",
        "TASK_PARTITIONS, TASKS, 2, P42 two of a partition at once"
    })
    void aRecordThatANewLeaderLacksIsNoticed(RecordSaboteur.Rule rule, String options, long first, String expected) {
        Limits limits = rule == RecordSaboteur.Rule.FOLLOWERS_ARE_OWED ? SimulationTest.SMALLEST : Limits.NONE;
        assertNoticed(rule, first, expected, seed -> {
            SimulationRunner runner = runner(seed, limits, options + " RESTARTS");
            runner.cluster.storeFilter = store -> new RecordSaboteur(store, runner.cluster, rule);
            return runner;
        });
    }

    /** What the leader is not told of a job. */
    enum Omitted {
        WEIGHTS,
        WAVE_SIZE,
        MAX_FAILURES,
        JITTER,
        JOIN_PERIOD,
        OVERLAP_SCOPE,
        INHERIT,
        PARALLEL,
        RATE,
        /** It is told the opposite. */
        ON_LOST
    }

    @ParameterizedTest
    @CsvSource({
        "WEIGHTS, NODE_SLOTS, 1, P29 overfull",
        "WAVE_SIZE, WAVES, 4, P29 wave too large",
        "MAX_FAILURES, WAVES, 7, P29 started beyond max_failures",
        "JITTER, JITTER, 3, P18 started before its jitter",
        "JOIN_PERIOD, PERIODS, 1, P39 joined before the period",
        "OVERLAP_SCOPE, CHAIN_OVERLAP PIPELINES, 2, P40 chain runs overlap",
        "INHERIT, RERUNS, 1, P39 did not inherit",
        "PARALLEL, TASKS, 1, P42 more than parallel",
        "RATE, TASKS, 1, P42 faster than its rate",
        "ON_LOST, ON_LOST, 1, P45 not repeated",
        "ON_LOST, ON_LOST, 1, P45 repeated without consent",
        "ON_LOST, ON_LOST, 12, P46 waits though it could run elsewhere"
    })
    void anIgnoredFieldIsNoticed(Omitted rule, String options, long first, String expected) {
        assertNoticed(rule, first, expected, seed -> {
            SimulationRunner runner = runner(seed, Limits.NONE, options);
            runner.generator.filter = job -> without(rule, job);
            return runner;
        });
    }

    private static JobDefinition without(Omitted rule, JobDefinition job) {
        Optional<Wave> wave = job.get(JobFields.WAVE);
        Optional<TaskPolicy> tasks = job.get(JobFields.TASKS);
        return switch (rule) {
            case PARALLEL ->
                job.with()
                        .set(
                                JobFields.TASKS,
                                tasks.map(t -> new TaskPolicy(100 + t.parallel(), t.rate(), t.limit(), "")))
                        .build();
            case RATE ->
                job.with()
                        .set(JobFields.TASKS, tasks.map(t -> new TaskPolicy(t.parallel(), "", t.limit(), "")))
                        .build();
            case ON_LOST ->
                job.with()
                        .set(JobFields.ON_LOST, job.isSet(JobFields.ON_LOST) ? OnLost.WAIT : OnLost.RETRY)
                        .build();
            case JITTER -> job.with().set(JobFields.JITTER, "").build();
            case JOIN_PERIOD ->
                job.with().set(JobFields.JOIN_PERIOD, JoinPeriod.NONE).build();
            case OVERLAP_SCOPE ->
                job.with().set(JobFields.OVERLAP_SCOPE, OverlapScope.JOB).build();
            case INHERIT ->
                job.with()
                        .set(JobFields.PARAMS, List.of(RerunWorkload.parameter(false)))
                        .build();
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

    @ParameterizedTest
    @CsvSource({"TOO_NEW, LATE_CHANGES, 1, P16 undoes", "NONE, LATE_CHANGES, 1, P16 refused"})
    void p16AWrongReceiptIsNoticed(LateChangeWorkload.Receipts rule, String options, long first, String expected) {
        assertNoticed(rule, first, expected, seed -> {
            SimulationRunner runner = runner(seed, Limits.NONE, options);
            runner.lateChanges.receipts = rule;
            return runner;
        });
    }

    private static SimulationRunner runner(long seed, Limits limits, String options) {
        return new SimulationRunner(new Scenario(seed, 3, 2, limits, parse(options)), Sabotage.NONE);
    }

    private static Set<Option> parse(String options) {
        return Stream.of(options.split(" ")).map(Option::valueOf).collect(Collectors.toSet());
    }

    private static void assertNoticed(
            Enum<?> rule, long first, String expected, LongFunction<SimulationRunner> runners) {
        OptionalLong noticed = LongStream.range(first, first + MAX_SEEDS)
                .filter(seed -> reports(runners.apply(seed), expected))
                .findFirst();

        assertThat(noticed)
                .as("without %s, none of %d seeds from %d showed \"%s\"", rule, MAX_SEEDS, first, expected)
                .isPresent();
        if (noticed.orElseThrow() != first) {
            System.out.printf(
                    "outdated seed in SabotagedSimulationTest: record %d for %s, %s%n",
                    noticed.orElseThrow(), rule, expected);
        }
    }

    private static boolean reports(SimulationRunner runner, String expected) {
        runner.cluster.history.stopsAt = violation -> violation.startsWith(expected);
        try {
            runner.run();
            return false;
        } catch (HistoryChecker.Violation reported) {
            return true;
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
}
