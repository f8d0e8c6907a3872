package io.dkron.core.situation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pipeline that was stored without a head, and gets one. */
class NewHeadTest {
    private static final String OWNED = "'metadata':{'dkron_pipeline':'p'}";

    private final SituationBench bench = new SituationBench();

    @BeforeEach
    void saveSteps() {
        bench.save("p-load", OWNED);
        bench.save("p-clean", OWNED, "'schedule':'','needs':[{'job':'p-load','on':'always'}]");
    }

    private void addHead() {
        bench.save("p", OWNED, "'executor':'pipeline','tags':{}");
        bench.save("p-load", OWNED, "'schedule':'','parent_job':'p'");
    }

    @Test
    void itHasNotRunIfNoStepHas() {
        addHead();

        assertThat(bench.explain("p")).isEqualTo("untriggered: It has not run yet.");
    }

    @Test
    void itShowsTheSuccessOfItsSteps() {
        bench.run("p-load");
        bench.succeed("p-load", "p-clean");
        addHead();

        assertThat(bench.explain("p"))
                .isEqualTo(
                        "success: Only its steps have run so far. The last run of p-clean, at 2026-03-01 10:00 UTC, succeeded.");
    }

    @Test
    void aCleanUpDoesNotHideAFailureWhichOnlyItsOwnRunReplaces() {
        bench.run("p-load");
        bench.fail("p-load");
        bench.succeed("p-clean");
        addHead();
        assertThat(bench.explain("p")).startsWith("failed: Only its steps have run so far. The last run of p-load,");

        bench.run("p");
        bench.succeed("p-load", "p-clean");
        assertThat(bench.explain("p")).startsWith("success: The last run,");
    }
}
