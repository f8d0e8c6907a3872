package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static io.dkron.core.engine.SituationBench.night;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ScheduleExplainerTest {
    private final SituationBench bench = new SituationBench();

    @Test
    void anInstantNamesTheCalendarThatExcludesIt() {
        bench.calendar("closed", "03-08");
        bench.save("job", "'schedule':'30 0 2 * * *','exclude':['closed']");
        assertThat(bench.explainAt("job", night(8)))
                .isEqualTo("excluded: No run for 2026-03-08 02:00:30 UTC: calendar closed excludes it.");
        assertThat(bench.explainAt("job", night(9)))
                .isEqualTo("scheduled: The run is scheduled to start at 2026-03-09 02:00:30 UTC.");
    }

    @Test
    void aDisabledJobHasNoRunAtAnyInstant() {
        bench.save("job", NIGHTLY, "'disabled':true");
        assertThat(bench.explainAt("job", night(9)))
                .isEqualTo("disabled: No run for 2026-03-09 02:00 UTC: the job is disabled.");
        assertThat(bench.explainAt("job", Instant.parse("0001-01-01T00:00:01Z")))
                .contains("did not exist");
        assertThat(bench.explainAt("job", Instant.parse("9999-12-31T23:59:59Z")))
                .endsWith("the job is disabled.");
    }

    @Test
    void aJobSaysThatACalendarHasExcludedItsRuns() {
        bench.calendar("closed", "2026-03-02", "2026-03-03");
        bench.save("job", NIGHTLY, "'exclude':['closed']");
        bench.workUntil(3, 10);
        assertThat(bench.explain("job")).isEqualTo("untriggered: It has not run yet.");
        assertThat(bench.reasons("job").get(1).message())
                .isEqualTo("No run for 2026-03-02 02:00 UTC, and none since: calendar closed excludes it.");
    }
}
