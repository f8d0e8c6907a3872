package io.dkron.core.engine;

import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** {@code -Ddkron.edit.seeds=N} tries more seeds. */
class PipelineEditSimulationTest {
    /** Each has found a fault that the first few hundred do not reach. */
    private static final long[] REGRESSION_SEEDS = {21_012, 30_327, 31_118, 40_786, 51_043, 51_817, 91_075, 121_763};

    @Test
    void p31ResumesAndRepairsAfterEditsDoTheUndoneWorkAndNoOther() {
        long first = Long.getLong("dkron.tests.seed", 1);
        SoftAssertions seeds = new SoftAssertions();
        LongStream range = LongStream.range(first, first + Integer.getInteger("dkron.edit.seeds", 300));

        for (long seed :
                LongStream.concat(range, LongStream.of(REGRESSION_SEEDS)).toArray()) {
            PipelineEditSimulation simulation = new PipelineEditSimulation(seed);
            String name = "seed " + seed;
            seeds.assertThatCode(simulation::run)
                    .as(() -> name + " after " + simulation.log())
                    .doesNotThrowAnyException();
        }

        seeds.assertAll();
    }
}
