package io.dkron.core.engine;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** {@code -Ddkron.model.seeds=N} tries more seeds, and {@code -Ddkron.model.edits=ZONE,RENAME} only those edits. */
class PipelineModelTest {
    @Test
    void p52NoEditMakesADayLookDoneOrRepeatsItsWork() {
        long first = Long.getLong("dkron.tests.seed", 1);
        List<ModelPipeline.Edit> edits = Stream.of(ModelPipeline.Edit.values())
                .filter(edit -> List.of(System.getProperty("dkron.model.edits", edit.name())
                                .split(",", -1))
                        .contains(edit.name()))
                .toList();
        SoftAssertions seeds = new SoftAssertions();
        LongStream.range(first, first + Integer.getInteger("dkron.model.seeds", 60))
                .forEach(seed -> {
                    PipelineModel model = new PipelineModel(seed, edits);
                    seeds.assertThatCode(model::run)
                            .as(() -> "seed " + seed + " after " + String.join("; ", model.log))
                            .doesNotThrowAnyException();
                });
        seeds.assertAll();
    }

    @Test
    void p56ItemsAndTheirFilesSurviveEditsCancellationsFailoversAndRestores() {
        long first = Long.getLong("dkron.tests.seed", 1);
        SoftAssertions seeds = new SoftAssertions();
        LongStream.range(first, first + Integer.getInteger("dkron.model.seeds", 60))
                .forEach(seed -> {
                    ItemModel model = new ItemModel(seed);
                    seeds.assertThatCode(model::run)
                            .as(() -> "seed " + seed + " after " + String.join("; ", model.log))
                            .doesNotThrowAnyException();
                });
        seeds.assertAll();
    }
}
