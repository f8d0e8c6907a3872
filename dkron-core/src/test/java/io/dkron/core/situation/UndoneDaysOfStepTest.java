package io.dkron.core.situation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import io.dkron.core.job.JobName;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The days that the warning names when a step is deleted. */
class UndoneDaysOfStepTest {
    private static final Map<String, String> FIELDS = Map.of(
            "extract", "'schedule':'0 0 2 * * *'",
            "transform", "'schedule':'','parent_job':'extract'",
            "load", "'schedule':'','parent_job':'transform'");

    private final SituationBench bench = new SituationBench();

    private void save(String jobs, String zone) {
        for (String job : jobs.split(" ")) {
            bench.save(job, FIELDS.get(job), "'timezone':'" + zone + "'");
        }
    }

    /** In New York, 02:00 UTC is the evening before. */
    @ParameterizedTest
    @ValueSource(strings = {"load", "transform load", "extract", "extract transform", "extract transform load"})
    void failedAndMissedDaysKeepTheirDatesWhicheverJobsChangeTheirZone(String moved) {
        save("extract transform load", "UTC");
        bench.workUntil(2, 1);
        bench.pass(Duration.ofHours(1));
        bench.succeed("extract", "transform");
        bench.fail("load");
        bench.workUntil(4, 12);
        bench.outageUntil(6, 12);
        bench.workUntil(7, 12);

        save(moved, "America/New_York");

        assertThat(bench.chainRunExplainer().undoneDays(new JobName("load"), 10))
                .map(LocalDate::toString)
                .containsExactly("2026-03-06", "2026-03-05", "2026-03-02");
    }
}
