package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.store.Limits;
import io.dkron.core.store.ServerProcess;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Minutes of a cluster's life under all faults. Each seed combines other features on the same jobs, see {@link Scenario}.
 * {@code -Ddkron.simulation.seed=N} repeats one seed, and {@code -Ddkron.simulation.seeds=N} tries so many new ones. Both
 * together repeat a whole run.
 */
class SimulationTest {
    static final Limits SMALLEST = new Limits(32, 256 << 10, 128 << 10);

    private static final int QUICK_SEEDS = 6;
    private static final int USUAL_SEEDS = 15;
    private static final int LONG_SEEDS = 500;

    /** Seeds with a rare situation that the usual ones miss: an alert for stalled work, and the result of a superseded attempt. */
    private static final long[] RARE_SEEDS = {16, 2580450};

    @Test
    void whateverFailsEachAcceptedRunGetsOneOutcomeAndEveryRuleIsKept() {
        Optional<Long> given = Optional.ofNullable(Long.getLong("dkron.simulation.seed"));
        int asked = Integer.getInteger("dkron.simulation.seeds", 0);
        long first = given.orElseGet(() -> asked > 0 || ServerProcess.longRuns() ? System.nanoTime() & 0xffffffL : 1);
        int count = asked > 0 ? asked : given.isPresent() ? 1 : defaultCount();
        System.out.printf("simulation: %d seeds from %d%n", count, first);
        Map<Situation, Long> situations = Collections.synchronizedMap(new EnumMap<>(Situation.class));

        LongStream rare = count >= USUAL_SEEDS ? LongStream.of(RARE_SEEDS) : LongStream.empty();
        List<String> failures = LongStream.concat(LongStream.range(first, first + count), rare)
                .parallel()
                .mapToObj(seed -> firstViolation(Scenario.of(seed), situations))
                .flatMap(Optional::stream)
                .toList();

        System.out.println("simulation: " + situations);
        assertThat(failures).isEmpty();
        if (count >= USUAL_SEEDS) {
            assertThat(situations).containsKeys(Situation.values());
        }
    }

    private static int defaultCount() {
        if (ServerProcess.longRuns()) {
            return LONG_SEEDS;
        }
        return ServerProcess.quickRun() ? QUICK_SEEDS : USUAL_SEEDS;
    }

    private static Optional<String> firstViolation(Scenario scenario, Map<Situation, Long> situations) {
        SimulationRunner runner = new SimulationRunner(scenario, SimulatedCluster.Sabotage.NONE);
        try {
            runner.run();
        } catch (RuntimeException e) {
            throw new AssertionError("failed in " + scenario, e);
        }
        HistoryChecker history = runner.cluster.history;
        history.situations.forEach((situation, times) -> situations.merge(situation, times, Long::sum));
        Optional<String> failure = history.violations.stream()
                .findFirst()
                .map(violation -> "seed " + scenario.seed() + " fails: " + violation + " in " + scenario);
        failure.ifPresent(System.out::println); // at once, so that it can be studied during a long run
        return failure;
    }
}
