package io.dkron.core.situation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeriodGapExplainerTest {
    private static final String HELD = "The period from 2026-03-02 00:00 UTC is held back: ";
    private static final String REPAIR =
            "Once the cause is fixed: dkron chain repair daily --from 2026-03-02T05:00:00Z --to ";

    private final SituationBench bench = new SituationBench();

    @BeforeEach
    void workUntilFourOClock() {
        bench.save("hourly", "'schedule':'0 0 * * * *','overlap':'skip'");
        bench.save("daily", "'schedule':'','parent_job':'hourly','join_period':'day'");
        bench.workUntil(2, 4);
    }

    private List<String> gaps() {
        return bench.reasonsAt("daily", Instant.parse("2026-03-02T00:00:00Z")).stream()
                .filter(reason -> reason.message().contains("held back"))
                .map(reason -> reason.message() + " " + reason.details().get("advice"))
                .toList();
    }

    private void failAtFive() {
        bench.pass(Duration.ofHours(1));
        bench.fail("hourly");
    }

    @ParameterizedTest
    @CsvSource({"2,12", "2,23", "3,5", "4,5"})
    void aFailedHourIsNamedDuringItsDayAndAfterIt(int day, int hour) {
        failAtFive();
        bench.workUntil(day, hour);

        assertThat(gaps())
                .containsExactly(HELD + "hourly failed for 2026-03-02 05:00 UTC. " + REPAIR + "2026-03-02T05:00:00Z");
    }

    @Test
    void oneRepairCoversAllMissedHours() {
        bench.outageUntil(2, 7);
        bench.workUntil(2, 12);

        assertThat(gaps())
                .containsExactly(HELD
                        + "hourly was missed for 2026-03-02 05:00 UTC and hourly was missed for 2026-03-02 06:00 UTC. "
                        + REPAIR + "2026-03-02T06:00:00Z");
    }

    @Test
    void aRepairedHourHoldsNothingBack() {
        failAtFive();
        bench.workUntil(2, 12);

        bench.backfill("hourly", "2026-03-02T05:00:00Z", "2026-03-02T05:00:00Z");
        bench.workUntil(2, 13);

        assertThat(gaps()).isEmpty();
    }

    @Test
    void anHourThatOverlapSkippedHoldsNothingBack() {
        bench.pass(Duration.ofHours(1));
        bench.pass(Duration.ofHours(1));
        bench.succeed("hourly");
        bench.workUntil(2, 12);

        assertThat(bench.explainAt("hourly", Instant.parse("2026-03-02T06:00:00Z")))
                .startsWith("skipped");
        assertThat(gaps()).isEmpty();
    }

    @Test
    void theInstantsOfAHiddenParentAreNotNamed() {
        failAtFive();
        bench.workUntil(2, 12);

        bench.readAs("read:daily");

        assertThat(gaps()).isEmpty();
    }
}
