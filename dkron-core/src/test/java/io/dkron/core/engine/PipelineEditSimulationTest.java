package io.dkron.core.engine;

import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** {@code -Ddkron.edit.seeds=N} tries more seeds. */
class PipelineEditSimulationTest {

    @Test
    void p31ResumesAndRepairsAfterEditsDoTheUndoneWorkAndNoOther() {
        long first = Long.getLong("dkron.tests.seed", 1);
        SoftAssertions seeds = new SoftAssertions();
        LongStream range = LongStream.range(first, first + Integer.getInteger("dkron.edit.seeds", 300));

        for (long seed : range.toArray()) {
            PipelineEditSimulation simulation = new PipelineEditSimulation(seed);
            String name = "seed " + seed;
            seeds.assertThatCode(simulation::run)
                    .as(() -> name + " after " + simulation.log())
                    .doesNotThrowAnyException();
        }

        seeds.assertAll();
    }
}
