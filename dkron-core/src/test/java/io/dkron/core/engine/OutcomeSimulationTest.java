package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.OutcomeSimulation.Disturbance;
import io.dkron.core.engine.OutcomeSimulation.Shape;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares verdicts and repairs with the {@link OutcomeModel} while a pipeline is edited and its records expire.
 * {@code -Ddkron.outcome.seeds=N} tries more seeds.
 */
@Tag("slow")
class OutcomeSimulationTest {
    /** A rerun of a day that was due twice, a resume after two steps were inserted, and unknown work with overwritten files. */
    private static final long[] RARE_SEEDS = {9650094, 9650213, 15};

    static LongStream seeds() {
        long first = Long.getLong("dkron.tests.seed", 1);
        return LongStream.concat(
                LongStream.range(first, first + Integer.getInteger("dkron.outcome.seeds", 12)),
                LongStream.of(RARE_SEEDS));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void thePastStaysAsItWasAndRepairsRunOnlyWhatIsUndone(long seed) {
        Shape shape = Shape.values()[Math.floorMod(seed, Shape.values().length)];
        Set<Disturbance> disturbances = EnumSet.allOf(Disturbance.class);
        // Each of these excuses something, so some seeds go without it.
        Random random = new Random(seed * 104_729);
        Stream.of(Disturbance.STAGING_FILE, Disturbance.RESTORE, Disturbance.OLDER_LEADER, Disturbance.SHORT_RETENTION)
                .filter(any -> random.nextBoolean())
                .forEach(disturbances::remove);
        OutcomeSimulation simulation = new OutcomeSimulation(shape, disturbances, seed);

        simulation.run();

        assertThat(simulation.violations.stream().limit(3))
                .as("%s with %s", shape, disturbances)
                .isEmpty();
    }
}
