package io.dkron.core.situation;

import static io.dkron.core.engine.SituationBench.NIGHTLY;
import static io.dkron.core.engine.SituationBench.night;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.engine.SituationBench;
import io.dkron.core.job.MissedFirings;
import org.junit.jupiter.api.Test;

class InstantExplainerTest {
    private final SituationBench bench = new SituationBench();

    @Test
    void aRecordOfItsOwnCountsBeforeARangeThatSpansTheInstant() {
        bench.save("job", NIGHTLY);
        bench.outageUntil(5, 10);
        bench.storeMisses(
                "job",
                new MissedFirings(MissedFirings.Reason.QUEUE_TIMEOUT, 2, night(2), night(4)),
                new MissedFirings(MissedFirings.Reason.QUEUE_FULL, 1, night(3), night(3)));
        assertThat(bench.reasonsAt("job", night(3)))
                .extracting(SituationReason::code)
                .containsExactly("queue-full");
    }

    @Test
    void anInstantIsExplainedByTheRecordsOrNotAtAll() {
        bench.save("job", NIGHTLY);
        bench.follower("next", "job");
        bench.workUntil(2, 10);
        bench.outageUntil(5, 10);
        String missed = "Missed 3 runs from 2026-03-03 02:00 UTC to 2026-03-05 02:00 UTC: no server was up.";

        assertThat(bench.explainAt("job", night(2))).isEqualTo("success: The run for 2026-03-02 02:00 UTC succeeded.");
        assertThat(bench.explainAt("job", night(4))).isEqualTo("missed: " + missed);
        assertThat(bench.reasonsAt("job", night(4)).get(0).details())
                .extractingByKey("advice")
                .asString()
                .endsWith("--only missed --chain");
        assertThat(bench.explainAt("next", night(4)))
                .isEqualTo("not_reached: Not reached for 2026-03-04 02:00 UTC: job has no run at that time. For job: "
                        + missed);
        assertThat(bench.explainAt("job", night(4).plusSeconds(3_600))).startsWith("not_scheduled:");
        assertThat(bench.explainAt("next", night(4).plusSeconds(3_600))).startsWith("not_scheduled:");
        assertThat(bench.explainAt("job", night(1))).startsWith("unknown: The job did not exist");

        bench.storeMisses("job");
        assertThat(bench.explainAt("job", night(4)))
                .isEqualTo("unknown: The records no longer tell what became of 2026-03-04 02:00 UTC.");
    }

    @Test
    void aFutureInstantDependsOnEveryRequiredAncestor() {
        bench.save("active", NIGHTLY);
        bench.save("inactive", NIGHTLY, "'disabled':true");
        bench.save("both", "'schedule':'','needs':[{'job':'active'},{'job':'inactive'}]");
        bench.save("either", "'schedule':'','needs':[{'job':'inactive'},{'job':'active'}],'join':'any'");
        bench.follower("last", "either");
        assertThat(bench.explainAt("both", night(9)))
                .startsWith("not_reached: Not reached for 2026-03-09 02:00 UTC: inactive has no run");
        assertThat(bench.explainAt("last", night(9)))
                .isEqualTo("scheduled: It follows the run of active for 2026-03-09 02:00 UTC.");
        assertThat(bench.situation("either").nextMessage()).contains("any of").doesNotContain("but");

        bench.suspend("either");
        assertThat(bench.explainAt("last", night(9)))
                .startsWith("not_reached: Not reached for 2026-03-09 02:00 UTC: either has no run");
    }
}
