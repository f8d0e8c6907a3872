package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BackfillExplainerTest {
    private final SituationBench bench = new SituationBench();

    @Test
    void aBackfillThatWaitsExplainsItsInstants() {
        bench.save("extract", NIGHTLY);
        bench.follower("load", "extract");
        bench.suspend("extract");
        bench.backfill("extract", "2024-02-28", "2024-02-29");
        Instant second = Instant.parse("2024-02-29T02:00:00Z");

        assertThat(bench.reasons("extract"))
                .extracting(SituationReason::message)
                .contains("A backfill waits for the end of the suspension.");
        assertThat(bench.explainAt("extract", second))
                .isEqualTo("scheduled: A backfill will run 2024-02-29 02:00 UTC after 1 other instant,"
                        + " but waits for the end of the suspension.");
        assertThat(bench.explainAt("load", second)).startsWith("scheduled: It follows the run of extract");
    }

    @Test
    void aJobSaysThatItHasRunOnlyForBackfills() {
        bench.save("extract", NIGHTLY);
        bench.follower("load", "extract");
        bench.suspend("load");
        bench.backfill("extract", "2024-02-29", "2024-02-29");
        bench.succeed("extract");
        assertThat(bench.explain("extract")).isEqualTo("backfilled: It has run only for backfills so far.");
    }
}
